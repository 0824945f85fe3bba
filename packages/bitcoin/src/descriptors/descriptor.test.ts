import { toHex } from '@quorate/protocol-api'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { PrivateKeyError } from '../keys/private-key.ts'
import { descriptorOf, descriptorsOf } from './descriptor.ts'
import { DescriptorError } from './key-expression.ts'

const a = '0279be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798'
const b = '02c6047f9441ed7d6d3045406e95c07cd85c778e4b8cef3ca7abac09b95c709ee5'
const tprv =
  'tprv8ZgxMBicQKsPd7Uf69XL1XwhmjHopUGep8GuEiJDZmbQz6o58LninorQAfcKZWARbtRtfnLcJ5MQ2AtHcQJCCRUcMRvmDUjyEmNUWwx8UbK'
const scriptOf = (text: string) => toHex(descriptorOf(text).at(0).scriptPubKey)

test('a taproot tree gives the script of BIP386', () => {
  const internal = 'a34b99f22c790c4e36b2b3c2c35a36db06226e41c692fc82b8b56ac1c540c5bd'
  const leaf = '669b8afcec803a0d323e9a17f3ea8e68e8abe5a278020a929adbec52421adbd0'
  expect(scriptOf(`tr(${internal},pk(${leaf}))`)).toBe(
    '512017cf18db381d836d8923b1bdb246cfcd818da1a9f0e6e7907f187f0b2f937754',
  )
  expect(scriptOf(`rawtr(${internal})`)).toBe(`5120${internal}`)
})

test('sortedmulti_a() orders its keys, and multi_a() does not', () => {
  const sorted = scriptOf(`tr(${a},multi_a(1,${a},${b}))`)
  expect(scriptOf(`tr(${a},sortedmulti_a(1,${b},${a}))`)).toBe(sorted)
  expect(scriptOf(`tr(${a},multi_a(1,${b},${a}))`)).not.toBe(sorted)
})

test('miniscript compiles to its instructions', () => {
  const { witnessScript = new Uint8Array(0) } = descriptorOf(
    `wsh(and_v(v:pk(${a}),older(144)))`,
  ).at(0)
  expect(toHex(witnessScript)).toBe(`21${a}ad029000b2`)
})

test('a multipath descriptor takes the same position from every key', () => {
  const textOf = (one: string, other: string) => `wsh(multi(1,${tprv}/${one}/*,${tprv}/9/${other}))`
  expect(descriptorsOf(textOf('<0;1>', '<2h;3>')).map(({ publicText }) => publicText)).toEqual(
    [textOf('0', '2h'), textOf('1', '3')].map((text) => descriptorOf(text).publicText),
  )
})

test.for([
  [`wpkh(${tprv}/<0;0>)`, 'Duplicated key path value'],
  [`wpkh(${tprv}/<0;1>/<2;3>)`, 'Multiple multipath'],
  [`multi(1,${tprv}/<0;1>,${tprv}/<0;1;2>)`, 'mismatched lengths'],
  [`tr(${a},{pk(${b})})`, '{LEFT,RIGHT}'],
  [`tr(${a},multi(1,${a},${b}))`, 'is invalid'],
  [`sh(and_v(v:pk(${a}),older(1)))`, 'only be used in wsh or tr'],
  ['wsh(older(1))', 'not sane'],
  [`wsh(and_v(v:pk(${a}),pk(${a})))`, 'duplicate public keys'],
  [`wsh(and_v(v:pk(${a}),older(0)))`, 'is invalid'],
  ['wsh(0)', 'is not satisfiable'],
  [`wsh(and_v(v:pk(${a}),,older(1)))`, 'not valid'],
  [`wsh(${'n'.repeat(201)}:pk(${a}))`, 'resource limits'],
  [`pkh([abc]${a})`, 'pkh(): Fingerprint is not 4 bytes'],
  [`multi(2,${a})`, 'threshold is 2 but only 1 keys'],
  [`wsh(and_v(v:pk(${a}),sha256(00)))`, '64 hexadecimal digits'],
] as const)('a descriptor is refused with the reason: %#', ([text, reason]) => {
  expect(() => descriptorsOf(text)).toThrow(reason)
})

test('a descriptor with a changed character is refused, or derives the same script from its public text', () => {
  const text = fc.constantFrom(
    `tr(${a},{pk(${b}),{multi_a(1,${a},${b}),and_v(v:pk(${a}),after(7))}})`,
    `wsh(thresh(2,pk(${a}),a:pkh(${b}),sln:older(5)))`,
  )
  // The keys are long, and a change within them tests nothing new.
  const changed = fc
    .tuple(text, fc.nat(), fc.constantFrom('', '(', ')', '{', '}', ',', ':', '0', 'v', '@', '<'))
    .map(([whole, position, put]) => {
      const parts: string[] = whole.match(/[\da-f]{66}|./g) ?? []
      return parts.with(position % parts.length, put).join('')
    })
  fc.assert(
    fc.property(changed, (written) => {
      let publicText: string
      try {
        publicText = descriptorOf(written).publicText
      } catch (error) {
        if (error instanceof DescriptorError || error instanceof PrivateKeyError) return
        throw error
      }
      expect(scriptOf(publicText)).toBe(scriptOf(written))
    }),
    { numRuns: 200 },
  )
})
