import { type Command, calls } from './calls.ts'
import {
  deleteRequest,
  type Operation,
  type PutRequest,
  putRequest,
  transaction,
} from './messages.ts'
import { checkKey, checkPut, checkTransaction } from './validation.ts'

/**
 * The put, deletion or transaction of a command; undefined for any other call.
 * @throws Refusal or ProtobufError if it is malformed
 */
export function operationOf({ call, request }: Command): Partial<Operation> | undefined {
  switch (call) {
    case calls.put: {
      const requestPut = putRequest.decode(request)
      checkPut(requestPut)
      return { requestPut }
    }
    case calls.delete: {
      const requestDeleteRange = deleteRequest.decode(request)
      checkKey(requestDeleteRange)
      return { requestDeleteRange }
    }
    case calls.transaction: {
      const requestTxn = transaction.decode(request)
      checkTransaction(requestTxn)
      return { requestTxn }
    }
    default:
      return undefined
  }
}

/** The fast path for a plain put. The store cannot refuse it and its response is empty, so nothing is decided. */
export function isPlain({ lease, prevKv, ignoreValue, ignoreLease }: PutRequest): boolean {
  return lease === 0n && !prevKv && !ignoreValue && !ignoreLease
}

export function mayPut({ requestPut, requestTxn }: Partial<Operation>): boolean {
  if (requestTxn === undefined) return requestPut !== undefined
  return requestTxn.success.some(mayPut) || requestTxn.failure.some(mayPut)
}
