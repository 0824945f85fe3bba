import { withoutPauses } from '@quorate/state-machines/pieces'
import { describe, expect, test, vi } from 'vitest'
import { encodeValue } from './encode.ts'
import { stringifyFlat } from './flat-json.ts'
import { summarizing } from './hash.ts'
import { copyingLeniently } from './lenient-copy.ts'
import { encodeSmallResult } from './small-result.ts'

const numbers = (length: number) => Array.from({ length }, (_, i) => i)
const table = (size: number) => Object.fromEntries(numbers(size).map((i) => [`k${i}`, i]))
const hide = <T>(object: T, key: PropertyKey = 'note') =>
  Object.defineProperty(object, key, { value: 1, writable: true, configurable: true })
const summaryOf = (value: unknown) => withoutPauses(summarizing({ value }))

type Sample = [name: string, make: () => object]
const ofSizes = (name: string, sizes: number[], make: (size: number) => object) =>
  sizes.map((size): Sample => [`${name} of size ${size}`, () => make(size)])

/** Quorate 0.8 overlooked a hidden property of these values. */
const overlooked: Sample[] = [
  ...ofSizes('an object', [20_001], table),
  ...ofSizes('an array', [9, 33, 2_048, 2_049], numbers),
  ...ofSizes('an array with a hole', [20_001], (size) =>
    Object.assign(numbers(size), { length: size + 1 }),
  ),
  ...ofSizes('a Buffer', [0, 256, 257], (size) => Buffer.alloc(size)),
  ...ofSizes('a Float64Array', [1, 257], (size) => new Float64Array(size)),
  ['a DataView', () => new DataView(new ArrayBuffer(4))],
  ['a String', () => Object('text')],
  ['a URL', () => new URL('http://localhost/?a=1')],
  ['a URLSearchParams', () => new URLSearchParams('a=1')],
]

describe.each<Sample>([
  ...overlooked,
  ...ofSizes('an object', [1, 2_049, 20_000], table),
  ...ofSizes('an array', [0, 8], numbers),
  ['a Map', () => new Map()],
  ['a RegExp', () => /a/],
])('%s', (_, make) => {
  test.each([
    ['a hidden property', () => hide(make())],
    ['a hidden symbol', () => hide(make(), Symbol('note'))],
    ['a symbol', () => Object.assign(make(), { [Symbol('note')]: 1 })],
  ])('is refused with %s', (_, makeFlawed) => {
    const value = makeFlawed()
    expect(() => encodeValue({ value }, 'state')).toThrow('state.value is not plain data')
    expect(summaryOf(value).notPlain).toContain('value is not plain data')
    expect(stringifyFlat({ value })).toBeUndefined()
    expect(encodeSmallResult(new Uint8Array(), value)).toBeUndefined()
  })

  test('is accepted without one', () => {
    expect(summaryOf(make()).notPlain).toBeUndefined()
  })
})

test.each(overlooked)('a hidden property does not change the hash of %s, as in 0.8', (_, make) => {
  expect(summaryOf(hide(make())).hash).toBe(summaryOf(make()).hash)
})

test.each([table(20_001), numbers(3), numbers(2_049)].map((value) => [hide(value)]))(
  '%#: a migration can remove a hidden property from its copy, and leaves the state as it is',
  (value) => {
    const copy = withoutPauses(copyingLeniently(value))
    expect(Reflect.ownKeys(copy)).toHaveLength(Reflect.ownKeys(value).length)
    Reflect.deleteProperty(copy, 'note')
    expect(summaryOf(copy).notPlain).toBeUndefined()
    expect(Object.hasOwn(value, 'note')).toBe(true)
  },
)

test('the indexes of a long array are not listed', () => {
  const values = [numbers(100), numbers(5_000), Object.freeze(numbers(5_000)), Buffer.alloc(5_000)]
  const ownKeys = vi.spyOn(Reflect, 'ownKeys')
  summaryOf(values)
  const listed = ownKeys.mock.calls.map(([object]) => object)
  ownKeys.mockRestore()
  expect(values.filter((value) => listed.includes(value))).toHaveLength(0)
})
