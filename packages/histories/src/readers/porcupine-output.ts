import { HistoryError } from '@quorate/properties/history'
import { type Datum, datumText } from './datum.ts'
import { type Answer, errorMeaning, errorOutcome } from './error-codes.ts'
import { fieldNames, isMetadata } from './field-names.ts'
import type { Action } from './function-names.ts'
import type { Field } from './recorded-event.ts'
import type { RecordedOperation } from './recorded-history.ts'
import {
  customModelAdvice,
  type IgnoredFields,
  isZero,
  refuseField,
  StructReader,
} from './struct-reader.ts'

/** The facts about the rest of the history that are needed to interpret an `Output`. */
export interface OutputContext {
  readonly ignored: IgnoredFields
  readonly isVersioned: boolean
  /** Whether `ok: false` is only Go's zero value for this action, unless the action is a cas. */
  readonly isOkUnused: boolean
}

const done: Answer = { result: null, resultIn: undefined }

/**
 * The outcome and the result that the `Output` of a porcupine operation reports.
 *
 * @param call the operation with its `Input` decoded; its `result` is still the `Output`
 * @param fields undefined if the `Output` is not a struct
 * @throws HistoryError at a field or an error code that is not understood
 */
export function porcupineAnswer(
  call: RecordedOperation,
  action: Action,
  fields: readonly Field[] | undefined,
  context: OutputContext,
): Answer {
  if (fields === undefined) return plainAnswer(call, action, context)
  const location = `line ${call.returnLine}: the "Output" of the ${call.f}`
  const output = new StructReader(fields, location, context.ignored)
  const answer = structAnswer(output, call, action, context)
  // One struct serves all functions, so some of its fields are unused.
  output.skip([...fieldNames.found, ...fieldNames.swapped, ...fieldNames.failed])
  output.skip(fieldNames.value, (value) => isZero(value) || isEcho(value, call))
  output.skip(
    fieldNames.key,
    (key) => isZero(key) || datumText(key) === datumText(call.key ?? null),
  )
  if (context.isVersioned) output.skip(fieldNames.version)
  output.finish(isMetadata)
  if (answer !== undefined) return answer
  const hint =
    fields.length === 0 ? ' (Go writes only fields that begin with a capital letter)' : ''
  throw silentOutput(call, action, hint)
}

function plainAnswer(call: RecordedOperation, action: Action, { ignored }: OutputContext): Answer {
  const { result, returnLine, f } = call
  if (action === 'read') return { resultIn: 'answer' }
  if (action === 'cas' && typeof result === 'boolean') return { resultIn: 'answer' }
  const error = result === false ? undefined : errorMeaning(result)
  if (error !== undefined && error !== 'none') return errorOutcome(action, error)
  if (action === 'cas') throw silentOutput(call, action, '')
  if (error === 'none' || result === true || result === 0 || isEcho(result, call)) return done
  refuseField(`line ${returnLine}: the ${f}`, ['Output', result], ignored)
  return done
}

/** Undefined if the struct lacks the result that the action needs. */
function structAnswer(
  output: StructReader,
  call: RecordedOperation,
  action: Action,
  context: OutputContext,
): Answer | undefined {
  const code = output.takeError()
  const error = output.takeFlag(fieldNames.unknown) ? 'indefinite' : (code ?? 'none')
  if (error !== 'none') {
    // The code says more than these flags do, and an operation of unknown outcome has no result.
    const { ok, failed, value, found, swapped, version } = fieldNames
    const results = error === 'indefinite' ? [...value, ...found, ...swapped, ...version] : []
    output.skip([...ok, ...failed, ...results], () => true)
    return errorOutcome(action, error)
  }
  if (action === 'cas') return casAnswer(output, code === 'none')
  const ok = output.peek(fieldNames.ok)
  if (output.takeFlag(fieldNames.ok) === false && !context.isOkUnused) {
    output.refuse(ok as Field, 'it may mean a failure, an unknown outcome or nothing at all')
  }
  if (action === 'read') return readAnswer(output, context)
  const { version } = call
  if (version !== undefined) output.skip(fieldNames.version, (next) => next === version + 1)
  return done
}

function casAnswer(output: StructReader, reportsNoError: boolean): Answer | undefined {
  const swapped = output.takeFlag(fieldNames.swapped) ?? output.takeFlag(fieldNames.ok)
  // Next to `swapped`, the field `ok` says whether the call itself worked.
  output.skip(fieldNames.ok, (ok) => ok === true)
  if (swapped === undefined && !reportsNoError) return undefined
  return { result: swapped ?? null, resultIn: 'answer' }
}

function readAnswer(output: StructReader, { isVersioned }: OutputContext): Answer | undefined {
  if (output.takeFlag(fieldNames.found) === false) return { result: null, resultIn: 'answer' }
  const result = output.take(fieldNames.value)
  if (result === undefined) return undefined
  const version = isVersioned ? output.peek(fieldNames.version)?.[1] : undefined
  if (typeof version !== 'number') return { result, resultIn: 'answer' }
  output.take(fieldNames.version)
  return { result, resultIn: 'answer', version }
}

function isEcho(value: Datum, call: RecordedOperation): boolean {
  return datumText(value) === datumText(call.value)
}

function silentOutput(
  { result, returnLine }: RecordedOperation,
  action: Action,
  hint: string,
): HistoryError {
  const missing =
    action === 'read'
      ? 'what was read; expected a value, or {"Value":"1"}'
      : 'whether the cas succeeded; expected true, false, or {"Ok":true}'
  return new HistoryError(
    `line ${returnLine}: the "Output" ${datumText(result)}${hint} does not say ${missing}; for other fields, ${customModelAdvice}`,
  )
}
