import { type Micros, microsPerMillisecond, type Resilience } from '@quorate/protocol-api'

/** The maximum clock drift that the round length allows for. */
export const largestDriftPpm = 1_000

/** The time that a general may need for the messages of one round, in addition to `perMessageMicros` for each. */
const handlingMicros: Micros = 10_000

/**
 * The shortest round in which every message arrives: Δ, the time to handle the messages, and the maximum
 * clock skew at the end of the last round.
 * @param messages how many messages reach a general in its busiest round
 * @param perMessageMicros the time to handle one of them
 */
export function roundFor(
  boundMicros: Micros,
  traitors: number,
  messages: number,
  perMessageMicros: Micros,
): number {
  const spanMicros = boundMicros + handlingMicros + messages * perMessageMicros
  const rounds = traitors + 2
  // At the end of round r two clocks differ by at most 2 r ε R: R ≥ span + 2 (m + 2) ε R.
  const apart = (2 * rounds * largestDriftPpm) / 1_000_000
  return Math.ceil(spanMicros / (1 - apart)) / microsPerMillisecond
}

/**
 * Rejects more traitors than the bound allows for this many generals, unless excess faults are
 * allowed.
 * @throws RangeError with a message that gives the allowed values
 */
export function checkTraitors(
  traitors: number,
  nodes: number,
  { bound, maximumFaulty }: Resilience,
  allowExcessFaults: boolean,
): void {
  const allowed = maximumFaulty(nodes)
  if (traitors <= allowed || allowExcessFaults) return
  const among = nodes === 1 ? '1 general' : `${nodes} generals`
  throw new RangeError(
    `parameter traitors is ${traitors}: among ${among} it must be at most ${allowed} (${bound}), or allow it with --allow-excess-faults`,
  )
}

/** The assumption that these faulty generals break in a run of OM(m) or SM(m), if there are more than m. */
export function excessOf(faulty: readonly number[], m: number): string | undefined {
  return faulty.length > m ? `the number of traitors is at most m = ${m}` : undefined
}
