import { HistoryError } from '@quorate/properties/history'
import { type Datum, datumText, pairOf } from './datum.ts'
import type { Action } from './object-functions.ts'
import type { RecordedHistory, RecordedOperation } from './recorded-history.ts'

/** An operation whose key has been extracted from its values, including those in `recorded`. */
export interface KeyedOperation {
  readonly recorded: RecordedOperation
  readonly key: string | undefined
  readonly value: Datum
  readonly result: Datum
}

/**
 * Extracts the keys of operations. A key is in a separate field or, as in Jepsen's `independent` tests, in
 * front of the value: `[key value]`. The latter is assumed if every operation is called with a pair: a read
 * with `[key nil]`, a CAS with `[key [old new]]` or `[key old new]`.
 * @throws HistoryError if only some operations have a key
 */
export function keyedOperations(
  history: RecordedHistory,
  actionOf: (operation: RecordedOperation) => Action,
): readonly KeyedOperation[] {
  const keyed = history.operations.find(({ key }) => key !== undefined)
  const operations = history.operations.map((operation) =>
    keyed === undefined && actionOf(operation) === 'cas' ? withNestedCas(operation) : operation,
  )
  const flat = operations.find((operation, index) => operation !== history.operations[index])
  const isPair = (operation: RecordedOperation) => isInPair(operation, actionOf(operation))
  const single = operations.find((operation) => !isPair(operation))
  const inPairs = keyed === undefined && single === undefined && operations.length > 0
  const asking = operations.find((operation) => actionOf(operation) === 'read' && asks(operation))
  if (keyed === undefined && single !== undefined && asking !== undefined) {
    throw new HistoryError(
      `line ${single.callLine}: the ${single.f} has ${datumText(single.value)}; expected a key in front, [key value] or [key [old new]], as the ${asking.f} of line ${asking.callLine} has: ${datumText(asking.value)}`,
    )
  }
  if (flat !== undefined && single !== undefined) {
    throw new HistoryError(
      `line ${single.callLine}: the ${single.f} has ${datumText(single.value)}; expected a key in front, as the ${flat.f} of line ${flat.callLine} has, if its three values are [key old new]`,
    )
  }
  if (keyed === undefined && !inPairs) {
    return operations.map((recorded) => {
      const { value, result } = recorded
      return { recorded, key: undefined, value, result }
    })
  }
  const split = operations.map((recorded) => (inPairs ? outOfPairs(recorded) : withKey(recorded)))
  const areTexts = split.every(({ key }) => typeof key === 'string')
  return split.map(({ key, ...rest }) => ({
    ...rest,
    key: areTexts && typeof key === 'string' ? key : datumText(key),
  }))
}

/** Rewrites `[key old new]` as `[key [old new]]`. Any other operation is returned as it is. */
function withNestedCas(operation: RecordedOperation): RecordedOperation {
  const value = nested(operation.value)
  if (value === undefined) return operation
  const { result } = operation
  const [key] = pairOf(value) as readonly [Datum, Datum]
  const isBare = result === null || typeof result === 'boolean'
  const answer: Datum = isBare
    ? { kind: 'vector', items: [key, result] }
    : (nested(result) ?? result)
  return { ...operation, value, result: answer }
}

function nested(datum: Datum): Datum | undefined {
  if (typeof datum !== 'object' || datum === null) return undefined
  if ((datum.kind !== 'vector' && datum.kind !== 'list') || datum.items.length !== 3)
    return undefined
  const [key = null, ...items] = datum.items
  return { kind: 'vector', items: [key, { kind: 'vector', items }] }
}

function isInPair({ value }: RecordedOperation, action: Action): boolean {
  const pair = pairOf(value)
  return pair !== undefined && (action !== 'cas' || pairOf(pair[1]) !== undefined)
}

/** Whether a read is called with a key and no value, `[7 nil]`. */
function asks({ value }: RecordedOperation): boolean {
  const pair = pairOf(value)
  return pair !== undefined && pair[1] === null
}

function withKey(recorded: RecordedOperation): Omit<KeyedOperation, 'key'> & { key: Datum } {
  const { key, value, result, callLine, f } = recorded
  if (key === undefined) {
    throw new HistoryError(`line ${callLine}: the ${f} has no key, but others have one`)
  }
  return { recorded, key, value, result }
}

function outOfPairs(recorded: RecordedOperation): Omit<KeyedOperation, 'key'> & { key: Datum } {
  const [key, value] = pairOf(recorded.value) as readonly [Datum, Datum]
  const answer = pairOf(recorded.result)
  const isSame = answer !== undefined && datumText(answer[0]) === datumText(key)
  if (recorded.outcome === 'ok' && !isSame) {
    throw new HistoryError(
      `line ${recorded.returnLine}: ${recorded.f} answers ${datumText(recorded.result)}; expected the key and a value, such as [${datumText(key)} ${datumText(value)}]`,
    )
  }
  const result = isSame ? answer[1] : null
  return { recorded: { ...recorded, key, value, result }, key, value, result }
}
