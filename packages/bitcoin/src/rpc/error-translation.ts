import { DecodeError } from '@quorate/core/model'
import { DescriptorError } from '../descriptors/key-expression.ts'
import { AddressError } from '../keys/address.ts'
import { PrivateKeyError } from '../keys/private-key.ts'
import { RpcError } from '../rpc-error.ts'

/** What went wrong in a method, with the code that Bitcoin Core gives to that kind of error. */
export function asRpcError(error: unknown): RpcError {
  if (error instanceof RpcError) return error
  const message = error instanceof Error ? error.message : String(error)
  if ([AddressError, PrivateKeyError, DescriptorError].some((kind) => error instanceof kind))
    return new RpcError('invalidAddressOrKey', message)
  if (error instanceof DecodeError)
    return new RpcError('deserialization', `TX decode failed ${message}`)
  return new RpcError(error instanceof RangeError ? 'invalidParameter' : 'misc', message)
}
