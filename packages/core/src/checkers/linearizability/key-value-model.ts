import type { KeyValueCommand, KeyValueResult } from '../../machines/key-value-command.ts'
import { type History, HistoryError, type Operation } from '../history.ts'
import { Cell, type ValueText } from './cell.ts'
import { partitionByKey } from './key-value-partition.ts'
import { type KeyOperations, ManyKeys } from './many-keys.ts'
import type { SequentialModel, Specification } from './model.ts'

/** A command of the key-value store, or an append, which recorded histories of other stores have. */
export type KeyValueAction =
  | KeyValueCommand
  /** Appends `value` to the current one. An absent value counts as the empty string. */
  | { readonly kind: 'append'; readonly key: string; readonly value: string }

/** The result of a `KeyValueAction`. */
export type KeyValueOutcome =
  | KeyValueResult
  | { readonly kind: 'append' }
  /** A delete in a store that does not report whether the key existed. */
  | { readonly kind: 'delete'; readonly existed: undefined }

export type KeyValueModel = SequentialModel<KeyValueAction, KeyValueOutcome>

type KeyValueOperation = Operation<KeyValueAction, KeyValueOutcome>

/** The model of a key-value store that is initially empty. */
export const keyValueModel: KeyValueModel = keyValueModelFrom(undefined)

/**
 * A key-value store in which every key starts with `initialValue`, or absent if that is undefined. Histories
 * are partitioned by key, except that a range joins all keys with its prefix.
 */
export function keyValueModelFrom(
  initialValue: string | undefined,
  valueText?: ValueText,
): KeyValueModel {
  return {
    partition: partitionByKey,
    specify: (operations) =>
      specify(operations, (count) => new Cell(count, initialValue, valueText)),
  }
}

function specify(
  operations: History<KeyValueAction, KeyValueOutcome>,
  cellOf: (count: number) => Cell,
): Specification {
  if (isOfOneKey(operations)) {
    // The state is then the key's value.
    const cell = cellOf(operations.length)
    operations.forEach((operation, number) => {
      checkKinds(operation)
      prepare(cell, number, operation)
    })
    return cell
  }
  const indexes = new Map<string, number[]>()
  for (let index = 0; index < operations.length; index++) {
    const operation = operations[index] as KeyValueOperation
    checkKinds(operation)
    const { command, result } = operation
    if (command.kind !== 'range') {
      indexesOf(indexes, command.key).push(index)
    } else if (result?.kind === 'range') {
      for (const { key } of result.entries) indexesOf(indexes, key)
    }
  }
  const perKey = [...indexes]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, own]) => keyOperations(key, own, operations, cellOf))
  return new ManyKeys(operations, perKey)
}

function isOfOneKey(operations: History<KeyValueAction, KeyValueOutcome>): boolean {
  const first = operations[0]?.command
  if (first === undefined || first.kind === 'range') return false
  return operations.every(({ command }) => command.kind !== 'range' && command.key === first.key)
}

/** The list of `key`, which starts empty. */
function indexesOf(indexes: Map<string, number[]>, key: string): number[] {
  let own = indexes.get(key)
  if (own === undefined) {
    own = []
    indexes.set(key, own)
  }
  return own
}

function keyOperations(
  key: string,
  indexes: readonly number[],
  operations: History<KeyValueAction, KeyValueOutcome>,
  cellOf: (count: number) => Cell,
): KeyOperations {
  const cell = cellOf(indexes.length)
  for (let number = 0; number < indexes.length; number++) {
    prepare(cell, number, operations[indexes[number] as number] as KeyValueOperation)
  }
  return { key, cell, indexes }
}

/** Records in `cell` what an operation did to its key. */
function prepare(cell: Cell, number: number, { command, result }: KeyValueOperation): void {
  // Rejected as malformed, so it had no effect.
  if (result?.kind === 'error') return
  switch (command.kind) {
    case 'get':
      if (result?.kind === 'get') cell.read(number, result.value)
      break
    case 'put':
      cell.write(number, command.value)
      break
    case 'delete':
      cell.remove(number, result?.kind === 'delete' ? result.existed : undefined)
      break
    case 'compareAndSwap': {
      const swapped = result?.kind === 'compareAndSwap' ? result.swapped : undefined
      cell.compareAndSwap(number, command.expected, command.value, swapped)
      break
    }
    case 'append':
      cell.append(number, command.value)
      break
    case 'range':
      throw new Error('a range is about no single key')
  }
}

function checkKinds({ command, result }: KeyValueOperation): void {
  if (result === undefined || result.kind === command.kind || result.kind === 'error') return
  throw new HistoryError(`a ${command.kind} cannot have the result of a ${result.kind}`)
}
