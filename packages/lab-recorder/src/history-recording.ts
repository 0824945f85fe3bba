import { operationText, partName, unplacedText } from '@quorate/histories/readers/history-text'
import type { RecordedOperation } from '@quorate/histories/readers/recorded-history'
import { pluralize } from '@quorate/primitives/quantity'
import type { HistoryPart, LinearizabilityVerdict } from '@quorate/properties/linearizability'
import { judgeHistory } from '@quorate/properties/linearizability/history-verdict'
import { type Caption, type Micros, microsPerSecond } from '@quorate/protocol-api'
import { beforeViolation } from '@quorate/protocol-api/contract/verdict'
import type { RecordedVerdict, Recording, RecordingStep } from './recording.ts'
import { emptyRecording } from './recording.ts'

/** A client history, and the result of its linearizability check. */
export interface CheckedHistory {
  /** For each command that was checked, the recorded operation that it comes from. */
  readonly origins: ReadonlyMap<unknown, RecordedOperation>
  readonly parts: readonly HistoryPart<unknown, unknown>[]
  readonly outcome:
    | LinearizabilityVerdict<unknown, unknown>
    /** The check stopped before it identified the failing operation. */
    | { readonly verdict: 'violated'; readonly part: string; readonly unplaced: undefined }
}

const maxOperations = 200

/**
 * Converts one partition of a history to a recording. It contains the operations up to the one that cannot
 * be linearized or, if there is none, the first operations. Each call and each return is a step of one
 * second.
 */
export function recordHistory(checked: CheckedHistory): Recording {
  const { part, order, unplaced, status, caption } = summarize(checked)
  const all = toRecordedOperations(checked, part?.operations ?? [])
  const endTime = unplaced?.return ?? Number.POSITIVE_INFINITY
  // The next operation of the failing process may have the timestamp of the violation, but it begins afterwards.
  const isNext = ({ process, call, callLine }: RecordedOperation) =>
    process === unplaced?.process && call === endTime && callLine > unplaced.callLine
  const selected = unplaced
    ? all
        .filter((operation) => operation.call <= endTime && !isNext(operation))
        .slice(-maxOperations)
    : all.slice(0, maxOperations)
  const shown = [...new Set(unplaced ? [...selected, unplaced] : selected)]
  const processes = [...new Set(shown.map(({ process }) => process))]
  const endpoints = endpointsOf(shown).filter(({ time }) => time <= endTime)
  const microsOf = (operation: RecordedOperation | undefined, isReturn: boolean) => {
    const step = endpoints.findIndex(
      (endpoint) => endpoint.operation === operation && endpoint.isReturn === isReturn,
    )
    return step < 0 ? undefined : step * microsPerSecond
  }
  const operations = shown.map((operation) => ({
    process: processes.indexOf(operation.process),
    text: operationText(operation),
    callMicros: microsOf(operation, false) ?? 0,
    returnMicros: microsOf(operation, true),
    number: operation === unplaced ? undefined : order.indexOf(operation) + 1 || undefined,
    isUnplaced: operation === unplaced,
  }))
  const endMicros = Math.max(1, endpoints.length - 1) * microsPerSecond
  const moments = [false, true].flatMap((isReturn) => microsOf(unplaced, isReturn) ?? [])
  const { size } = checked.origins
  const scope =
    part && shown.length < size
      ? ` This shows ${shown.length} of ${pluralize(size, 'operation')}, all on ${partName(part.name)}.`
      : ''
  return {
    ...emptyRecording,
    toMicros: endMicros,
    endMicros,
    steps: endpoints.map(stepOf),
    family: { history: { processes, operations } },
    captions: [{ atMicros: 0, title: caption.title, reason: caption.reason + scope }],
    verdicts: verdictsOf(status, unplaced, moments),
  }
}

interface CheckSummary {
  readonly part: HistoryPart<unknown, unknown> | undefined
  readonly order: readonly RecordedOperation[]
  readonly unplaced?: RecordedOperation
  readonly status: RecordedVerdict['status']
  readonly caption: Caption
}

