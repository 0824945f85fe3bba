/**
 * The bounds of a search. If you leave out the bound for a kind of event, such events never happen. The exception is
 * restarts, which are unlimited by default.
 *
 * A bound of `Infinity` allows any number of events. The search then keeps no count of those events in the state, so
 * there are fewer distinct states.
 *
 * If the bounded state space is finite, all of it is explored, unless `depth` or `states` ends the search first.
 */
export interface Bounds {
  /**
   * The maximum number of timeouts, either in total or for each timer by name. If you give bounds by name, a timer that
   * you leave out never fires.
   */
  readonly timeouts?: number | { readonly [timer: string]: number }
  /** The maximum number of crashes, over all nodes together. */
  readonly crashes?: number
  /** The maximum number of restarts of crashed nodes (default: no limit). A bound of 0 makes crashes permanent. */
  readonly restarts?: number
  /** The maximum number of lost messages. */
  readonly losses?: number
  /**
   * The maximum number of duplicated messages. It must be finite, because each duplication adds a message to the
   * network.
   */
  readonly duplications?: number
  /** The maximum number of blocks that all miners together find. It must be finite. */
  readonly blocks?: number
  /**
   * The maximum number of messages that a Byzantine node, run as twins, alters or makes up. Only the deep search tries
   * such lies.
   */
  readonly lies?: number
  /**
   * The maximum number of membership changes, which are drawn during a run, relative to the current members. Only the
   * deep search tries them.
   */
  readonly membershipChanges?: number
  /**
   * The maximum number of requests that arrive again, under the same id, after they have been answered. Only the deep
   * search tries such repeats, and only for clients that retry.
   */
  readonly repeats?: number
  /** The maximum number of events on a path. Default: no limit. */
  readonly depth?: number
  /** The maximum number of unique states. Default: no limit. The search may overshoot it slightly. */
  readonly states?: number
}

/** The bound on one kind of event, and the word of the state vector that counts those events. */
export interface Budget {
  readonly limit: number
  /** Its index among the budget words. Undefined if nothing needs to be counted. */
  readonly word: number | undefined
}

/** The words of a state that count events: one for each kind of event whose number is bounded. */
export class Budgets {
  readonly timeouts: readonly Budget[]
  readonly crashes: Budget
  readonly restarts: Budget
  readonly losses: Budget
  readonly duplications: Budget
  readonly blocks: Budget
  /** By word: its limit. */
  readonly limits: number[] = []

  /** @throws RangeError for a bound that is not a natural number, or an unknown timer */
  constructor(bounds: Bounds, timers: readonly string[]) {
    this.timeouts = this.#timeoutBudgets(bounds.timeouts ?? 0, timers)
    this.crashes = this.#budget('crashes', bounds.crashes ?? 0)
    this.restarts = this.#budget('restarts', bounds.restarts ?? Number.POSITIVE_INFINITY)
    this.losses = this.#budget('losses', bounds.losses ?? 0)
    this.duplications = this.#budget('duplications', finite('duplications', bounds.duplications))
    this.blocks = this.#budget('blocks', finite('blocks', bounds.blocks))
    checkBound('depth', bounds.depth ?? Number.POSITIVE_INFINITY)
    checkBound('states', bounds.states ?? Number.POSITIVE_INFINITY)
  }

  #timeoutBudgets(timeouts: NonNullable<Bounds['timeouts']>, timers: readonly string[]): Budget[] {
    if (typeof timeouts === 'number') {
      const shared = this.#budget('timeouts', timeouts)
      return timers.map(() => shared)
    }
    for (const name of Object.keys(timeouts)) {
      if (!timers.includes(name)) {
        throw new RangeError(
          `timeouts: '${name}' is not a timer: the timers are ${timers.join(', ') || 'none'}`,
        )
      }
    }
    return timers.map((name) => this.#budget(`timeouts of ${name}`, timeouts[name] ?? 0))
  }

  #budget(what: string, limit: number): Budget {
    checkBound(what, limit)
    if (limit === 0 || limit === Number.POSITIVE_INFINITY) return { limit, word: undefined }
    return { limit, word: this.limits.push(limit) - 1 }
  }
}

function finite(what: string, limit: number | undefined): number {
  if (limit === Number.POSITIVE_INFINITY) {
    throw new RangeError(`bounds: ${what} must be a finite number`)
  }
  return limit ?? 0
}

function checkBound(what: string, limit: number): void {
  if ((Number.isSafeInteger(limit) && limit >= 0) || limit === Number.POSITIVE_INFINITY) return
  throw new RangeError(`bounds: ${what} is ${limit}: must be a natural number or Infinity`)
}
