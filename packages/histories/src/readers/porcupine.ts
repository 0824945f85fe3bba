import { HistoryError } from '@quorate/properties/history'
import { type Datum, datumText, nameOf } from './datum.ts'
import { fieldNames, isMetadata, mayBeKey, plainName } from './field-names.ts'
import { type Action, actionNamed } from './function-names.ts'
import { porcupineAnswer } from './porcupine-output.ts'
import type { Field } from './recorded-event.ts'
import type { RecordedHistory, RecordedOperation } from './recorded-history.ts'
import { customModelAdvice, type IgnoredFields, isZero, StructReader } from './struct-reader.ts'

const example = '{"Op":"put","Key":"a","Value":"1"}'

/**
 * Translates the operations of the Go library porcupine into those of a register or a store. The
 * struct `Input` says what was called. `Output` is a struct too, or the value that was read.
 */
export class PorcupineDecoder {
  /** How numeric function codes were interpreted: `0 get`, `false write`. */
  readonly codes = new Set<string>()
  /** Whether puts are conditional on a version, as in the labs of MIT's course 6.5840. */
  readonly isVersioned: boolean
  /** The actions for which some `Output` has `ok: true`. */
  private readonly reportingOk = new Set<Action | undefined>()
  private readonly ignored: IgnoredFields

  constructor(operations: readonly RecordedOperation[], ignored: IgnoredFields) {
    this.ignored = ignored
    const own = operations.filter(({ isPorcupine }) => isPorcupine)
    this.isVersioned =
      !ignored.has('version') &&
      own.some(({ value }) => has(value, fieldNames.version) && has(value, fieldNames.key)) &&
      own.some(({ result }) => has(result, fieldNames.error))
    for (const operation of own) {
      if (fieldOf(operation.result, fieldNames.ok) === true) {
        this.reportingOk.add(actionNamed(porcupineCall(operation).f))
      }
    }
  }

  /** @throws HistoryError if the structs do not say what was done, or say more than is understood */
  decoded(operation: RecordedOperation): RecordedOperation {
    const { isPorcupine: _, ...rest } = operation
    const { f, key, code } = porcupineCall(operation)
    const action = actionNamed(f)
    // The caller rejects the function, and lists those that its model has.
    if (action === undefined) return { ...rest, f, key }
    if (code !== undefined) this.codes.add(`${code} ${f}`)
    const call = { ...rest, f, key, ...this.argumentsOf(operation, action, code === undefined) }
    if (code !== undefined && action === 'append' && isZero(call.value)) {
      throw new HistoryError(
        `line ${call.callLine}: the function ${code} is append in porcupine's examples, but here it has nothing to append; name the function, such as "Op":"delete", or ${customModelAdvice}`,
      )
    }
    if (operation.outcome !== 'ok') return { ...call, result: null, resultIn: undefined }
    // Porcupine's model of etcd sets `ok` only for a cas, and leaves it false elsewhere.
    const isEtcdForm =
      has(operation.value, ['arg1']) ||
      (has(operation.result, fieldNames.found) && has(operation.result, fieldNames.unknown))
    const answer = porcupineAnswer(call, action, fieldsOf(operation.result), {
      ignored: this.ignored,
      isVersioned: this.isVersioned,
      isOkUnused: isEtcdForm && !this.reportingOk.has(action),
    })
    return { ...call, ...answer }
  }

  private argumentsOf(
    { value: struct, callLine }: RecordedOperation,
    action: Action,
    isNamed: boolean,
  ): Pick<RecordedOperation, 'value' | 'hasValue' | 'version'> {
    const location = `line ${callLine}: the "Input"`
    const input = new StructReader(fieldsOf(struct) ?? [], location, this.ignored)
    input.take(fieldNames.function)
    const hasKey = input.take(fieldNames.key) !== undefined
    const value = valueIn(input, action, location)
    const version = this.isVersioned ? versionIn(input, action, location) : {}
    // The arguments of a read are placeholders, unless its number was misunderstood.
    const arePlaceholders = action === 'read' && isNamed
    input.skip([...fieldNames.expected, ...fieldNames.next], arePlaceholders ? () => true : isZero)
    input.finish((name) => isMetadata(name) && (hasKey || !mayBeKey(name)))
    return { value: value ?? null, hasValue: value !== undefined, ...version }
  }
}