function summarize(checked: CheckedHistory): CheckSummary {
  const { outcome, parts, origins } = checked
  const [first] = parts
  const history = parts.flatMap(({ operations }) => operations)
  const { verdict: status, because } = judgeHistory(history, outcome)
  if (status === 'inconclusive' || outcome.verdict === 'inconclusive') {
    const caption = { title: 'No verdict.', reason: `The check is inconclusive: ${because}.` }
    return { part: first, order: [], status, caption }
  }
  if (outcome.verdict === 'linearizable') {
    const order = outcome.orders.find(({ name }) => name === first?.name)?.order ?? []
    const caption = {
      title: 'Linearizable.',
      reason: 'One order of the operations explains every answer.',
    }
    return { part: first, order: toRecordedOperations(checked, order), status, caption }
  }
  const part = parts.find(({ name }) => name === outcome.part)
  const title = 'Not linearizable:'
  if (!outcome.unplaced) {
    const caption = { title, reason: 'the check ended before it found the operation that fails.' }
    return { part, order: [], status: 'violated', caption }
  }
  const unplaced = origins.get(outcome.unplaced.command) as RecordedOperation
  const caption = { title, reason: `${unplacedText(unplaced, outcome)}.` }
  return {
    part,
    order: toRecordedOperations(checked, outcome.longestOrder),
    unplaced,
    status: 'violated',
    caption,
  }
}

function toRecordedOperations(
  { origins }: CheckedHistory,
  operations: readonly { readonly command: unknown }[],
): RecordedOperation[] {
  return operations.flatMap(({ command }) => origins.get(command) ?? [])
}

/** The call or the return of an operation. */
interface Endpoint {
  readonly operation: RecordedOperation
  readonly isReturn: boolean
  readonly time: number
  /** How many operations of the same process have returned at this timestamp before this operation. */
  readonly rank: number
}

/**
 * A call sorts before a return with the same timestamp, because the two operations overlap. The exception is a
 * call that follows a return of its own process, because a process runs one operation at a time.
 */
function endpointsOf(operations: readonly RecordedOperation[]): Endpoint[] {
  const endpoints: Endpoint[] = []
  const add = (operation: RecordedOperation, isReturn: boolean, time: number) => {
    const rank = endpoints.filter(
      (earlier) =>
        earlier.isReturn &&
        earlier.time === time &&
        earlier.operation.process === operation.process,
    ).length
    endpoints.push({ operation, isReturn, time, rank })
  }
  const byCall = operations.toSorted(
    (one, other) => one.call - other.call || one.callLine - other.callLine,
  )
  for (const operation of byCall) {
    add(operation, false, operation.call)
    if (operation.return !== undefined) add(operation, true, operation.return)
  }
  return endpoints.sort(
    (one, other) =>
      one.time - other.time ||
      one.rank - other.rank ||
      Number(one.isReturn) - Number(other.isReturn),
  )
}

function stepOf(
  { operation, isReturn }: Endpoint,
  event: number,
  endpoints: readonly Endpoint[],
): RecordingStep {
  const { process, callLine, returnLine = callLine } = operation
  const [verb, line] = isReturn ? ['ends', returnLine] : ['begins', callLine]
  return {
    event,
    atMicros: event * microsPerSecond,
    node: undefined,
    title: `process ${process} ${verb} ${operationText(operation)} (line ${line})`,
    causes: isReturn ? [endpoints.findIndex((endpoint) => endpoint.operation === operation)] : [],
    changes: [],
    received: undefined,
    sent: [],
  }
}

function verdictsOf(
  status: RecordedVerdict['status'],
  unplaced: RecordedOperation | undefined,
  moments: readonly Micros[],
): RecordedVerdict[] {
  const first = {
    property: 'linearizability',
    atMicros: 0,
    status,
    detail: '',
    events: [],
    moments: [],
  }
  if (!unplaced) return [first]
  return [
    { ...first, status: beforeViolation },
    {
      ...first,
      atMicros: moments.at(-1) ?? 0,
      detail: `no order explains ${operationText(unplaced)} of process ${unplaced.process}`,
      events: moments.map((micros) => micros / microsPerSecond),
      moments,
    },
  ]
}
