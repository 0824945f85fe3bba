/**
 * How far an exploration goes. An event without a bound here never happens, except restarts. `Infinity`
 * allows any number of events of a kind; they are not counted in the state then, so that more states are
 * equal. If the bounds leave finitely many states, all are explored, unless `depth` or `states` ends the
 * exploration first.
 */
export interface Bounds {
  /** Timeouts of all timers together, or of each timer by its name. A timer that is not named never fires. */
  readonly timeouts?: number | { readonly [timer: string]: number }
  readonly crashes?: number
  /** Restarts of nodes that are down. Any number where absent; 0 if a node that crashes never comes back. */
  readonly restarts?: number
  readonly losses?: number
  /** Must be finite, since each adds a message to the network. */
  readonly duplications?: number
  /** Blocks found by all miners together. Must be finite. */
  readonly blocks?: number
  /** Events in a row. Infinite where absent. */
  readonly depth?: number
  /** Unique states. Infinite where absent. A few more may be found before the exploration ends. */
  readonly states?: number
}

/** How many events of one kind there may be, and the word of a state that counts them. */
export interface Budget {
  readonly limit: number
  /** Its place among the words of all budgets. Undefined if nothing needs to be counted. */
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
  /** How many words there are. */
  words = 0

  /** @throws RangeError for a bound that is no natural number, or a timer that does not exist */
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
          `bounds: '${name}' is no timer: the timers are ${timers.join(', ') || 'none'}`,
        )
      }
    }
    return timers.map((name) => this.#budget(`timeouts of ${name}`, timeouts[name] ?? 0))
  }

  #budget(what: string, limit: number): Budget {
    checkBound(what, limit)
    if (limit === 0 || limit === Number.POSITIVE_INFINITY) return { limit, word: undefined }
    this.words += 1
    return { limit, word: this.words - 1 }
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
