import { maxRegions } from '../network-file.ts'

/** The regions of a network and their round trips, as a network file has them. */
export interface MeasuredNetwork {
  readonly regions: readonly string[]
  /** `null` for a pair that was not measured. */
  readonly roundTripMs: readonly (readonly (number | null)[])[]
}

/** For each region, its measured round trips in milliseconds, by the index of the other region. */
type Measurements = readonly ReadonlyMap<number, number>[]

/** Published tables have 0 for a pair of different regions that was not measured. */
export function isMeasured(
  durationMs: number | undefined,
  from: number,
  to: number,
): durationMs is number {
  return durationMs !== undefined && (durationMs !== 0 || from === to)
}

/**
 * Fills the gaps of a matrix: a pair that was measured in one direction gets the same value in the other,
 * the diagonal gets 0, and any other pair gets `null`.
 * @throws RangeError for too many regions, since a short file can name more than a matrix could hold
 */
export function completed(regions: readonly string[], measured: Measurements): MeasuredNetwork {
  if (regions.length > maxRegions)
    throw new RangeError(
      `the table has ${regions.length} regions: at most ${maxRegions} are possible`,
    )
  const between = (from: number, to: number) =>
    measured[from]?.get(to) ?? measured[to]?.get(from) ?? (from === to ? 0 : null)
  return {
    regions,
    roundTripMs: regions.map((_, from) => regions.map((_, to) => between(from, to))),
  }
}
