import { type History, HistoryError } from '@quorate/properties/history'
import {
  type KeyValueAction,
  type KeyValueOutcome,
  keyValueModelFrom,
} from '@quorate/properties/linearizability/key-value-model'
import type { SequentialModel } from '@quorate/properties/linearizability/model'
import {
  type RegisterCommand,
  type RegisterResult,
  registerModelFrom,
} from '@quorate/properties/linearizability/register-model'
import { checkAnswer } from './checked-answer.ts'
import { type Datum, datumText, pairOf, plainDatum } from './datum.ts'
import { decodedHistory } from './decoded-history.ts'
import { plainName } from './field-names.ts'
import { type KeyedOperation, keyedOperations } from './keyed-operations.ts'
import { actionOf, type ObjectKind } from './object-functions.ts'
import { zeroValue } from './porcupine.ts'
import type { Field } from './recorded-event.ts'
import type { RecordedHistory, RecordedOperation } from './recorded-history.ts'
import type { IgnoredFields } from './struct-reader.ts'
import { timed } from './timed-operation.ts'
import { versionedHistory } from './versioned-history.ts'

/** A recorded history, interpreted for a model. */
export interface ModelledHistory<Command, Result> {
  readonly history: History<Command, Result>
  readonly model: SequentialModel<Command, Result>
  /** The recorded operation behind each command. */
  readonly recorded: ReadonlyMap<Command, RecordedOperation>
  /** The initial value, for display; undefined if the model defines it. */
  readonly initial: string | undefined
  /** The number of failed CAS operations that are assumed to have seen a value other than the expected one. */
  readonly failedSwaps?: number
  /**
   * The number of reads that returned `nil`. By default, such a read counts as a read of an absent value. With the
   * option `nilReadUnknown`, such reads are dropped.
   */
  readonly nilReads?: number
  /** How numeric function codes were interpreted. For example, `0 get` means that code 0 was read as a get. */
  readonly codes?: readonly string[]
  /** Whether puts are conditional on a version, as in the labs of MIT's course 6.5840. */
  readonly isVersioned?: boolean
  /**
   * The recorded history after decoding. Decoding interprets the error codes of the operations, and the Go structs in a
   * history that was written for the Porcupine checker.
   */
  readonly decoded?: RecordedHistory
}

export interface ObjectOptions {
  /** The initial value of the register, or of every key. Default: `nil`. */
  readonly initial?: Datum
  /**
   * Whether a CAS that failed without an error saw a value other than the expected one. If false, such a CAS
   * is ignored. Default: true, unless reads or writes also fail without an error.
   */
  readonly failedSwapCompared?: boolean
  /**
   * Whether a read of `nil` means that the result is unknown, as in Knossos. By default it means that the
   * value was absent.
   */
  readonly nilReadUnknown?: boolean
  /** Fields that do not affect the verdict, and so are accepted even if they are not understood. */
  readonly ignoredFields?: readonly string[]
}

/**
 * Interprets a recorded history as the history of a register, of keyed registers, or of a key-value store. Failed
 * operations had no effect, so they are dropped. The exception is a CAS that failed without an error: it is kept,
 * because it saw a different value.
 * @throws HistoryError if the history uses a function, field or error code that this kind of object does not have. The
 * error describes the first such use.
 */
export function objectHistory(
  kind: ObjectKind,
  recorded: RecordedHistory,
  given: ObjectOptions = {},
): ModelledHistory<unknown, unknown> {
  const ignored = new Set(given.ignoredFields?.map(plainName))
  const { history, codes, isVersioned } = decodedHistory(recorded, ignored)
  const zero = zeroValue(recorded, history)
  const options = zero === undefined ? given : { initial: zero, ...given }
  const operations = keyedOperations(history, (operation) => actionOf(kind, operation))
  const { failedSwapCompared = reportsErrors(kind, history), nilReadUnknown = false } = options
  const informative = operations.flatMap((operation) =>
    known(kind, operation, { failedSwapCompared, isVersioned, ignored }),
  )
  // A read with an unknown result constrains nothing and changes nothing.
  const all = nilReadUnknown ? informative.filter((operation) => !foundNil(operation)) : informative
  const unversioned = kind === 'register' ? registers : store
  const modelled = isVersioned
    ? versionedHistory(all, options.initial ?? null)
    : unversioned(all, options)
  const model = withKeysOf(operations, modelled.model as SequentialModel<unknown, unknown>)
  const failedSwaps = all.filter(
    ({ action, recorded }) => action === 'cas' && recorded.outcome === 'fail',
  ).length
  const nilReads = informative.filter(foundNil).length
  return {
    ...(modelled as ModelledHistory<unknown, unknown>),
    model,
    failedSwaps,
    nilReads,
    codes,
    isVersioned,
    decoded: history,
  }
}

function foundNil({ action, recorded, result }: Known): boolean {
  return action === 'read' && recorded.outcome === 'ok' && result === null
}

/**
 * Whether a file says why operations failed. It does not if a read or a write failed without an error, and
 * then nothing follows from a CAS that failed without one.
 */
