import {
  calls,
  compactionRequest,
  deleteRequest,
  deleteResponse,
  encodeCall,
  isReadOnly,
  putRequest,
  putResponse,
  rangeRequest,
  rangeResponse,
  transaction,
  transactionResponse,
} from '@quorate/core/machines/etcd'
import { headerOnly } from '../../wire/etcd-api.ts'
import type { Backend } from '../backend.ts'
import { clearCompacted } from '../compactor.ts'
import { type Handlers, unary } from '../handler.ts'
import { checkedAnswer } from '../proposer.ts'

export function keyValueHandlers(backend: Backend): Handlers {
  const { store } = backend
  return {
    '/etcdserverpb.KV/Range': unary('users', rangeRequest, rangeResponse, (request, call) => {
      const query = () =>
        rangeResponse.encode({ ...store.range(request, call.user()), header: backend.header() })
      return request.serializable ? query() : backend.read(call, query)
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
        if (!isReadOnly(decoded)) return backend.write(call, calls.transaction, request)
        const query = () => {
          const question = encodeCall({ call: calls.transaction, request, user: call.user() })
          return backend.withHeader(checkedAnswer(store.query(question)))
        }
        const reads = [...decoded.success, ...decoded.failure]
        const mayBeStale =
          reads.length > 0 && reads.every(({ requestRange }) => requestRange?.serializable)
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
