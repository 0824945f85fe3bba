import { didYouMean } from '@quorate/primitives/nearest-name'
import { explainCycle } from './cycles/explain-cycle.ts'
import { findCycles } from './cycles/find-cycles.ts'
import { EventOrder } from './event-order.ts'
import type { EventRecorder, TransactionEvent } from './event-recorder.ts'
import { Analysis } from './inference/analysis.ts'
import { inferFromLists } from './inference/list-append.ts'
import { inferFromRegisters } from './inference/rw-register.ts'
import type { VersionOrder, VersionOrderOptions } from './inference/version-order.ts'
import { type ConsistencyModel, consistencyModelOf, decidedModels } from './isolation-levels.ts'
import { type TransactionModel, type TransactionReport, transactionModels } from './report.ts'
import { searchLevels } from './search/level-search.ts'
import { type Evidence, reportOf } from './verdicts.ts'

/** What to check. The options for the version order apply only to registers. */
export interface TransactionOptions extends VersionOrderOptions {
  /** The data model (default: detected from the first write, or from the first read of a value). */
  readonly model?: TransactionModel
  /** The models that the history must satisfy, by Elle's names. Default: `strict-serializable`. */
  readonly consistencyModels?: readonly string[]
  /** The maximum number of examples that the report gives for each type of anomaly (default: 3). */
  readonly maxExamples?: number
  /**
   * Limits the search for the shortest cycle of each type. The value is the number of edges that the search may examine
   * for each transaction that lies on a cycle. If you leave it out, the search may examine 100 edges for each such
   * transaction, and ten million edges in addition. This limit never leaves a requested model undecided.
   */
  readonly maxStepsPerTransaction?: number
  /**
   * The maximum number of steps of each exact search. The default is 50 million, plus 200 per micro-operation. 0 turns
   * the exact search off. A level that no search decides is `inconclusive`.
   */
  readonly maxSearchSteps?: number
}

/**
 * Checks a history of transactions for Adya's anomalies. It uses the method of Elle (Kingsbury and Alvaro, 2020). If
 * Elle's method leaves an isolation level undecided, the checker runs an exact search. The checker takes one event at a
 * time and does not keep the events, so a history can be larger than memory.
 */
export class TransactionChecker {
  private readonly options: TransactionOptions
  private readonly models: readonly ConsistencyModel[]
  private readonly events: EventOrder
  private report: TransactionReport | undefined

  /** @throws RangeError if a model is unknown, or `maxSearchSteps` is negative */
  constructor(options: TransactionOptions = {}) {
    const { model, consistencyModels = [], maxExamples = 3, maxSearchSteps = 0 } = options
    if (!(maxSearchSteps >= 0)) {
      throw new RangeError(`maxSearchSteps is ${maxSearchSteps}; expected 0 or more`)
    }
    if (model !== undefined && !transactionModels.includes(model)) {
      throw new RangeError(`the model is '${model}'; expected ${transactionModels.join(' or ')}`)
    }
    this.options = options
    this.models =
      consistencyModels.length === 0
        ? ['strict-serializable']
        : [...new Set(consistencyModels.map(knownModel))]
    this.events = new EventOrder(model, maxExamples)
  }

  /**
   * Adds the next event. The events are ordered by `time` if they have one, and then by `index`. Without either, add them
   * in the order in which they happened.
   * @param line where the event is in its file, for messages. The default is the event's number, counted from 1.
   * @throws HistoryError if the event is malformed, or writes a value to a key for the second time
   */
  add(event: TransactionEvent, line?: number): void {
    if (this.report !== undefined) throw new Error('an event was added after finish()')
    this.events.add(event, line)
  }

  /**
   * Ends the history and checks it. A transaction that has not completed counts as `info`, which means that its outcome
   * is unknown.
   * @throws HistoryError if the events, once they are in order, do not form transactions
   */
  finish(): TransactionReport {
    this.report ??= this.check()
    return this.report
  }

  private check(): TransactionReport {
    const { events, models } = this
    const byLines = this.analyse(events.finish())
    const found = [...byLines.findings.found.keys()]
    const byTime = found.length > 0 && events.finishAsSorted()
    if (!byTime) return reportOf(byLines, models)
    return reportOf({ ...this.analyse(byTime), foundByLines: found }, models)
  }

  private analyse({ table, findings }: EventRecorder): Evidence {
    const { events, options, models } = this
    const analysis = new Analysis(table, findings)
    let versionOrder: VersionOrder | undefined
    if (table.model === 'rw-register') versionOrder = inferFromRegisters(analysis, options)
    else inferFromLists(analysis)
    const { cycles, cutShort } = findCycles(analysis.edges, {
      maxSteps: options.maxStepsPerTransaction === undefined ? 10_000_000 : 0,
      maxStepsPerTransaction: options.maxStepsPerTransaction ?? 100,
      mustDecideSingle: models.includes('consistent-view'),
    })
    for (const cycle of cycles.toSorted((a, b) => a.edges.length - b.edges.length)) {
      findings.add(cycle.type, () => explainCycle(analysis, versionOrder, cycle))
    }
    const assumed = versionOrder?.assumedPairs() ?? []
    const proved = searchLevels({ analysis, assumed, cutShort }, models, options.maxSearchSteps)
    return { table, events, findings, cutShort, proved }
  }
}

/**
 * Checks a whole history of transactions.
 * @throws HistoryError if an event is malformed, or writes a value to a key for the second time
 */
export function checkTransactions(
  events: Iterable<TransactionEvent>,
  options: TransactionOptions = {},
): TransactionReport {
  const checker = new TransactionChecker(options)
  for (const event of events) checker.add(event)
  return checker.finish()
}

function knownModel(name: string): ConsistencyModel {
  const model = consistencyModelOf(name)
  if (model !== undefined) return model
  throw new RangeError(
    `'${name}' is not a consistency model; expected one of ${decidedModels.join(', ')}${didYouMean(name, decidedModels)}`,
  )
}
