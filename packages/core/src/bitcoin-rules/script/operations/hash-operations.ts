import { doubleSha256, sha256 } from '../../../model/sha256.ts'
import type { Operation, Operations } from '../execution.ts'
import { ripemd160 } from '../hashes/ripemd160.ts'
import { sha1 } from '../hashes/sha1.ts'
import { op } from '../opcodes.ts'

/** What keys and scripts are named by: RIPEMD-160 of SHA-256, 20 bytes. */
export function hash160(bytes: Uint8Array): Uint8Array {
  return ripemd160(sha256(bytes))
}

/** Replaces the item on top by its hash. */
function hashed(hash: (bytes: Uint8Array) => Uint8Array): Operation {
  return ({ stack }) => stack.push(hash(stack.pop()))
}

export const hashOperations: Operations = {
  [op.RIPEMD160]: hashed(ripemd160),
  [op.SHA1]: hashed(sha1),
  [op.SHA256]: hashed(sha256),
  [op.HASH160]: hashed(hash160),
  [op.HASH256]: hashed(doubleSha256),
}
