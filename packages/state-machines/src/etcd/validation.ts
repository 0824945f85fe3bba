import { addAll } from '@quorate/primitives/long-lists'
import { isWithin, type KeyRange, rangeOf } from './key-range.ts'
import type { DeleteRequest, Operation, PutRequest, RangeRequest, Transaction } from './messages.ts'
import { Refusal, refusal } from './refusal.ts'

/** The limit on comparisons, and on operations per branch. Nested transactions share it with their parent. */
const maxOperations = 128

/** The limit for a transaction including all nested ones. */
const maxSteps = 4_096

/** @throws Refusal if a transaction is not well formed, whatever the store holds */
export function checkTransaction(transaction: Transaction): void {
  if (stepsOf(transaction) > maxSteps) throw refusal('tooManyOperations')
  checkParts(transaction, maxOperations)
  changesOf(transaction.success)
  changesOf(transaction.failure)
}

function stepsOf({ compare, success, failure }: Transaction): number {
  return [...success, ...failure].reduce(
    (steps, { requestTxn }) => steps + 1 + (requestTxn ? stepsOf(requestTxn) : 0),
    compare.length,
  )
}

export function isReadOnly({ success, failure }: Transaction): boolean {
  return [...success, ...failure].every(
    ({ requestRange, requestTxn }) =>
      requestRange !== undefined || (requestTxn !== undefined && isReadOnly(requestTxn)),
  )
}

function checkParts(transaction: Transaction, left: number): void {
  const { compare, success, failure } = transaction
  const used = Math.max(compare.length, success.length, failure.length)
  if (used > left) throw refusal('tooManyOperations')
  if (compare.some(({ key }) => key === '')) throw refusal('keyMissing')
  for (const operation of [...success, ...failure]) checkOperation(operation, left - used)
}

function checkOperation(operation: Operation, left: number): void {
  const { requestRange, requestPut, requestDeleteRange, requestTxn } = operation
  // Otherwise one of them could be checked, and another one done.
  if ([requestRange, requestPut, requestDeleteRange, requestTxn].filter(Boolean).length > 1) {
    throw new Refusal(3, 'an operation of a transaction has more than one request')
  }
  if (requestRange !== undefined) checkKey(requestRange)
  else if (requestPut !== undefined) checkPut(requestPut)
  else if (requestDeleteRange !== undefined) checkKey(requestDeleteRange)
  else if (requestTxn !== undefined) checkParts(requestTxn, left)
  else throw refusal('keyNotFound')
}

/** @throws Refusal */
export function checkKey({ key }: RangeRequest | DeleteRequest): void {
  if (key === '') throw refusal('keyMissing')
}

/** @throws Refusal */
export function checkPut({ key, value, lease, ignoreValue, ignoreLease }: PutRequest): void {
  if (key === '') throw refusal('keyMissing')
  if (ignoreValue && value !== '') throw refusal('valueGiven')
  if (ignoreLease && lease !== 0n) throw refusal('leaseGiven')
}

/** The literal range. etcd does not treat a zero byte as an open end here, so such a deletion never conflicts. */
function literalRange(deletion: DeleteRequest): KeyRange {
  const { key, rangeEnd } = deletion
  return rangeEnd === '\0' ? { start: key, end: rangeEnd } : rangeOf(deletion)
}

interface Changes {
  readonly puts: Set<string>
  readonly deletions: KeyRange[]
}

/**
 * The keys that the operations would change, including those of nested transactions.
 * @throws Refusal if a key is put twice, or put and deleted
 */
function changesOf(operations: readonly Operation[]): Changes {
  const puts = new Set<string>()
  const deletions = operations.flatMap(({ requestDeleteRange }) =>
    requestDeleteRange ? [literalRange(requestDeleteRange)] : [],
  )
  const isDeleted = (key: string) => deletions.some((range) => isWithin(key, range))
  for (const { requestTxn } of operations) {
    if (requestTxn === undefined) continue
    const either = changesOf(requestTxn.success)
    const other = changesOf(requestTxn.failure)
    // Only one branch runs, so both may put the same key.
    const inner = new Set([...either.puts, ...other.puts])
    for (const key of inner) {
      if (puts.has(key) || isDeleted(key)) throw refusal('duplicateKey')
    }
    for (const key of inner) puts.add(key)
    addAll(deletions, either.deletions)
    addAll(deletions, other.deletions)
  }
  for (const { requestPut } of operations) {
    if (requestPut === undefined) continue
    const { key } = requestPut
    if (puts.has(key) || isDeleted(key)) throw refusal('duplicateKey')
    puts.add(key)
  }
  return { puts, deletions }
}
