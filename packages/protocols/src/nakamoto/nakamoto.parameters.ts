import {
  type ChainParameters,
  fast,
  mainnet,
  regtest,
  withoutHashing,
} from '@quorate/bitcoin-rules/chain-parameters'
import { workOf } from '@quorate/bitcoin-rules/difficulty'
import type { ParameterValues } from '@quorate/protocol-api'

/** Parameters that only attackers use. */
const attackParameters = {
  attackGamma: {
    what: 'the share of its peers to which an attacker immediately sends its branch in a race',
    unit: 'probability',
    initial: 0,
    minimum: 0,
    maximum: 1,
  },
  attackHashShare: {
    what: 'the share of all hash power for which optimal selfish mining plans',
    unit: 'probability',
    initial: 0.4,
    minimum: 0.01,
    maximum: 0.49,
  },
  attackTruncation: {
    what: 'optimal selfish mining plans for branches up to this length',
    unit: 'blocks',
    initial: 40,
    minimum: 2,
    maximum: 120,
    valuesToTry: [],
  },
  attackConfirmations: {
    what: 'the merchant hands over the goods after this many confirmations of the payment',
    unit: 'blocks',
    initial: 6,
    minimum: 1,
    maximum: 10_000,
    valuesToTry: [],
  },
  attackPremined: {
    what: 'the secret blocks that a double-spender mines before sending the payment; 1 in Rosenfeld',
    unit: 'blocks',
    initial: 1,
    minimum: 0,
    maximum: 100,
    valuesToTry: [],
  },
  attackGiveUp: {
    what: 'a double spend is abandoned when its branch is this many blocks behind',
    unit: 'blocks',
    initial: 20,
    minimum: 1,
    maximum: 10_000,
    valuesToTry: [],
  },
  attackVictim: {
    what: 'the node that is eclipsed; -1: the last one',
    unit: 'number of the node',
    initial: -1,
    minimum: -1,
    maximum: 1_000_000,
    valuesToTry: [],
  },
} as const

/**
 * The defaults are those of a small cluster that carries its blocks whole. A simulation of Bitcoin's
 * network sets the three sizes to what was measured there.
 */
export const nakamotoParameters = {
  chain: {
    what: 'the rules and the genesis block: 0 a fast chain of our own, 1 regtest, 2 mainnet',
    unit: 'number of the chain',
    initial: 0,
    minimum: 0,
    maximum: 2,
  },
  targetSpacingSeconds: {
    what: 'the time between blocks that the difficulty aims at, in whole seconds; 600 in Bitcoin',
    unit: 's',
    initial: 10,
    minimum: 1,
    maximum: 86_400,
  },
  clockOriginSeconds: {
    what: "where the nodes' clocks read zero, in seconds since 1970; -1: the time of the genesis block",
    unit: 's',
    initial: -1,
    minimum: -1,
    maximum: 4_294_967_295,
  },
  confirmations: {
    what: 'the confirmations after which a payment is final, counting its own block',
    unit: 'blocks',
    initial: 6,
    minimum: 1,
    maximum: 1_000_000,
    valuesToTry: [],
  },
  miners: {
    what: 'how many nodes mine, from node 0 on',
    unit: 'nodes',
    initial: 1_000_000,
    minimum: 0,
    maximum: 1_000_000,
    valuesToTry: [],
  },
  blockBytes: {
    what: 'simulated bytes of transactions in a block, in addition to those it carries',
    unit: 'bytes',
    initial: 0,
    minimum: 0,
    maximum: 4_000_000,
    valuesToTry: [],
  },
  compactBlockBytes: {
    what: 'simulated bytes in a compact block, in addition to those it carries',
    unit: 'bytes',
    initial: 0,
    minimum: 0,
    maximum: 4_000_000,
    valuesToTry: [],
  },
  compactBlockUsage: {
    what: 'the probability that the mempool has all simulated transactions of a compact block',
    unit: 'probability',
    initial: 1,
    minimum: 0,
    maximum: 1,
  },
  pushingPeers: {
    what: 'how many peers are asked to push new blocks in compact form (BIP152, high bandwidth): 3 in Bitcoin Core',
    unit: 'peers',
    initial: 0,
    minimum: 0,
    maximum: 3,
    valuesToTry: [],
  },
  requestTimeoutMs: {
    what: 'how long a peer may take to answer before another is asked',
    unit: 'ms',
    initial: 5_000,
    minimum: 1,
    maximum: 3_600_000,
  },
  headersAhead: {
    what: 'the most headers that may be waiting for their blocks',
    unit: 'headers',
    initial: 20_000,
    minimum: 2_000,
    maximum: 1_000_000,
    valuesToTry: [],
  },
  staleTipSpacings: {
    what: 'after this many block intervals without a new tip, a node announces the old one again',
    unit: 'block intervals',
    initial: 3,
    minimum: 0.01,
    maximum: 1_000_000,
  },
  templateRefreshMs: {
    what: 'how long a miner may work on a block that lacks a transaction it has',
    unit: 'ms',
    initial: 1_000,
    minimum: 1,
    maximum: 3_600_000,
  },
  mempoolBytes: {
    what: 'the size limit of the mempool; the lowest fee rates are evicted first',
    unit: 'bytes',
    initial: 5_000_000,
    minimum: 0,
    maximum: 300_000_000,
    valuesToTry: [],
  },
  timewarpGraceSeconds: {
    what: "a period's first block may be this much earlier than the block before it, and no more (BIP94: 600); -1: the chain’s own rule",
    unit: 's',
    initial: -1,
    minimum: -1,
    maximum: 1_000_000,
  },
  ...attackParameters,
} as const

export type NakamotoParameters = ParameterValues<typeof nakamotoParameters>

const chainsByNumber = [fast, regtest, mainnet] as const

/** The chain that these parameters select. The host always verifies proof of work. */
export function chainOf(parameters: NakamotoParameters): ChainParameters {
  const chosen = chainsByNumber[parameters.chain]
  if (chosen === undefined) {
    throw new RangeError(
      `chain ${parameters.chain}: it must be 0 (fast), 1 (regtest) or 2 (mainnet)`,
    )
  }
  const { targetSpacingSeconds } = parameters
  if (!Number.isInteger(targetSpacingSeconds)) {
    throw new RangeError(
      `targetSpacingSeconds is ${targetSpacingSeconds}: it must be a whole number of seconds`,
    )
  }
  const { timewarpGraceSeconds } = parameters
  return withoutHashing({
    ...chosen,
    targetSpacingSeconds,
    ...(timewarpGraceSeconds < 0 ? {} : { timewarpGraceSeconds }),
  })
}

/** The hashes that a block at difficulty `nBits` takes on average. */
export function expectedHashes(nBits: number): number {
  return Number(workOf(nBits))
}

/** The hash power of all miners together with which blocks come at the target spacing at first. */
export function initialHashesPerSecond(parameters: NakamotoParameters): number {
  const { genesis, targetSpacingSeconds } = chainOf(parameters)
  return expectedHashes(genesis.header.bits) / targetSpacingSeconds
}
