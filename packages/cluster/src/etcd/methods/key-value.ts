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
} from '@quorate/core/machines/etcd'
import { headerOnly } from '../../wire/etcd-api.ts'
import { CallError, codes } from '../../wire/method.ts'
import type { Backend } from '../backend.ts'
import { clearCompacted } from '../compactor.ts'
import { type Handlers, unary } from '../handler.ts'

export function keyValueHandlers(backend: Backend): Handlers {
  const { store, limits, longJobs } = backend
  return {
    '/etcdserverpb.KV/Range': unary('users', rangeRequest, rangeResponse, (request, call) => {
      checkSortOptions(request)
      const job = function* () {
        const read = store.beginRead({ requestRange: request }, call.user(), limits.read)
        const response = yield* read.range(request)
        return yield* encodingInSteps(rangeResponse, {
          ...response,
          header: backend.header(read.revision),
        })
      }
      const query = () => longJobs.respond(call.caller.connection, job())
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
        const job = function* () {
          const read = store.beginRead({ requestTxn: decoded }, call.user(), limits.read)
          const response = yield* read.transaction(decoded)
          return yield* encodingInSteps(transactionResponse, {
            ...response,
            header: backend.header(read.revision),
          })
        }
        const query = () => longJobs.respond(call.caller.connection, job())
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
