import { Random } from '@quorate/primitives/random'
import { expect, test } from 'vitest'
import { machine, type ParameterDeclaration, type Protocol, union } from '../contract/index.ts'
import { smallCounts } from './small-counts.ts'
import { drawValuesToTry } from './values-to-try.ts'

const count = (valuesToTry: readonly number[]): ParameterDeclaration => ({
  what: 'a count',
  unit: 'entries',
  initial: 64,
  minimum: 1,
  maximum: 100,
  valuesToTry,
})

function nodeWith(parameters: { readonly [name: string]: ParameterDeclaration }) {
  const none = union({})
  return machine({ state: {}, message: none, record: none, command: none, timers: [], parameters })
}

const protocol = {
  shape: 'log',
  node: nodeWith({ batchSize: count([]), low: count([1, 8]), high: count([4, 90]) }),
  checkParameters({ low = 0, high = 0 }: { readonly [name: string]: number }) {
    if (low > high) throw new RangeError('low exceeds high')
  },
} as unknown as Protocol

function drawn(draw: typeof drawValuesToTry, given = {}): string[] {
  const draws = Array.from({ length: 100 }, (_, seed) => draw(protocol, 3, given, new Random(seed)))
  return [...new Set(draws.map((values) => Object.entries(values).join(' ')))].sort()
}

test('every combination of declared values that the protocol accepts is drawn', () => {
  expect(drawn(drawValuesToTry)).toEqual([
    'high,90',
    'low,1',
    'low,1 high,4',
    'low,1 high,90',
    'low,8',
    'low,8 high,90',
  ])
})

test('a given value stays, and restricts the others', () => {
  expect(drawn(drawValuesToTry, { high: 5 })).toEqual(['low,1'])
})

test('nothing is guessed for a parameter that declares its values, even if it declares none', () => {
  expect(drawn((protocol, ...rest) => smallCounts({ protocol }, ...rest))).toEqual([''])
})

test.each([
  [[1, 101], 'parameter size has 101 in valuesToTry: it must be 1 to 100 entries'],
  [[1.5], 'parameter size has 1.5 in valuesToTry: it must be a whole number (entries)'],
  [['2'], 'parameter size: valuesToTry must be a list of numbers'],
  [2, 'parameter size: valuesToTry must be a list of numbers'],
])('the schema refuses %j as the values to try', (values, message) => {
  expect(() => nodeWith({ size: count(values as number[]) })).toThrow(message)
})

test('the schema refuses a misspelt valuesToTry', () => {
  const size = { ...count([]), valueToTry: [1] }
  expect(() => nodeWith({ size })).toThrow('has the key valueToTry: write valuesToTry')
})
