import { type Micros, microsPerMillisecond, type ParameterValues } from '@quorate/protocol-api'

/** The maximum clock drift that the round length allows for. */
export const largestDriftPpm = 1_000

export const dlsParameters = {
  roundMs: {
    what: 'initial length of a round; if Δ is known, 2Δ plus the time to handle the round’s messages',
    unit: 'ms',
    initial: 1_400,
    minimum: 0.1,
    maximum: 3_600_000,
  },
  roundGrowthMs: {
    what: 'increase of the round length with each phase, so that rounds become long enough if Δ is unknown (§4.2)',
    unit: 'ms',
    initial: 14,
    minimum: 0,
    maximum: 3_600_000,
  },
} as const

/**
 * Once the network is timely, each processor leads a phase of four rounds in turn, and the first correct one
 * with a complete phase decides. Rounds grow with every phase, so their length follows from the time.
 */
export function dlsRecoveryMicros(
  { roundMs = 0, roundGrowthMs = 0 }: ParameterValues,
  nodes: number,
  sinceMicros: Micros,
): Micros {
  const sinceMs = sinceMicros / microsPerMillisecond
  const grownMs = Math.sqrt(roundMs * roundMs + (roundGrowthMs * sinceMs) / 2)
  const phases = nodes + 2
  return Math.ceil(phases * 4 * (grownMs + phases * roundGrowthMs) * microsPerMillisecond)
}

/** An allowance for verifying and writing the messages of one round. */
const handlingMicros: Micros = 20_000

/** Rounds for a network with delay bound Δ: all begin a round within Δ of each other, and messages take Δ. */
export function defaultDlsParameters(
  _nodes: number,
  boundMicros: Micros,
): { readonly roundMs: number; readonly roundGrowthMs: number } {
  const roundMs = Math.ceil((2 * boundMicros + handlingMicros) / microsPerMillisecond)
  return { roundMs, roundGrowthMs: roundMs / 100 }
}
