import { examined, type Finding, judge } from '@quorate/protocol-api/contract/verdict'
import { restsOnEqualTimes } from '../readers/sorted-lines.ts'
import { type AnomalyType, anomalyTypes, definitionOf } from './anomalies.ts'
import type { EventOrder } from './event-order.ts'
import type { Findings } from './findings.ts'
import {
  type ConsistencyModel,
  criterionOf,
  forbids,
  implies,
  isolationLevels,
  necessaryModel,
  sufficientModel,
} from './isolation-levels.ts'
import type { TransactionReport } from './report.ts'
import { operationKinds, outcomes, type TransactionTable } from './storage/transaction-table.ts'
import { nil } from './storage/value-codes.ts'

/** All that a check has found out. */
export interface Evidence {
  readonly table: TransactionTable
  readonly events: EventOrder
  readonly findings: Findings
  /** The types of cycle whose search reached its limit. */
  readonly cutShort: ReadonlySet<AnomalyType>
  /** Models that are proved to hold. */
  readonly proved: readonly ConsistencyModel[]
  /** The anomalies in the order of the lines, if this evidence takes the order of their timestamps instead. */
  readonly foundByLines?: readonly AnomalyType[]
}

export function reportOf(
  evidence: Evidence,
  models: readonly ConsistencyModel[],
): TransactionReport {
  const { table, findings } = evidence
  const counts = countsOf(evidence)
  const reads = readsOf(table)
  const checked = examined(reads.all, 'read')
  const emptiness = `${counts.ok === 0 ? 'no transaction committed' : 'no committed transaction read anything'}; record a history in which reads commit`
  const findingFor = (model: ConsistencyModel): Finding => ({
    violation: [...findings.found.keys()].find((type) => forbids(model, type)),
    undecided: reads.all === 0 ? undefined : whyUnproved(model, evidence),
    examined: checked,
  })
  const { verdict, because = '' } = judge(models.map(findingFor), emptiness)
  const levels = isolationLevels.map((level) => ({ level, ...judge([findingFor(level)]) }))
  return {
    verdict,
    ...(verdict === 'inconclusive' && { reason: because }),
    examined: checked,
    model: table.model ?? null,
    isComplete: verdict !== 'inconclusive',
    consistencyModels: models,
    levels: Object.fromEntries(
      levels.map(({ level, verdict }) => [level, verdict]),
    ) as TransactionReport['levels'],
    incompleteLevels: levels
      .filter(({ verdict }) => verdict === 'inconclusive')
      .map(({ level }) => level),
    anomalies: anomalyTypes.flatMap((type) => {
      const found = findings.found.get(type)
      if (found === undefined) return []
      const isForbidden = models.some((model) => forbids(model, type))
      return [{ type, definition: definitionOf(type), isForbidden, ...found }]
    }),
    counts,
    notes: [
      ...(verdict === 'held' ? sessionNotes(models, evidence) : []),
      ...notesOf(evidence, verdict === 'held' && reads.empty === reads.all),
    ],
  }
}

function whyUnproved(model: ConsistencyModel, evidence: Evidence): string | undefined {
  if (!evidence.table.hasInvocations && forbids(model, 'G0-realtime'))
    return `${model} depends on real time, but the history has no invocations; record them, or check a level such as serializable`
  if (evidence.foundByLines?.some((type) => forbids(model, type))) return restsOnEqualTimes
  if (evidence.proved.some((other) => implies(other, model))) return undefined
  const sufficient = sufficientModel(model)
  if ([...evidence.findings.found.keys()].some((type) => forbids(sufficient, type)))
    return `nothing that ${model} is known to forbid was found, but only ${sufficient} would prove it, and that is violated; check ${necessaryModel(model)} instead`
  if (criterionOf(sufficient) === undefined)
    return 'reads of a list disagree, so its version order is unknown; check read-committed, which forbids that'
  return stepLimitReason(model)
}

function stepLimitReason(model: ConsistencyModel): string {
  return `the search for ${sufficientModel(model)} reached its limit of steps`
}

/** Whether the verdict is inconclusive because a search has reached its limit of steps. */
export function hasReachedStepLimit({ reason, consistencyModels }: TransactionReport): boolean {
  return consistencyModels.some((model) => reason === stepLimitReason(model))
}

/** The literature defines these models both with and without sessions, so a user may have meant the other. */
const sessionVariants: { readonly [Model in ConsistencyModel]?: ConsistencyModel } = {
  'read-atomic': 'strong-session-read-atomic',
  'causal-cerone': 'strong-session-causal',
  prefix: 'strong-session-prefix',
}

function sessionNotes(models: readonly ConsistencyModel[], { proved }: Evidence): string[] {
  return models.flatMap((model) => {
    const variant = sessionVariants[model]
    if (variant === undefined || proved.some((other) => implies(other, variant))) return []
    return `The model ${model} ignores the order within processes. To require that order too, check ${variant}.`
  })
}

function countsOf({ table, events }: Evidence): TransactionReport['counts'] {
  let [fail, info] = [0, 0]
  const processes = new Uint8Array(table.processCodes.length)
  for (let transaction = 0; transaction < table.transactionCount; transaction++) {
    const outcome = table.outcome.get(transaction)
    if (outcome === outcomes.fail) fail++
    else if (outcome === outcomes.info) info++
    processes[table.process.get(transaction)] = 1
  }
  return {
    transactions: table.transactionCount,
    ok: table.transactionCount - fail - info,
    fail,
    info,
    keys: table.keyCodes.length,
    processes: processes.reduce((sum, isUsed) => sum + isUsed, 0),
    otherEvents: events.otherEvents,
  }
}

function readsOf(table: TransactionTable): { all: number; empty: number } {
  let [all, empty] = [0, 0]
  const isList = table.model === 'list-append'
  for (let read = 0; read < table.operationCount; read++) {
    if (table.kind.get(read) !== operationKinds.read) continue
    all++
    if (isList ? table.readLength.get(read) === 0 : table.value.get(read) === nil) empty++
  }
  return { all, empty }
}

function notesOf({ events, cutShort }: Evidence, areReadsEmpty: boolean): string[] {
  const notes: string[] = []
  if (areReadsEmpty) notes.push('Every read found its key empty, so the history shows little.')
  if (events.otherFunctions.size > 0) {
    const functions = [...events.otherFunctions].slice(0, 5).join(', ')
    notes.push(
      `Events with these functions have no micro-operations and were skipped: ${functions}.`,
    )
  }
  if (cutShort.size > 0) {
    notes.push(
      `The search reached its limit for ${[...cutShort].join(', ')}, so there may be more or shorter cycles of these types.`,
    )
  }
  return notes
}
