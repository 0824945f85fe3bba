import { type Datum, datumText, pairOf } from './datum.ts'
import { errorOutcome } from './error-codes.ts'
import { fieldNames } from './field-names.ts'
import { type Action, actionNamed } from './function-names.ts'
import { PorcupineDecoder } from './porcupine.ts'
import type { RecordedHistory, RecordedOperation } from './recorded-history.ts'
import { type IgnoredFields, isZero, StructReader } from './struct-reader.ts'

/** A history in the terms of the built-in models. */
export interface DecodedHistory {
  readonly history: RecordedHistory
  /** How numeric function codes were interpreted: `0 get`, `false write`. */
  readonly codes: readonly string[]
  /** Whether puts are conditional on a version. */
  readonly isVersioned: boolean
}

/**
 * Interprets porcupine's structs, error codes, and the fields that the file readers left unread.
 *
 * @throws HistoryError at the first field or error code that a built-in model does not understand
 */
export function decodedHistory(recorded: RecordedHistory, ignored: IgnoredFields): DecodedHistory {
  const porcupine = new PorcupineDecoder(recorded.operations, ignored)
  const operations = recorded.operations.map((operation) =>
    withFieldsRead(operation.isPorcupine ? porcupine.decoded(operation) : operation, ignored),
  )
  const codes = [...porcupine.codes].sort()
  return { history: { ...recorded, operations }, codes, isVersioned: porcupine.isVersioned }
}

function withFieldsRead(operation: RecordedOperation, ignored: IgnoredFields): RecordedOperation {
  if (operation.fields === undefined && operation.resultFields === undefined) return operation
  const { fields = [], resultFields = [], ...rest } = operation
  const { f, callLine, returnLine = callLine, outcome } = operation
  const action = actionNamed(f)
  // The caller rejects the function, and lists those that its model has.
  if (action === undefined) return operation
  const call = new StructReader(fields, `line ${callLine}: the ${f}`, ignored)
  const called = action === 'cas' ? withCasFields(rest, call) : rest
  call.finish()
  if (outcome === 'info') return called
  // A response may repeat the fields of its invocation.
  const repeated = new Map(fields.map(([name, value]) => [name, datumText(value)]))
  const answered = resultFields.filter(([name, value]) => repeated.get(name) !== datumText(value))
  const answer = new StructReader(answered, `line ${returnLine}: the ${f}`, ignored)
  const decoded = withError(called, action, answer)
  answer.finish()
  return decoded
}

/** A cas may have its two values in separate fields, such as `old` and `new`. */
function withCasFields(operation: RecordedOperation, call: StructReader): RecordedOperation {
  const { value, result, resultIn } = operation
  const hasNext = call.peek(fieldNames.next) !== undefined
  if (call.peek(fieldNames.expected) === undefined || hasNext === (value !== null)) return operation
  const items = [call.take(fieldNames.expected) ?? null, call.take(fieldNames.next) ?? value]
  const pair: Datum = { kind: 'vector', items }
  const isEcho = resultIn !== 'answer' && datumText(result) === datumText(value)
  return { ...operation, value: pair, hasValue: true, result: isEcho ? pair : result }
}

function withError(
  operation: RecordedOperation,
  action: Action,
  answer: StructReader,
): RecordedOperation {
  const field = answer.peek(fieldNames.error)
  const error = answer.takeError()
  if (field === undefined || error === undefined || error === 'none') return operation
  if (action === 'read' && error === 'noKey') {
    // The value of a read may have a key in front, which has to stay: `[key nil]`.
    if (pairOf(operation.result)?.[1] === null) return { ...operation, outcome: 'ok' }
    if (!isZero(operation.result)) {
      answer.refuse(field, 'the read also has a value')
      return operation
    }
  }
  return { ...operation, ...errorOutcome(action, error) }
}
