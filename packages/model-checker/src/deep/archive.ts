import type { Random } from '@quorate/primitives/random'
import { PairMap } from '../node/pair-map.ts'
import type { Features } from './features.ts'
import type { Run } from './run.ts'

/** A feature, and the cheapest runs that have shown it. */
interface Cell {
  /** By the slot of the node that showed it. */
  readonly runs: (Run | undefined)[]
  visits: number
  picks: number
  cost: number
}

/** The cells of one kind of features. */
interface CellGroup {
  readonly features: Features
  readonly cells: PairMap<Cell>
}

/** How the archive weighs a cell's rarity against its cost. */
export interface Preference {
  /** Each timeout, fault or request of a run counts as this many times more visits. */
  readonly costFactor: number
  /** Whether visits count by their square root, so that the search also returns to common states. */
  readonly dampsVisits: boolean
  /** The probability that a run replaces another of the same cost. */
  readonly drift: number
}

/** The best of this many cells is resumed. */
const candidates = 32

/**
 * Keeps a run for each feature that the search has seen, and hands out those with rare features to be continued
 * (Ecoffet et al., "First return, then explore", 2021).
 */
export class Archive {
  readonly #groups: readonly CellGroup[]
  readonly #preference: Preference
  readonly #random: Random
  /** By cost. */
  readonly #penalties = [1]

  constructor(features: readonly Features[], preference: Preference, random: Random) {
    this.#groups = features.map((one) => ({ features: one, cells: new PairMap() }))
    this.#preference = preference
    this.#random = random
  }

  /** The number of distinct features seen. */
  get features(): number {
    return this.#groups.reduce((sum, { cells }) => sum + cells.values.length, 0)
  }

  /** Records the features of a run in which the nodes in these slots have changed. Returns their number. */
  observe(run: Run, slots: readonly number[]): number {
    let saved: Run | undefined
    let count = 0
    for (const { features, cells } of this.#groups) {
      for (const slot of slots)
        features(run, slot, (feature) => {
          const cell =
            cells.get(feature >> 1) ??
            cells.add({ runs: [], visits: 0, picks: 0, cost: run.cost }, feature >> 1)
          count += 1
          cell.visits += 1
          cell.cost = Math.min(cell.cost, run.cost)
          if (!this.#isBetter(run, cell.runs[slot])) return
          saved ??= run.copy()
          cell.runs[slot] = saved
        })
    }
    return count
  }

  #isBetter(run: Run, known: Run | undefined): boolean {
    if (!known) return true
    if (run.cost !== known.cost) return run.cost < known.cost
    return run.depth < known.depth || this.#random.next() < this.#preference.drift
  }

  /** A copy of a run with a rare feature and a low cost. Undefined while the archive is empty. */
  pick(): Run | undefined {
    const random = this.#random
    const [one, other] = [random.pick(this.#groups).cells, random.pick(this.#groups).cells]
    const cells = one.values.length > 0 ? one.values : other.values
    let best: Cell | undefined
    let lowest = Number.POSITIVE_INFINITY
    for (let i = 0; i < candidates && cells.length > 0; i += 1) {
      const cell = random.pick(cells)
      const visits = this.#preference.dampsVisits ? Math.sqrt(cell.visits) : cell.visits
      const score = (1 + cell.picks + visits) * this.#penaltyOf(cell.cost)
      if (score >= lowest) continue
      best = cell
      lowest = score
    }
    if (!best) return undefined
    best.picks += 1
    return random.pick(best.runs.filter((run) => run !== undefined)).copy()
  }

  #penaltyOf(cost: number): number {
    const penalties = this.#penalties
    while (penalties.length <= cost)
      penalties.push((penalties.at(-1) as number) * this.#preference.costFactor)
    return penalties[cost] as number
  }
}
