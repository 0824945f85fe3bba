import type { ExactlyOnce } from '../checkers/exactly-once.ts'
import type { History, Operation } from '../checkers/history.ts'
import {
  type KeyValueAction,
  type KeyValueOutcome,
  keyValueModel,
} from '../checkers/linearizability/key-value-model.ts'
import {
  type LinearizabilityVerdict,
  linearizabilityCheck,
} from '../checkers/linearizability/linearizability.ts'
import { unexplainedByLog } from '../checkers/linearizability/log-order.ts'
import { stepsPerSlice } from '../checkers/linearizability/search.ts'
import { answerText, commandText } from '../checkers/operation-text.ts'
import { formatDuration } from '../simulator/faults/units.ts'
import type { KeyValueWorkload } from '../simulator/workload/key-value.ts'
import { counted, whole } from './quantity.ts'
import type { PropertyReport } from './report.ts'

/** What the search may take: states for each key, memory, and steps for all keys together. */
interface SearchLimits {
  readonly maxStates: number
  readonly maxBytes: number
  readonly maxSteps: number
}

/** Half a minute of work, more or less, and half a gigabyte. */
const usualLimits: SearchLimits = { maxStates: 2_000_000, maxBytes: 1 << 29, maxSteps: 100_000_000 }

/** What the clients of a run asked and were told. `points` and `writes` may spare the search. */
export type ToldClients = Pick<KeyValueWorkload, 'history' | 'answers'> &
  Partial<Pick<KeyValueWorkload, 'points' | 'writes'>>

const property = { name: 'linearizability', kind: 'safety' } as const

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
  constructor(clients: ToldClients, log: ExactlyOnce | undefined, limits = usualLimits) {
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
  clients: ToldClients,
  log: ExactlyOnce | undefined,
  limits: SearchLimits,
): Generator<string, PropertyReport, void> {
  if (clients.points?.holds) return { ...property, held: true }
  const byNumber = clients.history.byNumber()
  const history = byNumber.filter((operation) => operation !== undefined)
  const ordering = unexplainedByLog(history, inLogOrder(clients, log, byNumber), keyValueModel)
  let left: History<KeyValueAction, KeyValueOutcome> | undefined
  while (left === undefined) {
    const { done, value } = ordering.next()
    if (done) left = value
    else yield `${whole(value.partsDone)} of ${counted(value.parts, 'key')} checked`
  }
  if (left.length === 0) return { ...property, held: true }
  return yield* search(clients, left, limits)
}

type KeyValueOperation = Operation<KeyValueAction, KeyValueOutcome>

/** The writes that the state machine ran, in the order of the log. */
function inLogOrder(
  { writes }: ToldClients,
  log: ExactlyOnce | undefined,
  byNumber: readonly (KeyValueOperation | undefined)[],
): History<KeyValueAction, KeyValueOutcome> {
  const byIndex: (KeyValueOperation | undefined)[] = []
  for (const [session, numbers] of writes ?? []) {
    for (let place = 0; place < numbers.length; place++) {
      const index = log?.indexOf(session, place + 1)
      if (index !== undefined) byIndex[index] = byNumber[numbers[place] as number]
    }
  }
  return byIndex.filter((operation) => operation !== undefined)
}

function* search(
  clients: ToldClients,
  history: History<KeyValueAction, KeyValueOutcome>,
  limits: SearchLimits,
): Generator<string, PropertyReport, void> {
  const check = linearizabilityCheck(history, keyValueModel, limits)
  for (let steps = 0; ; steps += stepsPerSlice) {
    const { done, value } = check.next()
    if (done) return reportOf(value, clients)
    const { part, isViolated } = value
    if (steps >= limits.maxSteps) {
      const within = `within the ${whole(limits.maxSteps)} steps allowed`
      if (!isViolated) return undecided(`${part}: no order of its operations was found ${within}`)
      const message = `${part}: no order of its operations explains what the clients were told; where it fails was not found ${within}`
      return { ...property, held: false, witness: { message, nodes: [], events: [] } }
    }
    const what = isViolated
      ? 'looking for the first answer that fits no order'
      : 'looking for an order'
    yield `${part}: ${what}, ${whole(value.states)} states`
  }
}

function undecided(why: string): PropertyReport {
  return { ...property, held: false, undecided: why }
}

function reportOf(
  result: LinearizabilityVerdict<KeyValueAction, KeyValueOutcome>,
  clients: ToldClients,
): PropertyReport {
  switch (result.verdict) {
    case 'linearizable':
      return { ...property, held: true }
    case 'inconclusive':
      return undecided(result.reason)
    case 'violated': {
      const { client, call, command, result: answer } = result.unplaced
      const from = clients.answers.to(client, call)
      const message = `${result.part}: client ${client} asked at ${formatDuration(call)} to ${commandText(command)} and was told ${answerText(answer)}, which no order of the ${result.longestOrder.length + 1} operations allows`
      return {
        ...property,
        held: false,
        witness: { message, nodes: from ? [from.node] : [], events: from ? [from.event] : [] },
      }
    }
  }
}
