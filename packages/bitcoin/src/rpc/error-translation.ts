import { DecodeError } from '@quorate/protocol-api'
import { DescriptorError } from '../descriptors/key-expression.ts'
import { AddressError } from '../keys/address.ts'
import { PrivateKeyError } from '../keys/private-key.ts'
import { RpcError } from '../rpc-error.ts'

/** Converts a method's error to the RpcError code that Bitcoin Core uses for that kind. */
export function asRpcError(error: unknown): RpcError {
  if (error instanceof RpcError) return error
  const message = error instanceof Error ? error.message : String(error)
  if ([AddressError, PrivateKeyError, DescriptorError].some((kind) => error instanceof kind))
    return new RpcError('invalidAddressOrKey', message)
  if (error instanceof DecodeError)
    return new RpcError('deserialization', `TX decode failed ${message}`)
  return new RpcError(error instanceof RangeError ? 'invalidParameter' : 'misc', message)
}
