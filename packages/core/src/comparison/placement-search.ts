import type { Placement, PlacementFormula } from './placement-formula.ts'

export interface Ranked {
  /** In ascending order. */
  readonly nodes: Placement
  readonly meanMs: number
  readonly worstCaseMs: number
}

/** With up to this many placements, all are tried. */
const maxExhaustive = 20_000
/** Of the first guesses, this many are improved. */
const improvedStarts = 6
/** Nodes outside the leader's quorum do not change the mean, so ties are common. The worst case decides them. */
const tieMs = 0.01

/**
 * The placements with the lowest mean latency among those that survive the loss of any region, best first. No two have
 * the same mean. For a stable leader with a majority, the first guesses already have the optimum, if no pair is unmeasured.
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
  readonly #means = new Map<string, { readonly nodes: Placement; readonly meanMs: number }>()

  constructor(formula: PlacementFormula, candidates: readonly number[], size: number) {
    this.#formula = formula
    this.#candidates = candidates
    this.#size = size
  }

  /** @returns false if there are too many */
  tryAll(): boolean {
    const all: Placement[] = []
    const { maxFaulty } = this.#formula
    const extend = (nodes: Placement, from: number): void => {
      if (nodes.length === this.#size) return void all.push(nodes)
      const isHopeless = nodes.length + (this.#candidates.length - from) * maxFaulty < this.#size
      if (isHopeless || all.length > maxExhaustive) return
      for (let here = Math.min(maxFaulty, this.#size - nodes.length); here >= 0; here -= 1)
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
      while (nodes.length < this.#size && this.#hasRoom(nodes, region)) nodes.push(region)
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
        for (const to of this.#candidates.filter((region) => this.#hasRoom(others, region))) {
          const moved = this.rate([...others, to])
          if (moved.meanMs > best.meanMs + tieMs) continue
          const ranked = this.#ranked(moved)
          if (
            ranked.meanMs < best.meanMs - tieMs ||
            (ranked.meanMs <= best.meanMs && ranked.worstCaseMs < best.worstCaseMs - tieMs)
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
    for (const rated of possible.sort((one, other) => one.meanMs - other.meanMs)) {
      const last = best.at(-1)
      const isTie = last !== undefined && rated.meanMs <= last.meanMs + tieMs
      if (!isTie && best.length === count) break
      const ranked = this.#ranked(rated)
      if (!isTie) best.push(ranked)
      else if (ranked.worstCaseMs < last.worstCaseMs)
        best[best.length - 1] = { ...ranked, meanMs: last.meanMs }
    }
    return best
  }

  #ranked({ nodes, meanMs }: Omit<Ranked, 'worstCaseMs'>): Ranked {
    return { nodes, meanMs, worstCaseMs: this.#formula.worstCaseMs(nodes) }
  }

  #hasRoom(nodes: Placement, region: number): boolean {
    return nodes.filter((other) => other === region).length < this.#formula.maxFaulty
  }
}
