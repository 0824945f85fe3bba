import { withoutPauses } from '../pieces.ts'
import { comparing } from './compare.ts'
import { bulkDeletionCost, Cost } from './cost.ts'
import { isWithin, type KeyRange, rangeOf } from './key-range.ts'
import type { Leases } from './leases.ts'
import type {
  DeleteRequest,
  DeleteResponse,
  Operation,
  OperationResponse,
  PutRequest,
  PutResponse,
  RangeRequest,
  TransactionResponse,
} from './messages.ts'
import { type MvccHistory, minBulkKeys } from './mvcc-history.ts'
import { checkRevision, currentIn, range } from './range-query.ts'
import { refusal } from './refusal.ts'

/** The state that operations act on. Their changes get the next revision. */
export interface KeySpace {
  readonly history: MvccHistory
  readonly leases: Leases
}

/** An operation whose comparisons are decided. */
export interface DecidedOperation {
  readonly operation: Partial<Operation>
  /** The branch that a transaction takes. */
  readonly branch?: {
    readonly succeeded: boolean
    readonly operations: readonly DecidedOperation[]
  }
}

/**
 * Evaluates all comparisons and checks without writing, so that a refused request changes nothing.
 * @throws Refusal
 */
export function decideOperation(
  space: KeySpace,
  operation: Partial<Operation>,
  cost: Cost,
): DecidedOperation {
  const puts: PutRequest[] = []
  const ranges: RangeRequest[] = []
  const { history } = space
  const choose = (operation: Partial<Operation>): DecidedOperation => {
    const { requestRange, requestPut, requestDeleteRange, requestTxn } = operation
    if (requestRange) ranges.push(requestRange)
    else if (requestPut) puts.push(requestPut)
    else if (requestDeleteRange) measureDeletion(history, requestDeleteRange, cost)
    if (requestTxn === undefined) return { operation }
    const succeeded = requestTxn.compare.every((comparison) =>
      withoutPauses(comparing(history, comparison, 0, cost)),
    )
    const operations = (succeeded ? requestTxn.success : requestTxn.failure).map(choose)
    return { operation, branch: { succeeded, operations } }
  }
  const chosen = choose(operation)
  for (const request of puts) checkPutFits(space, request, cost)
  for (const request of ranges) {
    checkRevision(history, request)
    range(history, request, cost)
    const keys = rangeOf(request)
    for (const added of puts) if (isWithin(added.key, keys)) cost.answerWith(added)
  }
  return chosen
}

function measureDeletion(history: MvccHistory, request: DeleteRequest, cost: Cost): void {
  if (!cost.isVersion2 && !request.prevKv && request.rangeEnd !== '') {
    const { start, end } = rangeOf(request)
    return cost.touch(Math.max(0, history.live.count(start, end)) * bulkDeletionCost)
  }
  const found = currentIn(history, request, cost)
  if (request.prevKv) for (const pair of found) cost.answerWith(pair)
}

function checkPutFits({ history, leases }: KeySpace, request: PutRequest, cost: Cost): void {
  const { key, lease, prevKv, ignoreValue, ignoreLease } = request
  cost.touch(1)
  if (prevKv || ignoreValue || ignoreLease) {
    const before = history.at(key, Number.POSITIVE_INFINITY)
    if (before !== undefined) cost.answerWith(before)
    else if (ignoreValue || ignoreLease) throw refusal('keyNotFound')
  }
  if (lease === 0n) return
  const keys = leases.get(lease)?.keys
  if (keys === undefined) throw refusal('leaseMissing')
  if (!keys.has(key)) cost.attach(keys.size + 1)
}

export const noResponse: OperationResponse = {
  responseRange: undefined,
  responsePut: undefined,
  responseDeleteRange: undefined,
  responseTxn: undefined,
}

/** Executes the chosen branch of a transaction. */
export function runBranch(space: KeySpace, { branch }: DecidedOperation): TransactionResponse {
  const responses = (branch?.operations ?? []).map((inner) => ({
    ...noResponse,
    ...run(space, inner),
  }))
  return { header: undefined, succeeded: branch?.succeeded ?? false, responses }
}

function run(space: KeySpace, decided: DecidedOperation): Partial<OperationResponse> {
  const { history } = space
  const { requestRange, requestPut, requestDeleteRange } = decided.operation
  const headed = <T>(response: T) => ({
    ...response,
    header: { revision: Math.max(history.revision, history.newest) },
  })
  if (requestRange)
    return { responseRange: headed(range(history, requestRange, new Cost('unlimited'))) }
  if (requestPut) return { responsePut: headed(put(space, requestPut)) }
  if (requestDeleteRange)
    return { responseDeleteRange: headed(deleteRange(space, requestDeleteRange)) }
  // etcd leaves the revision out of this header.
  return { responseTxn: { ...runBranch(space, decided), header: { revision: 0 } } }
}

export function put({ history, leases }: KeySpace, request: PutRequest): PutResponse {
  const { key, value, lease, prevKv, ignoreValue, ignoreLease } = request
  const before = history.at(key, Number.POSITIVE_INFINITY)
  const content = {
    value: ignoreValue ? (before?.value ?? '') : value,
    lease: ignoreLease ? (before?.lease ?? 0n) : lease,
  }
  if (before !== undefined) leases.detach(before.lease, key)
  leases.attach(content.lease, key)
  history.add(key, content, history.revision + 1, before)
  return { header: undefined, prevKv: prevKv ? before : undefined }
}

export function deleteRange({ history, leases }: KeySpace, request: DeleteRequest): DeleteResponse {
  const keys = rangeOf(request)
  const count = request.rangeEnd === '' ? 0 : history.live.count(keys.start, keys.end)
  if (history.suitsBulkDeletion(keys, count)) {
    const prevKvs = request.prevKv ? currentIn(history, request, new Cost('unlimited')) : []
    for (const { lease, key } of history.deleteInBulk(keys, 0n)) leases.detach(lease, key)
    return { header: undefined, deleted: count, prevKvs }
  }
  const found = currentIn(history, request, new Cost('unlimited'))
  for (const { key, lease } of found) {
    leases.detach(lease, key)
    history.add(key, undefined, history.revision + 1)
  }
  return { header: undefined, deleted: found.length, prevKvs: request.prevKv ? found : [] }
}

/** Removes a lease, and deletes its keys in ascending order. @throws Refusal */
export function revokeLease({ history, leases }: KeySpace, id: bigint): void {
  const keys = leases.get(id)?.keys
  const span = keys && keys.size >= minBulkKeys ? spanOf(keys) : undefined
  if (keys && span && history.suitsBulkDeletion(span, keys.size)) {
    keys.clear()
    history.deleteInBulk(span, id)
  }
  for (const key of leases.revoke(id)) history.add(key, undefined, history.revision + 1)
}

export function spanOf(keys: ReadonlySet<string>): KeyRange {
  let [first = ''] = keys
  let last = first
  for (const key of keys) {
    if (key < first) first = key
    else if (key > last) last = key
  }
  return { start: first, end: `${last}\0` }
}
