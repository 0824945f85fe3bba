import type { ExactlyOnce } from '../../checkers/exactly-once.ts'
import type { KeyValueWorkload } from '../../simulator/workload/key-value.ts'
import type { PropertyReport } from '../report.ts'
import { type SearchLimits, searchHistory } from './client-history-search.ts'
import { linearizability, undecided } from './linearizability-report.ts'

/** Half a minute of work, more or less, and half a gigabyte. */
const defaultLimits: SearchLimits = {
  maxStates: 2_000_000,
  maxBytes: 1 << 29,
  maxSteps: 100_000_000,
}

/** What the clients of a run asked and were told. `points` and `writes` may spare the search. */
export type ClientObservations = Pick<KeyValueWorkload, 'history' | 'answers'> &
  Partial<Pick<KeyValueWorkload, 'points' | 'writes'>>

/**
 * Decides, in slices of some milliseconds, whether the answers that the clients of a run got are
 * linearizable.
 *
 * Most runs have proved that as they went (`LinearizationPoints`). For the others, it first tries the
 * order that the writes have in the log. If that explains the answers, it is the proof, however many
 * clients there are. For keys where it does not, a search decides, within limits.
 */
export class ClientHistoryCheck {
  /** The revision of the history that is checked. */
  readonly revision: number
  /** Undefined until it is decided. */
  report: PropertyReport | undefined = undefined
  /** How far it is, in words. */
  progress = 'what the clients were told'
  private readonly work: Generator<string, PropertyReport, void>

  /** @param log knows the place of each write in the log; undefined if there is no log */
  constructor(clients: ClientObservations, log: ExactlyOnce | undefined, limits = defaultLimits) {
    this.revision = clients.history.revision
    this.work = decide(clients, log, limits)
  }

  /** Goes on for a slice. Returns true once it is decided. */
  advance(): boolean {
    if (this.report) return true
    const { done, value } = this.work.next()
    if (done) this.report = value
    else this.progress = value
    return done === true
  }

  /** Leaves the question open, unless it is decided. */
  abandon(): void {
    this.report ??= undecided(`interrupted: ${this.progress}`)
  }
}

function* decide(
  clients: ClientObservations,
  log: ExactlyOnce | undefined,
  limits: SearchLimits,
): Generator<string, PropertyReport, void> {
  if (clients.points?.holds) return { ...linearizability, held: true }
  return yield* searchHistory(clients, log, limits)
}
