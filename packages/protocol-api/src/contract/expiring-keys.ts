import type { Micros, NodeId } from './identity.ts'

/**
 * Forward-secure signatures. A node has a key for every expiry time, and a correct node erases each key when
 * its time comes. So whoever corrupts a node later cannot sign anything in its past.
 */
export interface ExpiringKeys {
  /** @returns undefined if the key has been erased */
  sign(expiryMicros: Micros, bytes: Uint8Array): Uint8Array | undefined
  verify(signer: NodeId, expiryMicros: Micros, bytes: Uint8Array, signature: Uint8Array): boolean
}

/**
 * Returns the host's forward-secure signing keys. A correct node erases each key when the key expires.
 * @throws Error if the host has no such keys
 */
export function expiringKeysOf(host: { readonly expiringKeys?: ExpiringKeys }): ExpiringKeys {
  const { expiringKeys } = host
  if (expiringKeys) return expiringKeys
  throw new Error('only the simulator and the model checker have expiring keys')
}