function valueIn(input: StructReader, action: Action, location: string): Datum | undefined {
  if (action === 'read' || action === 'delete') return null
  if (action !== 'cas') return input.take(fieldNames.value)
  const [expected, next] = [input.take(fieldNames.expected), input.take(fieldNames.next)]
  if (expected !== undefined && next !== undefined) {
    return { kind: 'vector', items: [expected, next] }
  }
  throw new HistoryError(
    `${location} of a cas needs the expected and the new value, such as {"Op":"cas","Old":1,"New":2}; for other fields, ${customModelAdvice}`,
  )
}

function versionIn(input: StructReader, action: Action, location: string): { version?: number } {
  if (action === 'read') {
    input.skip(fieldNames.version)
    return {}
  }
  if (action !== 'write') {
    throw new HistoryError(
      `${location} calls ${action}, but a store with the field "Version" has only get and put; ${customModelAdvice}`,
    )
  }
  const version = input.take(fieldNames.version)
  if (typeof version === 'number' && Number.isSafeInteger(version) && version >= 0) {
    return { version }
  }
  throw new HistoryError(
    `${location} of a put has ${version === undefined ? 'no "Version"' : `the "Version" ${datumText(version)}`}; expected a whole number from 0`,
  )
}

/**
 * The function and the key in an operation's `Input`. Numbers stand for functions as in porcupine's
 * examples: 0 is get, 1 put, and 2 append or, with two values, cas; `false` is write and `true` read.
 *
 * @throws HistoryError if the `Input` names no function
 */
export function porcupineCall({ value: input, callLine }: RecordedOperation): {
  readonly f: string
  readonly key: Datum | undefined
  readonly code?: string
} {
  if (fieldsOf(input)?.length === 0) {
    throw new HistoryError(
      `line ${callLine}: the "Input" is empty; Go writes only those fields of a struct that begin with a capital letter`,
    )
  }
  const code = fieldOf(input, fieldNames.function)
  const key = fieldOf(input, fieldNames.key)
  if (typeof code === 'string' && code !== '') return { f: code, key }
  const [read, write] = key === undefined ? ['read', 'write'] : ['get', 'put']
  if (code === 0 || code === true) return { f: read, key, code: String(code) }
  if (code === 1 || code === false) return { f: write, key, code: String(code) }
  if (code === 2) return { f: has(input, fieldNames.expected) ? 'cas' : 'append', key, code: '2' }
  throw new HistoryError(
    `line ${callLine}: the "Input" ${datumText(input)} does not say what was done; expected something such as ${example}; for another object, ${customModelAdvice}`,
  )
}

/**
 * The initial value of a register or key in Go, which has zero values instead of `nil`: 0, false or "".
 * Undefined if the operations are not porcupine's, or if reads report absence themselves.
 */
export function zeroValue(
  recorded: RecordedHistory,
  { operations }: RecordedHistory,
): Datum | undefined {
  if (!recorded.operations.some(({ isPorcupine }) => isPorcupine)) return undefined
  const found = operations.filter(({ f, outcome }) => actionNamed(f) === 'read' && outcome === 'ok')
  const reportsPresence = ({ result }: RecordedOperation) => has(result, fieldNames.found)
  if (recorded.operations.some(reportsPresence) || found.some(({ result }) => result === null)) {
    return undefined
  }
  const zeros: Readonly<Record<string, Datum>> = { string: '', number: 0, boolean: false }
  return zeros[typeof found[0]?.result]
}

/** Undefined if the value is not a struct. */
function fieldsOf(datum: Datum): readonly Field[] | undefined {
  if (typeof datum !== 'object' || datum === null || datum.kind !== 'map') return undefined
  return datum.entries.map(([name, value]) => [nameOf(name), value])
}

function fieldOf(struct: Datum, names: readonly string[]): Datum | undefined {
  const fields = new Map(fieldsOf(struct)?.map(([name, value]) => [plainName(name), value]))
  return names.map((name) => fields.get(name)).find((value) => value !== undefined)
}

function has(struct: Datum, names: readonly string[]): boolean {
  return fieldOf(struct, names) !== undefined
}
