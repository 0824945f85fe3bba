import { longestOutageSpacings } from '@quorate/properties/chain/longest-outage'
import { microsPerSecond } from '@quorate/protocol-api'
import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import { nakamotoAttacks } from './checks/nakamoto.attacks.ts'
import { nakamotoBrokenAssumptions } from './checks/nakamoto.broken-assumptions.ts'
import { nakamotoCheckers, nakamotoInvariants } from './checks/nakamoto.invariants.ts'
import { nakamotoMutants } from './checks/nakamoto.mutants.ts'
import { nakamotoSwarmSettings } from './checks/nakamoto.swarm.ts'
import { nakamotoWorlds } from './checks/nakamoto.worlds.ts'
import { RelayFastPath } from './fast-path/relay-fast-path.ts'
import {
  chainOf,
  expectedHashes,
  initialHashesPerSecond,
  type NakamotoParameters,
} from './nakamoto.parameters.ts'
import { Nakamoto } from './nakamoto.ts'
import { nakamotoPresentation } from './presentation/nakamoto.presentation.ts'
import { confirmationsNeeded, rosenfeldProbability } from './presentation/reversal-risk.ts'

/** A partitioned miner builds its own chain, so finality needs a timely network. */
function longestOutageMicros({ confirmations, targetSpacingSeconds }: NakamotoParameters): number {
  const seconds = longestOutageSpacings(confirmations) * targetSpacingSeconds
  return Math.round(seconds * microsPerSecond)
}

export const nakamoto = completeProtocol<Nakamoto>({
  name: 'nakamoto',
  title: 'Nakamoto consensus',
  summary:
    'A chain of blocks that takes work to extend: the branch with the most work counts, and deep blocks are almost certainly final.',
  family: 'proof-of-work',
  shape: 'chain',
  faults: 'any node may join, crash or be Byzantine; honest nodes have most of the hash power',
  synchrony: 'synchronous',
  channels: 'lossy',
  crashes: 'recover',
  resilience: {
    bound: 'honest hash power > half',
    maximumFaulty: (nodes) => Math.ceil(nodes / 2) - 1,
  },
  finality: 'probabilistic',
  axes: {
    vote: 'work',
    proposer: 'secret lottery',
    agreement: 'heaviest chain',
    evenSplit: 'forks',
    final: 'probabilistic',
  },
  roles: ['miner', 'relay'],
  paper: {
    authors: 'Nakamoto',
    title: 'Bitcoin: A Peer-to-Peer Electronic Cash System',
    year: 2008,
  },
  defaultNodes: 8,
  node: Nakamoto,
  fastPath: (nodeClass, host) => (nodeClass === Nakamoto ? new RelayFastPath(host) : undefined),
  checkParameters: (parameters) => void chainOf(parameters as NakamotoParameters),
  requests: {
    pay: (to, amount, fee) => ({ kind: 'pay', to, amount, fee }),
  },
  expectedHashes,
  initialHashesPerSecond: (parameters) => initialHashesPerSecond(parameters as NakamotoParameters),
  blockIntervalMicros: (parameters) =>
    (parameters as NakamotoParameters).targetSpacingSeconds * microsPerSecond,
  safeDepth(attackerShare, maxRisk) {
    const confirmations = confirmationsNeeded(rosenfeldProbability, attackerShare, maxRisk)
    return { confirmations, risk: rosenfeldProbability(attackerShare, confirmations) }
  },
  chainOf: (node) => node.activeChain,
  heightOf: (node) => node.tip.height,
  mempoolSizeOf: (node) => node.pool.size,
  longestOutageMicros: (parameters) => longestOutageMicros(parameters as NakamotoParameters),
  clocks: { largestJumpMicros: 5_000_000, largestDriftPpm: 1_000 },
  roleOf: (node) => (node.mines() ? 'miner' : 'relay'),
  leader: undefined,
  checkers: nakamotoCheckers,
  lemmas: ['no honest peer is banned'],
  invariants: nakamotoInvariants,
  worlds: nakamotoWorlds,
  mutants: nakamotoMutants,
  attacks: nakamotoAttacks,
  brokenAssumptions: nakamotoBrokenAssumptions,
  realChain: {
    name: 'Bitcoin',
    how: 'Bitcoin’s capacity since SegWit (2017): 1 million virtual bytes every 10 min, in payments of 250 virtual bytes',
    transactionBytes: 250,
    // Witness bytes count only a quarter (BIP141), so a real block can be larger than the 1 MB that is sent here.
    capacityParameters: { blockBytes: 1_000_000, targetSpacingSeconds: 600 },
    // Full blocks are sent, which takes as many bytes as relaying their payments one by one.
    otherParameters: { compactBlockUsage: 0 },
  },
  swarmSettings: nakamotoSwarmSettings,
  presentation: nakamotoPresentation,
})
