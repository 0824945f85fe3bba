import { plainDatum } from '../readers/datum.ts'
import type { RecordedOperation } from '../readers/recorded-history.ts'
import {
  certaintyOf,
  doubtsOf,
  type HistoryReport,
  type Outcome,
  recordedOf,
  whyUnplaced,
} from './history-report.ts'

/** The `--json` output for one history. */
export function linearizableDocument(report: HistoryReport) {
  return { schema: 'quorate.linearizable/1', ...contentOf(report) }
}

/** The `--json` output for several histories: the worst verdict, and the result of each. */
export function linearizableDocuments(
  verdict: string,
  reports: readonly (HistoryReport | { readonly file: string; readonly error: string })[],
) {
  return {
    schema: 'quorate.linearizable/1',
    verdict,
    histories: reports.map((report) => ('error' in report ? report : contentOf(report))),
  }
}

function contentOf(report: HistoryReport) {
  const { file, model, format, guessed, initial, recorded, parts, seconds, outcome } = report
  const { operations, clients, faults } = recorded
  return {
    file,
    model,
    isVersioned: report.isVersioned,
    format,
    guessed,
    initial,
    verdict: outcome.verdict,
    examined: report.examined,
    operations: operations.length,
    openOperations: operations.filter((operation) => operation.outcome === 'info').length,
    clients: clients.length,
    faults: faults.length,
    parts: parts.length,
    codes: report.codes,
    nilReadsLeftOut: report.nilReadsLeftOut,
    states: outcome.states,
    seconds,
    ...certaintyOf(report),
    ...evidenceOf(report, outcome),
  }
}

function evidenceOf(report: HistoryReport, outcome: Outcome) {
  switch (outcome.verdict) {
    case 'inconclusive':
      return { reason: outcome.reason }
    case 'linearizable':
      return {
        /** By part: the operations in an order that explains them, by the lines of their calls. */
        orders: outcome.orders.map(({ name, order }) => ({
          part: name,
          order: order.map((operation) => recordedOf(report, operation).callLine),
        })),
      }
    case 'violated':
      if (outcome.unplaced === undefined) return { part: outcome.part }
      return {
        part: outcome.part,
        unplaced: documentOf(recordedOf(report, outcome.unplaced)),
        isFirst: outcome.isFirst,
        why: whyUnplaced(report, outcome),
        doubts: doubtsOf(report),
        possibleStates: outcome.possible?.states,
        deadEnds: outcome.possible?.deadEnds,
        statesInOrder: outcome.statesInOrder,
        longestPrefix: {
          operations: outcome.longestOrder.length,
          order: outcome.longestOrder.map((operation) => documentOf(recordedOf(report, operation))),
        },
      }
  }
}

function documentOf(operation: RecordedOperation) {
  const { process, f, key, value, version, outcome, result, callLine, returnLine } = operation
  return {
    process,
    f,
    ...(key === undefined ? {} : { key: plainDatum(key) }),
    value: plainDatum(value),
    ...(version === undefined ? {} : { version }),
    outcome,
    ...(outcome === 'info' ? {} : { result: plainDatum(result) }),
    callLine,
    returnLine,
  }
}

/** Writes JSON. Large integers become texts, since most JSON parsers would round them. */
export function jsonOf(document: unknown): string {
  const exact = (_: string, value: unknown) => (typeof value === 'bigint' ? String(value) : value)
  return `${JSON.stringify(document, exact, 2)}\n`
}
