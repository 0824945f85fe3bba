import { sqrt } from '@quorate/primitives/exact-math'

// Importance sampling. A weak attacker wins too rarely to count its wins, so most races are drawn with better odds
// for it, and are then weighted by how much more likely that made them. No one choice of odds suits all rules, so
// three are combined by the balance heuristic (Veach and Guibas, 1995).

/**
 * `plain` keeps the true odds, which bounds every weight. `even` gives the attacker half of the blocks, which is how
 * it typically wins if the most work decides. `lucky` gives it most blocks, for rules that demand a large lead.
 */
export type Sampler = 'plain' | 'even' | 'lucky'
const samplers: readonly Sampler[] = ['plain', 'even', 'lucky']

const luckyOdds = 0.8

/** How many times more likely a race so far is under a sampler than under the true odds. */
export interface Ratios {
  readonly even: number
  readonly lucky: number
}

/** Draws the miner of each block of one race. */
export class Draws implements Ratios {
  even = 1
  lucky = 1
  readonly #sampler: Sampler

  constructor(sampler: Sampler) {
    this.#sampler = sampler
  }

  /**
   * Whether the attacker finds the next block.
   * @param odds the true probability of that
   * @param isCatchingUp whether the payment has all its confirmations. An attacker that still wins then typically has
   * the honest miners' odds (Siegmund, 1976).
   * @param ticket uniform in [0, 1)
   */
  isAttackers(odds: number, isCatchingUp: boolean, ticket: number): boolean {
    if (odds === 0) return false
    const even = Math.max(odds, isCatchingUp ? Math.min(1 - odds, 0.99) : 0.5)
    const lucky = Math.max(odds, luckyOdds)
    const sampler = this.#sampler
    const isOwn = ticket < (sampler === 'plain' ? odds : sampler === 'even' ? even : lucky)
    this.even *= isOwn ? even / odds : (1 - even) / (1 - odds)
    this.lucky *= isOwn ? lucky / odds : (1 - lucky) / (1 - odds)
    return isOwn
  }

  get ratios(): Ratios {
    return { even: this.even, lucky: this.lucky }
  }
}

/** A probability that was estimated by simulating races between the attacker and the honest miners. */
export interface Chance {
  /**
   * The estimate. It is null if the event never happened in the simulated races, so that only the upper bound `high` is
   * known.
   */
  readonly value: number | null
  /** The lower end of the 95% confidence interval. */
  readonly low: number
  /** The upper end of the 95% confidence interval. */
  readonly high: number
}

/** What one race says about one event. */
export interface Sample {
  /** When the event happened, or else when the race ended. */
  readonly ratios: Ratios
  /** 1 if the event happened. For a race that was ended early, the chance that it still would, if that is known. */
  readonly value: number
  /** If that chance is not known, a bound on it. */
  readonly open: number
}

export interface Estimate {
  readonly chance: Chance
  /** The effective number of races in which the event happened (Kish, 1965). */
  readonly successes: number
  /** The part of `chance.high` that stands for races which were ended early. */
  readonly open: number
}

/** The chance of an event, from the races of all samplers. */
export function estimate<Race>(
  races: Readonly<Record<Sampler, readonly Race[]>>,
  sampleOf: (race: Race) => Sample,
): Estimate {
  const { plain, even, lucky } = races
  const strata = samplers.map((sampler) =>
    races[sampler].map((race) => {
      const { ratios, value, open } = sampleOf(race)
      const weight = 1 / (plain.length + even.length * ratios.even + lucky.length * ratios.lucky)
      return { weight, value, open }
    }),
  )
  let [total, won, wonSquares, open] = [0, 0, 0, 0]
  for (const stratum of strata)
    for (const sample of stratum) {
      const part = sample.weight * sample.value
      total += sample.weight
      won += part
      wonSquares += part * part
      open += sample.weight * sample.open
    }
  const varianceAround = (center: number) =>
    strata.reduce(
      (sum, stratum) =>
        sum + varianceOfSum(stratum.map((one) => one.weight * (one.value - center))),
      0,
    )
  // The weights add up to 1 only on average. Dividing by their sum removes noise from a large chance, but adds noise
  // to a small one.
  const [undivided, divided] = [varianceAround(0), varianceAround(won / total) / (total * total)]
  const isLarge = won > total / 2 && (won > 0.9 || divided < undivided)
  const [value, variance] = isLarge ? [won / total, divided] : [won, undivided]
  // If all or nearly all races end alike, they say little about the variance. Only those with the true odds count then.
  const fairRaces = plain.length + even.filter((race) => sampleOf(race).ratios.even === 1).length
  const maxTrials = value > 0.9 ? fairRaces : Number.POSITIVE_INFINITY
  const trials = variance > 0 ? (value * (1 - value)) / variance : fairRaces
  const { low, high } = wilsonInterval(value, Math.min(trials, maxTrials))
  return {
    chance: { value: won > 0 ? value : null, low, high: Math.min(1, high + open) },
    successes: wonSquares > 0 ? (won * won) / wonSquares : 0,
    open,
  }
}

/** With fewer successes, the races that matter most may not have been drawn at all. */
const minSuccesses = 5

/**
 * The chance of an event that may have happened in few races or none. Its upper bound then comes from an easier event
 * that it implies: each race in which that happened was a trial, with at least the true odds for the attacker.
 * @param easier events that it implies, the easiest first
 */
export function boundedBy(
  { chance, successes, open }: Estimate,
  easier: readonly Estimate[],
): Chance {
  const known = easier.findLast((one) => one.successes >= minSuccesses)
  if (successes >= minSuccesses || !known) return chance
  const bound = known.chance.high * wilsonInterval(0, known.successes).high + open
  const high = Math.min(bound, known.chance.high)
  return { ...chance, high: (chance.value === null ? Math.min : Math.max)(high, chance.high) }
}

function varianceOfSum(terms: readonly number[]): number {
  const mean = terms.reduce((sum, term) => sum + term, 0) / terms.length
  const squares = terms.reduce((sum, term) => sum + (term - mean) * (term - mean), 0)
  return (squares * terms.length) / (terms.length - 1)
}

const z = 1.96

export function wilsonInterval(value: number, trials: number): { low: number; high: number } {
  const center = value * trials + (z * z) / 2
  const margin = z * sqrt(value * (1 - value) * trials + (z * z) / 4)
  const end = (count: number) => count / (trials + z * z)
  return {
    low: value === 0 ? 0 : end(center - margin),
    high: value === 1 ? 1 : end(center + margin),
  }
}
