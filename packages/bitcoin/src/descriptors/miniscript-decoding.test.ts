import { op } from '@quorate/bitcoin-rules/script'
import { fromHex, toHex } from '@quorate/protocol-api'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { keyPairOf } from '../keys/private-key.ts'
import { miniscriptOf, scriptPathOf } from './miniscript.ts'

const [a, b, c] = [1, 2, 3].map((byte) => toHex(keyPairOf(new Uint8Array(32).fill(byte)).publicKey))
const [short, long] = ['11'.repeat(20), '22'.repeat(32)]

/** Together they have every fragment and every wrapper. */
const miniscripts = [
  [`or_d(pk(${a}),and_v(v:pkh(${b}),older(144)))`, false],
  [`andor(pk(${a}),or_i(and_v(v:pkh(${b}),hash160(${short})),after(1000)),pk(${c}))`, false],
  [`thresh(2,pk(${a}),s:pk(${b}),sln:older(5))`, false],
  [`t:or_c(multi(1,${a},${b}),and_v(v:pk(${c}),v:ripemd160(${short})))`, false],
  [`or_b(j:and_v(v:pk(${a}),sha256(${long})),a:pk(${b}))`, false],
  [`and_v(v:multi_a(2,${a},${b},${c}),and_b(hash256(${long}),sdv:older(17)))`, true],
] as const

test.for(miniscripts)(
  'a script is solved as the miniscript behind it: %#',
  ([text, isTapscript]) => {
    const { path } = miniscriptOf(text, isTapscript).at(0)
    // Each key stands in for its own signature.
    const signatures = new Map(path.publicKeys.map((key) => [toHex(key), key.toReversed()]))
    const secrets = { signatures, preimageOf: () => fromHex(long) }
    const decoded = scriptPathOf(path.script, isTapscript, path.publicKeys)
    expect(path.solve(secrets)).not.toEqual([])
    expect(decoded?.solve(secrets)).toEqual(path.solve(secrets))
  },
)

test('a script is not decoded without the key behind a hash, or if it is nested too deeply', () => {
  expect(
    scriptPathOf(miniscriptOf(`pkh(${a})`, false).at(0).path.script, false, []),
  ).toBeUndefined()
  expect(scriptPathOf(new Uint8Array(100_000).fill(op['0NOTEQUAL']), true, [])).toBeUndefined()
})

test('a script with a changed byte is refused, or decoded to exactly its bytes', () => {
  const paths = miniscripts.map(([text, isTapscript]) => ({
    ...miniscriptOf(text, isTapscript).at(0).path,
    isTapscript,
  }))
  fc.assert(
    fc.property(fc.constantFrom(...paths), fc.nat(), fc.nat(255), (path, position, byte) => {
      const changed = path.script.with(position % path.script.length, byte)
      const decoded = scriptPathOf(changed, path.isTapscript, path.publicKeys)
      expect([undefined, changed]).toContainEqual(decoded?.script)
    }),
    { numRuns: 500 },
  )
})
