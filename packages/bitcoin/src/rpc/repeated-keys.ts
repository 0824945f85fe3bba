import { repeatedKey } from '@quorate/primitives/repeated-key'
import { RpcError } from '../rpc-error.ts'

/** The names of arguments and options are all shorter. */
const minAddressLength = 26

/**
 * Refuses a request in which an object has the same key twice. `JSON.parse` keeps only the last, so one
 * of two payments to an address would be lost.
 * @param parsed the value of the text
 */
export function checkRepeatedKeys(json: string, parsed: unknown): RpcError | undefined {
  const quoted = repeatedKey(json, parsed)
  return quoted === undefined ? undefined : repeatedKeyError(JSON.parse(quoted))
}

export function repeatedKeyError(key: string): RpcError {
  const what = key.length < minAddressLength ? 'duplicate key' : 'duplicated address'
  return new RpcError('invalidParameter', `Invalid parameter, ${what}: ${key.slice(0, 100)}`)
}
