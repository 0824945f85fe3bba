import type { Micros, ParameterValues } from '@quorate/protocol-api'
import { chainParameters } from '../chains/chain-node.ts'

/** The defaults are those of Cardano's mainnet. */
export const praosParameters = {
  slotMs: { what: 'length of a slot', unit: 'ms', initial: 1_000, minimum: 1, maximum: 3_600_000 },
  activeSlotCoefficient: {
    what: 'f: the probability that a slot has at least one leader',
    unit: 'probability',
    initial: 0.05,
    minimum: 0.001,
    maximum: 0.999,
  },
  k: {
    what: 'the security parameter: a node never undoes more than this many blocks',
    unit: 'blocks',
    initial: 2_160,
    minimum: 1,
    maximum: 1_000_000,
    valuesToTry: [],
  },
  epochSlots: {
    what: 'length of an epoch, which has one nonce (default: 10k/f)',
    unit: 'slots',
    initial: 432_000,
    minimum: 1,
    maximum: 10_000_000_000,
    valuesToTry: [],
  },
  keyPeriodSlots: {
    what: 'a node erases its signing key after this many slots, and uses the next',
    unit: 'slots',
    initial: 129_600,
    minimum: 1,
    maximum: 1_000_000_000,
    valuesToTry: [],
  },
  attackDepth: {
    what: 'the attack private-chain publishes its chain once that undoes this many blocks',
    unit: 'blocks',
    initial: 6,
    minimum: 1,
    maximum: 1_000_000,
    valuesToTry: [],
  },
  ...chainParameters,
} as const

export type PraosParameters = ParameterValues<typeof praosParameters>

export function defaultEpochSlots(given: Partial<PraosParameters>): { epochSlots: number } {
  const { k = praosParameters.k.initial } = given
  const { activeSlotCoefficient = praosParameters.activeSlotCoefficient.initial } = given
  const slots = Math.round((10 * k) / activeSlotCoefficient)
  // A value out of range is reported under its own name, so it must not spoil this one.
  return { epochSlots: slots >= 1 ? Math.min(slots, praosParameters.epochSlots.maximum) : 1 }
}

export function slotMicrosOf({ slotMs }: PraosParameters): Micros {
  return Math.round(slotMs * 1_000)
}

export function blockIntervalMicrosOf(parameters: PraosParameters): Micros {
  return slotMicrosOf(parameters) / parameters.activeSlotCoefficient
}
