import { type Race, races, type SelfishAction, selfishActions } from './selfish-mining.ts'

/** The parameters of a selfish miner's Markov decision process. */
export interface SelfishMiningModel {
  /** α: the attacker's share of all hash power. */
  readonly hashShare: number
  /** γ: the share of the honest hash power that works on the attacker's branch in a tie. */
  readonly gamma: number
  /** T: a branch of this length must be published or abandoned. */
  readonly truncation: number
  /**
   * How honest nodes break ties. `first seen`: they stay on the branch that they received first, so the
   * attacker can tie only immediately, by being faster. `uniform`: they choose at random, as Eyal and
   * Sirer proposed (γ is then ½), so it can tie at any time.
   */
  readonly ties: 'first seen' | 'uniform'
}

const raceCount = races.length
const irrelevant = races.indexOf('irrelevant')
const relevant = races.indexOf('relevant')
const active = races.indexOf('active')
const adopt = selfishActions.indexOf('adopt')
const override = selfishActions.indexOf('override')
const match = selfishActions.indexOf('match')
const wait = selfishActions.indexOf('wait')

/** The search for ρ ends when it is known to this precision. */
const revenuePrecision = 1e-6
/** Value iteration stops when the average reward is known to this precision. */
const gainPrecision = 1e-8
const maxSweeps = 200_000

/** The action for each state, and the resulting revenue. */
export class SelfishMiningPolicy {
  /** The attacker's share of the blocks of the chain in the long run. */
  readonly revenue: number
  private readonly truncation: number
  private readonly actions: Uint8Array

  constructor(revenue: number, truncation: number, actions: Uint8Array) {
    this.revenue = revenue
    this.truncation = truncation
    this.actions = actions
  }

  /** Beyond the truncation, a branch is published if it is ahead and abandoned otherwise. */
  action(own: number, others: number, race: Race): SelfishAction {
    if (own > this.truncation || others > this.truncation) {
      return own > others ? 'override' : 'adopt'
    }
    const state = (own * (this.truncation + 1) + others) * raceCount + races.indexOf(race)
    return selfishActions[this.actions[state] as number] as SelfishAction
  }
}

/**
 * The optimal selfish mining policy (Sapirshtein, Sompolinsky and Zohar, "Optimal Selfish Mining
 * Strategies in Bitcoin", 2016, section 4).
 *
 * Revenue is a ratio of two averages, so the paper asks instead whether some policy earns more than ρ.
 * With a reward of 1 − ρ for the attacker's blocks and −ρ for the others, the best average reward is
 * positive as long as ρ is below the best revenue. Value iteration finds that average, and bisection
 * finds ρ. Branches are truncated to the attacker's disadvantage, so the revenue is a lower bound, which
 * converges as T grows.
 */
export function optimalSelfishMining(model: SelfishMiningModel): SelfishMiningPolicy {
  const solver = new AverageReward(model)
  let low = model.hashShare
  let high = 1
  while (high - low > revenuePrecision) {
    const rho = (low + high) / 2
    if (solver.isPositive(rho)) low = rho
    else high = rho
  }
  // At the optimal revenue the best average reward is zero, and the best actions there form the policy.
  solver.isPositive(low)
  return new SelfishMiningPolicy(low, model.truncation, solver.policy(low))
}

/**
 * Solves the decision process for one ρ at a time. Each solution starts from the values of the previous
 * one.
 */
class AverageReward {
  private readonly model: SelfishMiningModel
  private readonly width: number
  private values: Float64Array
  private next: Float64Array
  /** The value of each action in the current state; minus infinity if it is not allowed. */
  private readonly worth = new Float64Array(selfishActions.length)
  private rho = 0

  constructor(model: SelfishMiningModel) {
    this.model = model
    this.width = model.truncation + 1
    const states = this.width * this.width * raceCount
    this.values = new Float64Array(states)
    this.next = new Float64Array(states)
  }

  /**
   * Whether the best average reward is positive. In each sweep the smallest and largest change of a
   * value bound it, so the answer is usually known long before the values converge.
   */
  isPositive(rho: number): boolean {
    this.rho = rho
    for (let sweep = 0; sweep < maxSweeps; sweep += 1) {
      const { min, max } = this.sweep()
      if (min > 0) return true
      if (max <= 0 || max - min < gainPrecision) return false
    }
    throw new Error(`no average after ${maxSweeps} sweeps: T = ${this.model.truncation}`)
  }

  /** The best action of each state, by the values as they are. */
  policy(rho: number): Uint8Array {
    this.rho = rho
    const { width } = this
    const actions = new Uint8Array(this.values.length)
    for (let state = 0; state < actions.length; state += 1) {
      const race = state % raceCount
      const index = (state - race) / raceCount
      this.weigh(Math.floor(index / width), index % width)
      let best = adopt
      for (let action = adopt + 1; action < selfishActions.length; action += 1) {
        if (this.actionValue(action, race) > this.actionValue(best, race)) best = action
      }
      actions[state] = best
    }
    return actions
  }

  private sweep(): { min: number; max: number } {
    const { values, next, width } = this
    let min = Number.POSITIVE_INFINITY
    let max = Number.NEGATIVE_INFINITY
    let state = 0
    for (let own = 0; own < width; own += 1) {
      for (let others = 0; others < width; others += 1) {
        this.weigh(own, others)
        for (let race = 0; race < raceCount; race += 1) {
          const best = Math.max(
            this.actionValue(adopt, race),
            this.actionValue(override, race),
            this.actionValue(match, race),
            this.actionValue(wait, race),
          )
          const change = best - (values[state] as number)
          if (change < min) min = change
          if (change > max) max = change
          next[state] = best
          state += 1
        }
      }
    }
    // Only differences of values matter: that of the first state is kept at zero.
    const origin = next[0] as number
    for (let i = 0; i < next.length; i += 1) next[i] = (next[i] as number) - origin
    this.values = next
    this.next = values
    return { min, max }
  }

  private actionValue(action: number, race: number): number {
    if (action === wait && race === active) return this.worth[match] as number
    if (action === match && !this.mayMatch(race)) return Number.NEGATIVE_INFINITY
    return this.worth[action] as number
  }

  private mayMatch(race: number): boolean {
    return race === relevant || (race === irrelevant && this.model.ties === 'uniform')
  }

  /** Computes each action's reward and successor states (table 1 of the paper). */
  private weigh(own: number, others: number): void {
    const { worth, rho } = this
    const { hashShare, gamma, truncation } = this.model
    const honest = 1 - hashShare
    const never = Number.NEGATIVE_INFINITY
    worth[adopt] =
      hashShare * this.at(1, 0, irrelevant) + honest * this.at(0, 1, irrelevant) - rho * others
    worth[override] =
      own <= others
        ? never
        : hashShare * this.at(own - others, 0, irrelevant) +
          honest * this.at(own - others - 1, 1, relevant) +
          (1 - rho) * (others + 1)
    worth[match] = never
    worth[wait] = never
    if (own === truncation || others === truncation) return
    const behind = honest * this.at(own, others + 1, relevant)
    worth[wait] = hashShare * this.at(own + 1, others, irrelevant) + behind
    if (own < others || others === 0) return
    // The next block is found while others work on two branches of the same length.
    const accepted = this.at(own - others, 1, relevant) + (1 - rho) * others
    worth[match] =
      hashShare * this.at(own + 1, others, active) +
      honest * gamma * accepted +
      (1 - gamma) * behind
  }

  private at(own: number, others: number, race: number): number {
    return this.values[(own * this.width + others) * raceCount + race] as number
  }
}
