import type { Fault } from '../simulation/faults/fault.ts'
import { formatFault } from '../simulation/faults/fault-spec.ts'
import {
  type Candidate,
  edited,
  laterEnd,
  type Reductions,
  type Search,
  trySeeds,
} from './reduction.ts'

/** The number of trials grows with the square of the number of faults. */
const maxFaults = 8

/**
 * Removes one fault that delta debugging has kept although the bug does not need it. That happens in a run without
 * listed steps, for two reasons:
 * - The removal of a fault changes the latencies of all later messages. So other seeds are tried.
 * - The fault only stands in for a later one, as a cut link does until its sender crashes. So each later fault is
 *   tried at the removed fault's time.
 */
export function* withoutNeedlessFault(search: Search): Reductions {
  const { faults, steps } = search.best().plan
  if (steps || faults.length > maxFaults) return
  const withFaults = (left: readonly Fault[]): Candidate =>
    edited(search.best(), { faults: left.map(formatFault), ...laterEnd(search.best()) })
  for (const [index, { atMicros }] of faults.entries()) {
    const others = faults.toSpliced(index, 1)
    if (yield* trySeeds(search, withFaults(others).scenario)) return
    for (const [place, later] of others.entries()) {
      if (later.atMicros <= atMicros) continue
      const forMicros = later.forMicros && later.forMicros + later.atMicros - atMicros
      if (yield withFaults(others.with(place, { ...later, atMicros, forMicros }))) return
    }
  }
}
