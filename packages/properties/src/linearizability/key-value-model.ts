import { type History, HistoryError, type Operation } from '../history.ts'
import { Cell, type ValueText } from './cell.ts'
import {
  type KeyOperations,
  type KeyValueAction,
  type KeyValueOutcome,
  ManyKeys,
} from './many-keys.ts'
import type { HistoryPart, SequentialModel, Specification } from './model.ts'

export type { KeyValueAction, KeyValueOutcome }

type KeyValueOperation = Operation<KeyValueAction, KeyValueOutcome>
type KeyValueHistory = History<KeyValueAction, KeyValueOutcome>

/** The model of a key-value store that is initially empty. */
export const keyValueModel: SequentialModel<KeyValueAction, KeyValueOutcome> =
  keyValueModelFrom(undefined)

/**
 * A key-value store in which every key starts with `initialValue`, or absent if that is undefined. Histories
 * are partitioned by key, except that a range joins all keys with its prefix.
 */
export function keyValueModelFrom(
  initialValue: string | undefined,
  valueText?: ValueText,
): SequentialModel<KeyValueAction, KeyValueOutcome> {
  return {
    partition: partitionByKey,
    specify: (operations) =>
      specify(operations, (count) => new Cell(count, initialValue, valueText)),
  }
}

function specify(operations: KeyValueHistory, cellOf: (count: number) => Cell): Specification {
  if (hasSingleKey(operations)) {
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

function hasSingleKey(operations: KeyValueHistory): boolean {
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
  operations: KeyValueHistory,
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

/**
 * Partitions a history by key (P-compositionality), because operations on different keys do not constrain
 * each other. A range does, so all keys with its prefix go into one partition. Two prefixes are either nested
 * or disjoint. So a partition is a shortest prefix, or a key that no prefix covers.
 */
function partitionByKey(
  history: KeyValueHistory,
): readonly HistoryPart<KeyValueAction, KeyValueOutcome>[] {
  const byKey = new Map<string, KeyValueOperation[]>()
  // Most histories have no range, and need only this one pass.
  for (let index = 0; index < history.length; index++) {
    const operation = history[index] as KeyValueOperation
    if (operation.command.kind === 'range') return partitionWithRanges(history)
    addTo(byKey, operation.command.key, operation)
  }
  return named('key', byKey)
}

function partitionWithRanges(
  history: KeyValueHistory,
): HistoryPart<KeyValueAction, KeyValueOutcome>[] {
  const prefixes = shortestPrefixes(history)
  const byPrefix = new Map<string, KeyValueOperation[]>()
  const byKey = new Map<string, KeyValueOperation[]>()
  for (const operation of history) {
    const { command } = operation
    const text = command.kind === 'range' ? command.prefix : command.key
    const prefix = prefixes.find((candidate) => text.startsWith(candidate))
    if (prefix === undefined) addTo(byKey, text, operation)
    else addTo(byPrefix, prefix, operation)
  }
  return [...named('prefix', byPrefix), ...named('key', byKey)]
}

/** The prefixes of all ranges, without those that extend another one. */
function shortestPrefixes(history: KeyValueHistory): readonly string[] {
  const prefixes = new Set<string>()
  for (const { command } of history) if (command.kind === 'range') prefixes.add(command.prefix)
  const shortest: string[] = []
  // In sorted order, a prefix comes before all its extensions.
  for (const prefix of [...prefixes].sort((a, b) => a.length - b.length)) {
    if (!shortest.some((shorter) => prefix.startsWith(shorter))) shortest.push(prefix)
  }
  return shortest
}

function addTo(
  parts: Map<string, KeyValueOperation[]>,
  name: string,
  operation: KeyValueOperation,
): void {
  const part = parts.get(name)
  if (part === undefined) parts.set(name, [operation])
  else part.push(operation)
}

function named(
  what: string,
  parts: ReadonlyMap<string, KeyValueOperation[]>,
): HistoryPart<KeyValueAction, KeyValueOutcome>[] {
  return [...parts].map(([name, operations]) => ({
    name: `${what} ${JSON.stringify(name)}`,
    operations,
  }))
}
