import {
  type AnomalyExample,
  checkTransactions,
  consistencyModelOf,
  type TransactionModel,
  type TransactionReport,
} from '@quorate/histories/isolation'
import { decidedModels } from '@quorate/histories/isolation/isolation-levels'
import { hasReachedStepLimit } from '@quorate/histories/isolation/verdicts'
import { didYouMean } from '@quorate/primitives/nearest-name'
import { timeText } from '@quorate/primitives/quantity'
import { maxOf } from '@quorate/protocol-api'
import { examined } from '@quorate/protocol-api/contract/verdict'
import { listText } from '@quorate/protocol-api/text/caption-text'
import { propertyResult } from '../../history/properties.ts'
import type { Json } from '../../messages/json.ts'
import type { HistoryEvent, Invocation, PropertyResult, Workload } from '../../messages/workload.ts'
import { KeyPool } from './key-pool.ts'
import { anyValue, call, list, listOf, type Reader, tuple } from './replies.ts'

export const txnListAppend = transactions('list-append', 'append', list)
export const txnRwRegister = transactions('rw-register', 'w', anyValue)

/**
 * @param write the function of the micro-operations that are not reads
 * @param readResult validates what a read returns
 */
function transactions(model: TransactionModel, write: string, readResult: Reader<Json>): Workload {
  // Whether the reply has the micro-operations of the request is for the checker to say.
  const microOperation: Reader<Json> = (value, path) => {
    const [f, , result = null] = tuple(3, `["r" or "${write}", key, value]`)(value, path)
    if (f === 'r') readResult(result, `${path}[2]`)
    return value
  }
  return {
    name: `txn-${model}`,
    summary: `run transactions on ${model === 'list-append' ? 'lists' : 'registers'}`,
    needsMessages: ({ consistencyModels }) =>
      consistencyModels.some((model) => !/^read-(un)?committed$/.test(model)),
    readOnly: [],
    generator(settings, random) {
      checkModelNames(settings.consistencyModels)
      const pool = new KeyPool(settings, random)
      const draw = () =>
        random.bernoulli(0.5) ? ['r', pool.keyToRead(), null] : [write, ...pool.nextWrite()]
      return () => ({
        f: 'txn',
        value: Array.from({ length: 1 + random.below(settings.maxTxnLength) }, draw),
      })
    },
    keysOf,
    probes(history) {
      let key = maxOf(
        history.flatMap((event) => (event.type === 'invoke' ? keysOf(event) : [])),
        -1,
      )
      return () => ({ f: 'txn', value: [[write, ++key, 1]] })
    },
    client: () =>
      function* ({ value }) {
        return (yield* call({ type: 'txn', txn: value }, { txn: listOf(microOperation) })).txn
      },
    check(history, { consistencyModels }) {
      // Like Maelstrom, assume that a write to a register follows the value that its transaction read.
      const wfrKeys = model === 'rw-register'
      const report = checkTransactions(history, { model, consistencyModels, wfrKeys })
      return { properties: [isolation(report, history)], details: { transactions: report } }
    },
  }
}

function keysOf({ value }: Invocation): number[] {
  return (value as [string, number][]).map(([, key]) => key)
}

function checkModelNames(names: readonly string[]): void {
  const unknown = names.find((name) => consistencyModelOf(name) === undefined)
  if (unknown === undefined) return
  const known = decidedModels.join(', ')
  throw new RangeError(
    `--consistency-models ${unknown}: must be one of ${known}${didYouMean(unknown, decidedModels)}`,
  )
}

function isolation(report: TransactionReport, history: readonly HistoryEvent[]): PropertyResult {
  const name = `transactions satisfy ${listText(report.consistencyModels)}`
  const anomaly = report.anomalies.find(({ isForbidden }) => isForbidden)
  const example = anomaly?.examples[0]
  // At most levels, a node that stores nothing may answer null, unless a transaction reads its own write.
  const reads = history
    .flatMap(({ type, value }) => (type === 'ok' ? (value as Json[][]) : []))
    .filter(
      ([f, , result]) => f === 'r' && (Array.isArray(result) ? result.length > 0 : result !== null),
    )
  const checked = examined(reads.length, 'non-empty read')
  if (!anomaly || !example) {
    const reason = hasReachedStepLimit(report)
      ? `${report.reason}; lower --for or --rate`
      : report.reason
    return propertyResult(name, checked, undefined, reason)
  }
  const hint = anomaly.type === 'garbage-read' ? ' (a key without writes must read as null)' : ''
  const detail = `${anomaly.type}: ${sentenceOf(example, history)}${hint}`
  // The report counts events from 1.
  const events = example.transactions
    .flatMap(({ invocationLine, completionLine }) => [invocationLine, completionLine])
    .flatMap((line) => (line === null ? [] : [line - 1]))
    .sort((a, b) => a - b)
  return { name, verdict: 'violated', examined: checked, detail, events }
}

/** The checker refers to lines of a file, but a test's report shows events with their nodes and times. */
function sentenceOf(example: AnomalyExample, history: readonly HistoryEvent[]): string {
  const { cycle, cases, transactions } = example
  const names = transactions.map(({ name }) => name)
  const summary =
    cases === undefined
      ? example.explanation
      : `every order of the writes of ${listText(names)} gives a cycle`
  const reasons = cycle?.map(({ explanation }) => explanation) ?? [summary]
  // oxlint-disable-next-line error-text/no-matching -- only shortens the sentence that is shown
  let sentence = reasons.map((reason) => reason.replace(/ \(line \d+\)|\.$/g, '')).join('; ')
  for (const { name, invocationLine } of transactions) {
    const invocation = history[(invocationLine ?? 0) - 1]
    if (!invocation) continue
    const time = timeText(invocation.timeMicros)
    sentence = sentence.replace(
      new RegExp(`\\b${name}\\b`),
      `${name} (${invocation.node}, ${time})`,
    )
  }
  return sentence
}
