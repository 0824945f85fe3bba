import { maxOf } from '@quorate/protocol-api'
import { PartialPlacement } from './placement-bounds.ts'
import type { PlacementFormula } from './placement-formula.ts'
import {
  compareInOrder,
  isBetterAfterSomeLoss,
  latencyTolerance,
  lossLimitMs,
  type Ranked,
} from './placement-order.ts'

export interface LedPlacement extends Ranked {
  readonly inSharedZones: number
  /** A location in which the leader gives the lowest mean. */
  readonly leader: number
  /** False if a placement may exist that is at least as fast and better after a loss, as when the search was cut short. */
  readonly isOptimal: boolean
}

type Limits = Pick<Ranked, 'meanMs' | 'lossesMs'>
type Figures = Limits & Pick<LedPlacement, 'inSharedZones'>

/** One search ends after this many steps, which take about a quarter of a second. */
const maxSteps = 10_000_000
/** A node, a zone and a region. */
const kindsOfLoss = 3
/** Those three, and then a zone and a region with the best next leader. */
const stagedLosses = 5

/**
 * Finds the best placements for a stable leader with a majority, by branch and bound. The first is chosen in stages, as
 * `bestAmong` describes. Each runner-up is chosen in the same way among the placements that are clearly better after some
 * loss than each one before it. So no placement is as fast as one of these, no worse after any loss, and better after one.
 * If there are too few of those, the next slower ones follow.
 */
export function optimalPlacements(
  formula: PlacementFormula,
  candidates: readonly number[],
  size: number,
  count: number,
): LedPlacement[] {
  const partial = new PartialPlacement(formula, candidates, size)
  const chosen: LedPlacement[] = []
  while (chosen.length < count) {
    const next = bestAmong(
      partial,
      () => chosen.length === 0 || offersMore(partial.lossesMs(), chosen),
    )
    if (!next) break
    chosen.push(next)
  }
  while (chosen.length > 0 && chosen.length < count) {
    const floorMs = latencyTolerance * maxOf(chosen.map(({ meanMs }) => meanMs))
    // The mean is settled only once the leader has its quorum.
    const next = bestAmong(
      partial,
      (meanMs) => meanMs > floorMs || partial.nodes.length < formula.quorum,
    )
    if (!next) break
    chosen.push({ ...next, isOptimal: false })
  }
  return chosen
}

function offersMore(lossesMs: readonly number[], chosen: readonly Ranked[]): boolean {
  return chosen.every((earlier) =>
    isBetterAfterSomeLoss(lossesMs, earlier.lossesMs.slice(0, kindsOfLoss)),
  )
}

/**
 * Keeps the placements within the tolerance of the lowest mean, and of those the ones within the tolerance of the lowest
 * latency after each loss in turn. Of the rest it takes the one with the fewest nodes in shared zones, unless another is
 * as fast, no worse after any loss, and better after one.
 * @param mayQualify whether the bounds of `partial` allow a placement that is wanted
 */
function bestAmong(
  partial: PartialPlacement,
  mayQualify: (meanMs: number) => boolean,
): LedPlacement | undefined {
  const fastest = search(
    partial,
    undefined,
    (meanMs, best) => meanMs < (best?.meanMs ?? Number.POSITIVE_INFINITY) && mayQualify(meanMs),
  )
  if (!fastest) return undefined
  const improve = (start: LedPlacement, limits: Limits, orderOf: (one: Figures) => number[]) =>
    search(partial, start, (meanMs, best = start) => {
      if (meanMs > limits.meanMs) return false
      const lossesMs = partial.lossesMs()
      const figures = { meanMs, lossesMs, inSharedZones: partial.inSharedZones }
      return (
        limits.lossesMs.every((limitMs, i) => (lossesMs[i] as number) <= limitMs) &&
        compareInOrder(orderOf(figures), orderOf(best)) < 0 &&
        mayQualify(meanMs)
      )
    }) as LedPlacement
  const limits = { meanMs: latencyTolerance * fastest.meanMs, lossesMs: [] as number[] }
  let best = fastest
  for (let i = 0; i < stagedLosses; i += 1) {
    best = improve(best, limits, ({ lossesMs }) => lossesMs.slice(i, i + 1))
    limits.lossesMs.push(lossLimitMs(best.lossesMs[i] as number))
  }
  best = improve(best, limits, (one) => [one.inSharedZones, ...one.lossesMs, one.meanMs])
  const noWorse = { meanMs: best.meanMs, lossesMs: best.lossesMs.slice(0, stagedLosses) }
  return improve(best, noWorse, ({ lossesMs }) => lossesMs.slice(0, stagedLosses))
}

/** @param mayImprove whether the bounds of `partial` allow a placement that is better than the best so far */
function search(
  partial: PartialPlacement,
  start: LedPlacement | undefined,
  mayImprove: (meanMs: number, best: LedPlacement | undefined) => boolean,
): LedPlacement | undefined {
  const lastStep = partial.steps + maxSteps
  let best = start
  const extend = (): void => {
    for (const location of partial.nextLocations()) {
      if (partial.steps > lastStep) return
      partial.push(location)
      const meanMs = partial.meanMs()
      if (mayImprove(meanMs, best) && partial.isViable(meanMs)) {
        if (partial.missing > 0) extend()
        else best = completed(partial)
      }
      partial.pop()
    }
  }
  extend()
  return best && { ...best, isOptimal: partial.steps <= lastStep && (start?.isOptimal ?? true) }
}

function completed(partial: PartialPlacement): LedPlacement {
  return {
    nodes: partial.nodes.toSorted((one, other) => one - other),
    leader: partial.nodes[0] as number,
    meanMs: partial.meanMs(),
    lossesMs: partial.lossesMs(),
    inSharedZones: partial.inSharedZones,
    isOptimal: false,
  }
}
