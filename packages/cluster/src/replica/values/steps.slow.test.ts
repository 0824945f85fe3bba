import { afterEach, expect, test } from 'vitest'
import { decoding } from './decode.ts'
import { encoding } from './encode.ts'
import { summarizing } from './hash.ts'
import { Numbering } from './numbering.ts'
import { bytesPerStep, itemsPerStep, type Steps } from './steps.ts'

const items = 12 * itemsPerStep
const bytes = 12 * bytesPerStep
const listOf = <T>(length: number, itemOf: (i: number) => T) =>
  Array.from({ length }, (_, i) => itemOf(i))

type Method = (this: unknown, ...given: never[]) => unknown

/** The work so far, as a share of what one step may do. */
let work = 0
const restorers: (() => void)[] = []
afterEach(() => {
  for (const restore of restorers.splice(0)) restore()
})

/** A spy of the test runner would keep every call, and uses some of these methods itself. */
function count(
  owner: object,
  name: string,
  workOf: (self: never, first: never, result: never) => number,
): void {
  const original = Reflect.get(owner, name) as Method
  const counting: Method = function (...given) {
    const result = original.apply(this, given)
    work += workOf(this as never, given[0] as never, result as never)
    return result
  }
  Reflect.set(owner, name, counting)
  restorers.push(() => Reflect.set(owner, name, original))
}

/** Counts the calls through which items are listed or stored, and the bytes that are copied or converted. */
function countWork(): void {
  const oneItem = () => 1 / itemsPerStep
  const lengthOf = ({ length }: ArrayLike<unknown>) => length / bytesPerStep
  count(Object, 'getOwnPropertyDescriptor', oneItem)
  count(Object.getPrototypeOf(new Map().keys()), 'next', oneItem)
  count(Object.getPrototypeOf(new Set().keys()), 'next', oneItem)
  count(Numbering.prototype, 'numberOf', oneItem)
  count(Set.prototype, 'add', oneItem)
  count(
    Object,
    'getOwnPropertyNames',
    (_, object) => Object.keys(object).length / (10 * itemsPerStep),
  )
  count(Array.prototype, 'includes', lengthOf)
  count(Buffer, 'byteLength', (_, text) => lengthOf(text))
  count(Buffer.prototype, 'toString', (_, __, text) => lengthOf(text))
  count(Buffer.prototype, 'copy', (self) => lengthOf(self) / 4)
  count(Object.getPrototypeOf(Uint8Array.prototype), 'set', (_, source) => lengthOf(source))
}

function run<T>(steps: Steps<T>): T {
  let mostWork = 0
  for (let taken = 1; ; taken += 1) {
    work = 0
    const { done, value } = steps.next()
    mostWork = Math.max(mostWork, work)
    if (!done) continue
    expect(mostWork).toBeLessThan(6)
    expect(taken).toBeGreaterThanOrEqual(12)
    return value
  }
}

test.each<[string, () => unknown]>([
  ['an object with texts as keys', () => Object.fromEntries(listOf(items, (i) => [`k${i}`, i]))],
  ['a frozen object with integers as keys', () => Object.freeze({ ...listOf(items, Number) })],
  ['a Map', () => new Map(listOf(items, (i) => [i, i]))],
  ['a Set', () => new Set(listOf(items, Number))],
  ['an array', () => listOf(items, (i) => i || undefined)],
  ['an array with a hole', () => Object.assign(listOf(items, Number), { length: 2 ** 32 - 1 })],
  ['an array with a property', () => Object.assign(listOf(items, Number), { note: 1 })],
  ['a text', () => 'aé😀'.repeat(bytes / 4 + 1).slice(1)],
  ['a text with a lone surrogate', () => 'a\ud800'.repeat(bytes / 2)],
  ['a list of long texts', () => listOf(24, (i) => String(i % 10).repeat(bytesPerStep))],
  ['a Buffer', () => Buffer.alloc(bytes, 'abc')],
  ['a typed array', () => new Float64Array(bytes / 8).fill(Number.NaN)],
  ['a chain', () => listOf(items / 2, Number).reduce<unknown>((next) => ({ next }), null)],
])('%s is hashed, encoded and decoded in short steps', (_, make) => {
  const state = { value: make() }
  countWork()
  const summary = run(summarizing(state))
  const copy = run(decoding(run(encoding(state, 'state'))))
  expect(run(summarizing(copy as object))).toEqual({ ...summary, notPlain: undefined })
})

test('items keep their numbers when they fill more than one Map', () => {
  const numbering = new Numbering<number>()
  for (let item = 0; item < 300_000; item += 1) numbering.add(-item - 1)
  expect([-1, -300_000, 1].map((item) => numbering.numberOf(item))).toEqual([0, 299_999, -1])
})
