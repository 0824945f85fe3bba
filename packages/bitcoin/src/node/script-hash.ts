import { hash } from 'node:crypto'

/** Cached, because wallets query the same outputs repeatedly. */
const known = new WeakMap<Uint8Array, string>()

/** The Electrum script hash of a scriptPubKey: its SHA-256, byte-reversed, in hex. */
export function scriptHashOf(scriptPubKey: Uint8Array): string {
  let scriptHash = known.get(scriptPubKey)
  if (scriptHash === undefined) {
    scriptHash = hash('sha256', scriptPubKey, 'buffer').reverse().toString('hex')
    known.set(scriptPubKey, scriptHash)
  }
  return scriptHash
}
