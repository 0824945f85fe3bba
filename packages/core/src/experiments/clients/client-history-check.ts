import type { ExactlyOnce } from '../../checkers/exactly-once.ts'
import { type Examined, examined } from '../../model/verdict.ts'
import type { PropertyReport } from '../report.ts'
import {
  type ClientObservations,
  type SearchLimits,
  searchHistory,
} from './client-history-search.ts'
import { linearizability, undecided } from './linearizability-report.ts'

/** About half a minute of work, and half a gigabyte. */
const defaultLimits: SearchLimits = {
  maxStates: 2_000_000,
  maxBytes: 1 << 29,
  maxSteps: 100_000_000,
}

/**
 * Checks whether the client history of a run is linearizable, in slices of a few milliseconds.
 *
 * Most runs have already proved it incrementally (`LinearizationPoints`). For the others, it first tries the
 * order of the writes in the log. If that order explains every reply, it is a proof, however many clients
 * there are. For the keys that it does not explain, a bounded search decides.
 */
export class ClientHistoryCheck {
  /** The revision of the history that is checked. */
  readonly revision: number
  /** Undefined until it is decided. */
  report: PropertyReport | undefined = undefined
  /** A description of the check's progress. */
  progress = 'the client history'
  private readonly work: Generator<string, PropertyReport, void>

  /** @param log gives each write's index in the log; undefined if there is no log */
  constructor(clients: ClientObservations, log: ExactlyOnce | undefined, limits = defaultLimits) {
    this.revision = clients.history.revision
    this.work = decide(clients, log, limits)
  }

  /** Works for one slice. Returns true once the check is decided. */
  advance(): boolean {
    if (this.report) return true
    const { done, value } = this.work.next()
    if (done) this.report = value
    else this.progress = value
    return done === true
  }

  /** Marks the check as undecided, unless it has finished. */
  abandon(): void {
    this.report ??= undecided(`interrupted: ${this.progress}`)
  }
}

function* decide(
  clients: ClientObservations,
  log: ExactlyOnce | undefined,
  limits: SearchLimits,
): Generator<string, PropertyReport, void> {
  const report = clients.points?.holds
    ? { ...linearizability, held: true }
    : yield* searchHistory(clients, log, limits)
  return { ...report, examined: examinedIn(clients) }
}

/** A write returns a result too. Without any write, every order gives the same results. */
function examinedIn({ history }: ClientObservations): Examined {
  const commands = history.returned()
  const reads = examined(commands.filter(({ kind }) => kind === 'get').length, 'read')
  const writes = examined(commands.length - reads.count, 'write')
  return writes.count === 0
    ? writes
    : { count: commands.length, text: `${reads.text} and ${writes.text}` }
}
