import { createHash } from 'node:crypto'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { ripemd160, sha1 } from './hashes.ts'

test.each([
  ['sha1', sha1],
  ['ripemd160', ripemd160],
] as const)('%s returns the same digests as node:crypto', (name, hash) => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
      expect(Buffer.from(hash(bytes))).toEqual(createHash(name).update(bytes).digest())
    }),
  )
})
