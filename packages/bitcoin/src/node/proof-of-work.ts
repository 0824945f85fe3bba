import { hash } from 'node:crypto'
import { headerOffset, identifierAt, meetsTarget } from '@quorate/core/bitcoin-rules'

/** Sets the first nonce that proves the work for these 80 bytes: on a test network it takes about two hashes. */
export function findNonce(header: Uint8Array): void {
  const view = new DataView(header.buffer, header.byteOffset)
  const bits = view.getUint32(headerOffset.bits, true)
  for (let nonce = 0; ; nonce += 1) {
    view.setUint32(headerOffset.nonce, nonce, true)
    const digest = hash('sha256', hash('sha256', header, 'buffer'), 'buffer')
    if (meetsTarget(identifierAt(digest, 0), bits)) return
  }
}
