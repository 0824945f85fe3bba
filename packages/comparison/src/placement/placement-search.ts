import type { PlacementFormula } from './placement-formula.ts'
import {
  bestAfterLosses,
  compareInOrder,
  equallyFastGroups,
  type Placement,
  type Ranked,
} from './placement-order.ts'

/** With up to this many placements, all are tried. */
const maxExhaustive = 20_000
/** Of the first guesses, this many are improved. */
const improvedStarts = 6
/** Nodes outside the leader's quorum do not change the mean, so ties are common. The losses decide them. */
const tieMs = 0.01

/**
 * Placements with a low mean latency that survive the loss of any region, best first, for any protocol. No two are equally
 * fast. If there are too many to try, this is a local search, which may miss the best.
 */
export function rankPlacements(
  formula: PlacementFormula,
  candidates: readonly number[],
  size: number,
  count: number,
): Ranked[] {
  const search = new Search(formula, candidates, size)
  if (!search.tryAll()) {
    for (const center of candidates) search.rate(search.around(center))
    for (const start of search.best(improvedStarts)) search.improve(start)
  }
  return search.best(count)
}

class Search {
  readonly #formula: PlacementFormula
  readonly #candidates: readonly number[]
  readonly #size: number
  /** By region: the index of its last candidate. */
  readonly #lastOfRegion: ReadonlyMap<number, number>
  /** By index: the number of regions among the candidates from there on. */
  readonly #regionsFrom: readonly number[]
  readonly #means = new Map<string, { readonly nodes: Placement; readonly meanMs: number }>()

  constructor(formula: PlacementFormula, candidates: readonly number[], size: number) {
    this.#formula = formula
    this.#candidates = candidates
    this.#size = size
    const regions = candidates.map((location) => formula.regionOf[location] as number)
    this.#lastOfRegion = new Map(regions.map((region, i) => [region, i]))
    this.#regionsFrom = regions.map((_, from) => new Set(regions.slice(from)).size)
  }

  /** @returns false if there are too many */
  tryAll(): boolean {
    const all: Placement[] = []
    const extend = (nodes: Placement, from: number): void => {
      if (nodes.length === this.#size) return void all.push(nodes)
      if (nodes.length + this.#roomFrom(nodes, from) < this.#size || all.length > maxExhaustive)
        return
      const room = this.#roomIn(nodes, this.#candidates[from] as number)
      for (let here = Math.min(room, this.#size - nodes.length); here >= 0; here -= 1)
        extend(
          [...nodes, ...new Array<number>(here).fill(this.#candidates[from] as number)],
          from + 1,
        )
    }
    extend([], 0)
    if (all.length > maxExhaustive) return false
    for (const nodes of all) this.rate(nodes)
    return true
  }

  /** One node in this region, and the others as near to it as they may be. */
  around(center: number): Placement {
    const formula = this.#formula
    const nodes = [center]
    const byDistance = this.#candidates.toSorted(
      (one, other) => formula.roundTripMs(center, one) - formula.roundTripMs(center, other),
    )
    for (const region of byDistance) {
      if (nodes.some((other) => !Number.isFinite(formula.roundTripMs(region, other)))) continue
      while (nodes.length < this.#size && this.#roomIn(nodes, region) > 0) nodes.push(region)
    }
    return nodes
  }

  /** Moves one node at a time, for as long as that helps. */
  improve(start: Ranked): void {
    for (let best = start, before: Ranked | undefined; best !== before; ) {
      before = best
      const { nodes } = best
      for (const from of new Set(nodes)) {
        const others = nodes.toSpliced(nodes.indexOf(from), 1)
        for (const to of this.#candidates.filter((region) => this.#roomIn(others, region) > 0)) {
          const moved = this.rate([...others, to])
          if (moved.meanMs > best.meanMs + tieMs) continue
          const ranked = this.#ranked(moved)
          if (
            ranked.meanMs < best.meanMs - tieMs ||
            (ranked.meanMs <= best.meanMs && compareInOrder(ranked.lossesMs, best.lossesMs) < 0)
          )
            best = ranked
        }
      }
    }
  }

  rate(given: Placement) {
    const nodes = given.toSorted((one, other) => one - other)
    const key = nodes.join()
    const rated = this.#means.get(key) ?? {
      nodes,
      meanMs: nodes.length === this.#size ? this.#formula.meanMs(nodes) : Number.POSITIVE_INFINITY,
    }
    this.#means.set(key, rated)
    return rated
  }

  best(count: number): Ranked[] {
    const best: Ranked[] = []
    const possible = [...this.#means.values()].filter(({ meanMs }) => Number.isFinite(meanMs))
    possible.sort((one, other) => one.meanMs - other.meanMs)
    for (const group of equallyFastGroups(possible, ({ meanMs }) => meanMs)) {
      const ranked = group.map((rated) => this.#ranked(rated))
      const { meanMs } = ranked[0] as Ranked
      best.push({ ...bestAfterLosses(ranked, ({ lossesMs }) => lossesMs), meanMs })
      if (best.length === count) break
    }
    return best
  }

  #ranked({ nodes, meanMs }: Omit<Ranked, 'lossesMs'>): Ranked {
    return { nodes, meanMs, lossesMs: this.#formula.lossesMs(nodes) }
  }

  /** How many further nodes the region of this location may have. */
  #roomIn(nodes: Placement, location: number): number {
    const { maxFaulty, regionOf } = this.#formula
    return maxFaulty - nodes.filter((other) => regionOf[other] === regionOf[location]).length
  }

  /** How many further nodes the candidates from this index on may have together. */
  #roomFrom(nodes: Placement, from: number): number {
    const { maxFaulty, regionOf } = this.#formula
    const isLeft = (location: number) =>
      (this.#lastOfRegion.get(regionOf[location] as number) as number) >= from
    return (this.#regionsFrom[from] ?? 0) * maxFaulty - nodes.filter(isLeft).length
  }
}
