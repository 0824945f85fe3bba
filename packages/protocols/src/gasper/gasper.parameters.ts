import { type Micros, microsPerMillisecond, type ParameterValues } from '@quorate/protocol-api'
import { chainParameters } from '../chains/chain-node.ts'

/** The defaults are those of Ethereum's mainnet, except for the number of validators and the length of an epoch. */
export const gasperParameters = {
  validators: {
    what: 'number of validators, each with 32 ETH; the nodes share them in proportion to their stakes (default: 16 per node)',
    unit: 'validators',
    initial: 64,
    minimum: 1,
    maximum: 16_384,
    valuesToTry: [],
  },
  slotMs: {
    what: 'length of a slot; attestations are due after a third of it',
    unit: 'ms',
    initial: 12_000,
    minimum: 1_000,
    maximum: 3_600_000,
  },
  slotsPerEpoch: {
    what: 'length of an epoch, in which every validator attests once (mainnet: 32)',
    unit: 'slots',
    initial: 8,
    minimum: 1,
    maximum: 1_024,
    valuesToTry: [],
  },
  proposerScoreBoost: {
    what: 'extra weight of a timely block during its slot, relative to one slot’s committee',
    unit: 'per cent',
    initial: 40,
    minimum: 0,
    maximum: 100,
  },
  inactivityPenaltyQuotient: {
    what: 'after n epochs of a leak, an absent validator loses n / this of its stake per epoch',
    unit: 'epochs squared',
    initial: 2 ** 24,
    minimum: 1,
    maximum: 2 ** 24,
    valuesToTry: [],
  },
  exitChurnEth: {
    what: 'maximum stake that may exit in one epoch',
    unit: 'ETH',
    initial: 128,
    minimum: 32,
    maximum: 1_000_000,
    valuesToTry: [],
  },
  shuffleSeed: {
    what: 'public seed from which committees and proposers are drawn; with 0 they take turns in order',
    unit: 'as a seed',
    initial: 1,
    minimum: 0,
    maximum: 2 ** 32 - 1,
    valuesToTry: [],
  },
  maxBlocksPerReply: {
    what: 'maximum number of blocks in one catch-up response',
    unit: 'blocks',
    initial: 128,
    minimum: 1,
    maximum: 1_024,
    valuesToTry: [1, 2, 3, 5],
  },
  ...chainParameters,
} as const

export type GasperParameters = ParameterValues<typeof gasperParameters>

export function slotMicrosOf({ slotMs }: ParameterValues): Micros {
  return Math.round((slotMs as number) * microsPerMillisecond)
}

/** Equal stakes then give every node the same number of validators. */
export function defaultGasperParameters(nodes: number): { readonly validators: number } {
  return { validators: Math.min(16 * nodes, gasperParameters.validators.maximum) }
}

export function checkGasperParameters({ validators }: ParameterValues, nodes: number): void {
  if ((validators as number) >= nodes) return
  throw new RangeError(`validators is ${validators}, but ${nodes} nodes need at least ${nodes}`)
}
