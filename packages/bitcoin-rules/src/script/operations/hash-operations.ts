import { doubleSha256, sha256 } from '@quorate/primitives/sha256'
import type { Operation, Operations } from '../execution.ts'
import { hash160, ripemd160, sha1 } from '../hashes.ts'
import { op } from '../opcodes.ts'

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
