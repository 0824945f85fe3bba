import { minOf } from '@quorate/protocol-api'

/** Each node's location. */
export type Placement = readonly number[]

/** A placement with the latencies that the network's delays give it. */
export interface Ranked {
  /** In ascending order. */
  readonly nodes: Placement
  readonly meanMs: number
  /**
   * The mean latency after the worst loss of one node, of one zone and of one region. If the leader is lost, a node's
   * figure is for the best next leader, because an operator who restarts a node can move the leadership first. The other
   * two are for the worst leader that an election can bring. Any further figures only break ties.
   */
  readonly lossesMs: readonly number[]
}

/** Mean latencies within this factor count as equal. Neither a table of round trips nor a simulated median is more precise. */
export const latencyTolerance = 1.01

/** The highest latency after a loss that counts as equal to this one. The 1 ms covers a hop between two zones. */
export function lossLimitMs(lossMs: number): number {
  return Math.max(1.02 * lossMs, lossMs + 1)
}

/** Whether `one` is better than `other` after some loss, by more than the tolerance. */
export function isBetterAfterSomeLoss(one: readonly number[], other: readonly number[]): boolean {
  return other.some((otherMs, i) => lossLimitMs(one[i] as number) < otherMs)
}

/** For each loss in turn, keeps the placements within the tolerance of the best. The exact figures decide among the rest. */
export function bestAfterLosses<T>(
  placements: readonly T[],
  lossesOf: (placement: T) => readonly number[],
): T {
  let kept = placements
  for (const i of lossesOf(placements[0] as T).keys()) {
    const lossMs = (one: T) => lossesOf(one)[i] as number
    const limitMs = lossLimitMs(minOf(kept.map(lossMs)))
    kept = kept.filter((one) => lossMs(one) <= limitMs)
  }
  return kept.reduce((best, one) =>
    compareInOrder(lossesOf(one), lossesOf(best)) < 0 ? one : best,
  )
}

/** The fastest group comes first. Each has the placements within the tolerance of its fastest. */
export function* equallyFastGroups<T>(
  placements: readonly T[],
  meanOf: (placement: T) => number,
): Generator<T[]> {
  for (let left = placements; left.length > 0; ) {
    const limitMs = latencyTolerance * minOf(left.map(meanOf))
    const isSlower = (one: T) => meanOf(one) > limitMs
    yield left.filter((one) => !isSlower(one))
    left = left.filter(isSlower)
  }
}

/**
 * Compares two lists of figures by the first that differs.
 * @returns a negative number if `one` is better
 */
export function compareInOrder(one: readonly number[], other: readonly number[]): number {
  for (const [i, figure] of one.entries())
    if (figure !== other[i]) return figure - (other[i] as number)
  return 0
}