function reportsErrors(kind: ObjectKind, { operations }: RecordedHistory): boolean {
  return !operations.some(
    (operation) =>
      operation.outcome === 'fail' && !operation.hasError && actionOf(kind, operation) !== 'cas',
  )
}

/** Names partitions by their original keys: `key 7` instead of `key "7"` if keys are not strings. */
function withKeysOf(
  operations: readonly KeyedOperation[],
  model: SequentialModel<unknown, unknown>,
): SequentialModel<unknown, unknown> {
  if (operations.every(({ recorded }) => typeof recorded.key === 'string')) return model
  const names = new Map(operations.map(({ key }) => [`key ${JSON.stringify(key)}`, `key ${key}`]))
  return {
    ...model,
    partition: (history) =>
      model.partition(history).map(({ name, operations: own }) => ({
        name: names.get(name) ?? name,
        operations: own,
      })),
  }
}

/** A command for a custom model, as it appears in the file. */
export interface OwnCommand {
  readonly f: string
  readonly key?: unknown
  readonly value: unknown
  /** The other fields of the invocation and the response, without metadata; absent if there are none. */
  readonly fields?: { readonly [name: string]: unknown }
  readonly resultFields?: { readonly [name: string]: unknown }
}

/** Interprets a recorded history for a custom model. Failed operations had no effect and are dropped. */
export function ownHistory(
  model: SequentialModel<OwnCommand, unknown>,
  { operations }: RecordedHistory,
): ModelledHistory<OwnCommand, unknown> {
  const took = operations.filter(({ outcome }) => outcome !== 'fail')
  const entries = took.map((operation): [OwnCommand, RecordedOperation] => {
    const key = operation.key === undefined ? {} : { key: plainDatum(operation.key) }
    const { f, value, fields, resultFields } = operation
    const others = {
      ...(fields === undefined ? {} : { fields: plainFields(fields) }),
      ...(resultFields === undefined ? {} : { resultFields: plainFields(resultFields) }),
    }
    return [{ f, ...key, value: plainDatum(value), ...others }, operation]
  })
  return {
    history: entries.map(([command, operation]) =>
      timed(operation, command, plainDatum(operation.result)),
    ),
    model,
    recorded: new Map(entries),
    initial: undefined,
  }
}

function plainFields(fields: readonly Field[]): { readonly [name: string]: unknown } {
  return Object.fromEntries(fields.map(([name, value]) => [name, plainDatum(value)]))
}

/** An operation on a cell that may have taken effect. */
type Known = KeyedOperation &
  (
    | { readonly action: 'read' | 'write' | 'append' | 'delete' }
    | {
        readonly action: 'cas'
        readonly expected: Datum
        readonly next: Datum
        readonly swapped: boolean
      }
  )

function known(
  kind: ObjectKind,
  operation: KeyedOperation,
  options: {
    readonly failedSwapCompared: boolean
    readonly isVersioned: boolean
    readonly ignored: IgnoredFields
  },
): Known[] {
  const { recorded, value, result } = operation
  const action = actionOf(kind, recorded)
  if (kind === 'kv' && operation.key === undefined) {
    throw new HistoryError(
      `line ${recorded.callLine}: the ${recorded.f} has no key; a key-value store has one in every operation (one register has none: model register)`,
    )
  }
  if (action !== 'cas') {
    checkAnswer(operation, action, options.ignored)
    // A rejection reveals something about the state if a delete found no key, or a put found another version.
    const hasObserved =
      (action === 'delete' && recorded.rejection === 'noKey') ||
      (action === 'write' && options.isVersioned && recorded.rejection !== undefined)
    return recorded.outcome === 'fail' && !hasObserved ? [] : [{ ...operation, action }]
  }
  const pair = pairOf(value)
  if (pair === undefined) {
    throw new HistoryError(
      `line ${recorded.callLine}: ${datumText(value)} is not a cas argument; expected [old new], such as [1 2]`,
    )
  }
  checkAnswer(operation, action, options.ignored)
  const compared = options.failedSwapCompared && !recorded.hasError && pairOf(result) !== undefined
  // Without a response, it is unknown when the CAS compared.
  const didNothing = !compared || recorded.return === undefined
  if (recorded.outcome === 'fail' && didNothing) return []
  const swapped = recorded.outcome !== 'fail' && result !== false
  return [{ ...operation, action, expected: pair[0], next: pair[1], swapped }]
}

function registers(
  operations: readonly Known[],
  { initial = null }: ObjectOptions,
): ModelledHistory<RegisterCommand, RegisterResult> {
  const entries = operations.map((operation): [RegisterCommand, RecordedOperation] => {
    const key = operation.key === undefined ? {} : { key: operation.key }
    return [{ ...key, ...registerCommand(operation) }, operation.recorded]
  })
  return {
    history: entries.map(([command, recorded], index) =>
      timed(recorded, command, registerResult(operations[index] as Known)),
    ),
    model: registerModelFrom(storedText(initial), (value) => value ?? 'nil'),
    recorded: new Map(entries),
    initial: datumText(initial),
  }
}

