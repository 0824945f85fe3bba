import { hash } from 'node:crypto'

/** Wallets look at the same outputs again and again. */
const known = new WeakMap<Uint8Array, string>()

/** The name of a locking script in the Electrum protocol: its SHA-256, bytes reversed, as 64 digits. */
export function scriptHashOf(scriptPubKey: Uint8Array): string {
  let scriptHash = known.get(scriptPubKey)
  if (scriptHash === undefined) {
    scriptHash = hash('sha256', scriptPubKey, 'buffer').reverse().toString('hex')
    known.set(scriptPubKey, scriptHash)
  }
  return scriptHash
}
