import {
  calls,
  compactionRequest,
  deleteRequest,
  deleteResponse,
  encodingInSteps,
  isReadOnly,
  putRequest,
  putResponse,
  type RangeRequest,
  rangeRequest,
  rangeResponse,
  sortOrders,
  sortTargets,
  type Transaction,
  transaction,
  transactionResponse,
} from '@quorate/state-machines/etcd'
import { encodedAtOnce } from '@quorate/state-machines/etcd/encoding-in-steps'
import { headerOnly } from '../../wire/etcd-api.ts'
import { CallError, codes } from '../../wire/method.ts'
import type { Backend } from '../backend.ts'
import { type Call, type Handlers, unary } from '../handler.ts'
import { clearCompacted } from '../quota.ts'

export function keyValueHandlers(backend: Backend): Handlers {
  const { store, longJobs } = backend
  return {
    '/etcdserverpb.KV/Range': unary('users', rangeRequest, rangeResponse, (request, call) => {
      checkSortOptions(request)
      const query = () => longJobs.respondTo(call.caller, rangeJob(backend, request, call))
      return isLocal(backend, request) ? query() : backend.read(call, query)
    }),
    // Put is the hot path, so only the store decodes its request.
    '/etcdserverpb.KV/Put': {
      kind: 'unary',
      access: 'users',
      request: putRequest,
      response: putResponse,
      answer: (request, call) => backend.write(call, calls.put, request),
    },
    '/etcdserverpb.KV/DeleteRange': unary(
      'users',
      deleteRequest,
      deleteResponse,
      (_, call, request) => backend.write(call, calls.delete, request),
    ),
    '/etcdserverpb.KV/Txn': unary(
      'users',
      transaction,
      transactionResponse,
      (decoded, call, request) => {
        checkSortOptionsIn(decoded)
        if (!isReadOnly(decoded)) return backend.write(call, calls.transaction, request)
        const query = () =>
          longJobs.respond(call.caller.connection, transactionJob(backend, decoded, call))
        const reads = [...decoded.success, ...decoded.failure]
        const mayBeStale =
          reads.length > 0 &&
          reads.every(({ requestRange }) => requestRange && isLocal(backend, requestRange))
        return mayBeStale ? query() : backend.read(call, query)
      },
    ),
    '/etcdserverpb.KV/Compact': unary(
      'root',
      compactionRequest,
      headerOnly,
      async ({ physical }, call, request) => {
        const response = await backend.write(call, calls.compact, request)
        if (physical) await clearCompacted(store)
        return response
      },
    ),
  }
}

// Jobs are declared once, not inside a handler: V8 gives each generator function a prototype of its own, and
// creating one per request is slow.
function* rangeJob(backend: Backend, request: RangeRequest, call: Call) {
  backend.guard.demandNoDifference()
  const read = backend.store.beginRead({ requestRange: request }, call.user(), backend.limits.read)
  const { kvs, more, count } = yield* read.range(request)
  const response = { header: backend.header(read.revision), kvs, more, count }
  if (kvs.length <= 1) return encodedAtOnce(rangeResponse, response)
  return yield* encodingInSteps(rangeResponse, response)
}

function* transactionJob(backend: Backend, request: Transaction, call: Call) {
  backend.guard.demandNoDifference()
  const read = backend.store.beginRead({ requestTxn: request }, call.user(), backend.limits.read)
  const response = yield* read.transaction(request)
  const header = backend.header(read.revision)
  return yield* encodingInSteps(transactionResponse, { ...response, header })
}

/**
 * Whether a range is read without a barrier. A client may have learned a revision from another node a moment
 * ago, as etcd's STM does, so a follower catches up before it calls a revision a future one.
 */
function isLocal(
  { store, nodeStatus }: Backend,
  { serializable, revision }: RangeRequest,
): boolean {
  return serializable && (revision <= store.revision || nodeStatus.leader === undefined)
}

function checkSortOptions({ sortOrder, sortTarget }: RangeRequest): void {
  if (
    sortOrder < 0 ||
    sortOrder > sortOrders.descending ||
    sortTarget < 0 ||
    sortTarget > sortTargets.value
  )
    throw new CallError(codes.invalidArgument, 'etcdserver: invalid sort option')
}

function checkSortOptionsIn({ success, failure }: Transaction): void {
  for (const { requestRange, requestTxn } of [...success, ...failure]) {
    if (requestRange) checkSortOptions(requestRange)
    if (requestTxn) checkSortOptionsIn(requestTxn)
  }
}