/** A value as a cell stores it; `nil` is absent. */
function storedText(value: Datum): string | undefined {
  return value === null ? undefined : datumText(value)
}

function registerCommand(operation: Known): RegisterCommand {
  switch (operation.action) {
    case 'read':
      return { kind: 'read' }
    case 'write':
      return { kind: 'write', value: storedText(operation.value) }
    case 'cas': {
      const [expected, value] = [storedText(operation.expected), storedText(operation.next)]
      return { kind: 'compareAndSwap', expected, value }
    }
    default:
      throw new Error(`a register has no ${operation.action}`)
  }
}

function registerResult(operation: Known): RegisterResult {
  switch (operation.action) {
    case 'read':
      return { kind: 'read', value: storedText(operation.result) }
    case 'cas':
      return { kind: 'compareAndSwap', swapped: operation.swapped }
    default:
      return { kind: 'write' }
  }
}

/**
 * A key-value store. If all its values are strings they are stored as such, and can be appended to. Otherwise
 * they are stored as EDN.
 */
function store(
  operations: readonly Known[],
  options: ObjectOptions,
): ModelledHistory<KeyValueAction, KeyValueOutcome> {
  const initial = options.initial === undefined ? guessedInitial(operations) : options.initial
  const values = [...operations.flatMap(valuesOf), initial].filter((value) => value !== null)
  const areTexts = values.every((value) => typeof value === 'string')
  const append = operations.find(({ action }) => action === 'append')
  if (append !== undefined && !areTexts) {
    const other = values.find((value) => typeof value !== 'string') as Datum
    throw new HistoryError(
      `line ${append.recorded.callLine} appends, which needs strings, but the history also has the value ${datumText(other)}`,
    )
  }
  const textOf = (value: Datum) => {
    if (value === null) return undefined
    return areTexts && typeof value === 'string' ? value : datumText(value)
  }
  const shown = (value: string | undefined) => {
    if (value === undefined) return 'nothing'
    return areTexts ? JSON.stringify(value) : value
  }
  const entries = operations.map((operation): [KeyValueAction, RecordedOperation] => [
    storeCommand(operation, textOf, initial),
    operation.recorded,
  ])
  return {
    history: entries.map(([command, recorded], index) =>
      timed(recorded, command, storeResult(command, operations[index] as Known, textOf, initial)),
    ),
    model: keyValueModelFrom(textOf(initial), shown),
    recorded: new Map(entries),
    initial: datumText(initial),
  }
}

/** A get of an unwritten key returns `nil`, or "" in stores that have no notion of absence. */
function guessedInitial(operations: readonly Known[]): Datum {
  const found = operations.filter(
    ({ action, recorded }) => action === 'read' && recorded.return !== undefined,
  )
  const isNil = (value: Datum) => value === null
  const knowsNil =
    found.some(({ result }) => isNil(result)) ||
    operations.some((operation) => operation.action === 'cas' && isNil(operation.expected))
  return !knowsNil && found.some(({ result }) => result === '') ? '' : null
}

function valuesOf(operation: Known): Datum[] {
  switch (operation.action) {
    case 'read':
      return operation.recorded.return === undefined ? [] : [operation.result]
    case 'cas':
      return [operation.expected, operation.next]
    case 'delete':
      return []
    default:
      return [operation.value]
  }
}

function storeCommand(
  operation: Known,
  textOf: (value: Datum) => string | undefined,
  initial: Datum,
): KeyValueAction {
  const key = operation.key as string
  const needed = (value: Datum): string => {
    const text = textOf(value)
    if (text !== undefined) return text
    const { callLine, f } = operation.recorded
    throw new HistoryError(`line ${callLine}: ${f} has no value; nil means absent`)
  }
  switch (operation.action) {
    case 'read':
      return { kind: 'get', key }
    case 'write':
      return { kind: 'put', key, value: needed(operation.value) }
    case 'append':
      return { kind: 'append', key, value: needed(operation.value) }
    case 'delete':
      // A delete that found no key has only read it.
      if (operation.recorded.rejection === 'noKey') return { kind: 'get', key }
      // In a store without absence, a deleted key reads as if it was never written.
      return initial === null
        ? { kind: 'delete', key }
        : { kind: 'put', key, value: needed(initial) }
    case 'cas':
      return {
        kind: 'compareAndSwap',
        key,
        expected: textOf(operation.expected),
        value: needed(operation.next),
      }
  }
}

function storeResult(
  { kind }: KeyValueAction,
  operation: Known,
  textOf: (value: Datum) => string | undefined,
  initial: Datum,
): KeyValueOutcome {
  switch (kind) {
    case 'get':
      return { kind, value: textOf(operation.action === 'delete' ? initial : operation.result) }
    case 'delete':
      return { kind, existed: undefined }
    case 'compareAndSwap':
      return { kind, swapped: operation.action === 'cas' && operation.swapped }
    case 'put':
    case 'append':
      return { kind }
    case 'range':
      throw new Error('no history has ranges')
  }
}
