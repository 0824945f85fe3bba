import { formatInteger } from '@quorate/primitives/quantity'
import type { ExactlyOnce } from '@quorate/properties/exactly-once'
import type { CompiledModel } from '@quorate/properties/specification/command-model'
import { type Examined, examined } from '@quorate/protocol-api/contract/verdict'
import { formatDuration } from '@quorate/protocol-api/text/units'
import { CommandWorkload } from '../../simulation/workload/commands.ts'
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

/** A step of a user's model takes far longer than one of the key-value store. */
const maxModelStates = 200_000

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
  constructor(
    clients: ClientObservations | CommandWorkload,
    log: ExactlyOnce | undefined,
    limits = defaultLimits,
  ) {
    this.revision = clients.history.revision
    this.work =
      clients instanceof CommandWorkload
        ? decideByModel(clients, limits)
        : decide(clients, log, limits)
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

/** The history of clients that send a protocol's own commands, against its model. */
function* decideByModel(
  { history, answers, model }: CommandWorkload,
  limits: SearchLimits,
): Generator<string, PropertyReport, void> {
  const compiled = model as CompiledModel
  const evidence = { examined: examined(history.returned().length, 'result') }
  const check = compiled.check(history.history(), {
    ...limits,
    maxStates: Math.min(limits.maxStates, maxModelStates),
  })
  let next = check.next()
  for (; !next.done; next = check.next())
    yield `looking for a linearization, ${formatInteger(next.value.states)} states`
  const found = next.value
  if (found.verdict === 'linearizable') return { ...linearizability, held: true, ...evidence }
  if (found.verdict === 'inconclusive') return undecided(found.reason)
  const { client, call } = found.unplaced
  const from = answers.to(client, call)
  const message = compiled.violationText(found, ` at ${formatDuration(call)}`)
  const earlier = found.longestOrder.findLast((one) => (one.return ?? call) < call)
  const replies = [earlier && answers.to(earlier.client, earlier.call), from]
  const events = replies.flatMap((one) => one?.event ?? [])
  const witness = { message, nodes: from ? [from.node] : [], events }
  return { ...linearizability, held: false, witness, ...evidence }
}

/** A write returns a result too. Without any write, every order gives the same results, and without a read most do. */
function examinedIn({ history }: ClientObservations): Examined {
  const commands = history.returned()
  const reads = examined(commands.filter(({ kind }) => kind === 'get').length, 'read')
  const writes = examined(commands.length - reads.count, 'write')
  if (writes.count === 0) return writes
  const text = `${reads.text} and ${writes.text}`
  return { count: commands.length, text, ...(reads.count === 0 && { isWeak: true }) }
}
