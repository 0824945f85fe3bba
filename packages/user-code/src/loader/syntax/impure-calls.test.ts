import { expect, test } from 'vitest'
import { factsOf } from './cached-facts.ts'
import { mayHaveImpureCall } from './impure-calls.ts'

test.for<[string, string[]]>([
  ['const a = 1\nuse("https://a", Date.now())', ['2 Date.now()']],
  ['globalThis.Math["random"](); new Date', ['1 Math.random()', '1 new Date()']],
  ['new Date(5); clock.Date.now(); "Math.random()" /* \n Date.now() */', []],
])('the impure calls of %j are found', ([code, expected]) => {
  expect(mayHaveImpureCall(code)).toBe(true)
  expect(factsOf(code).impureCalls.map(({ line, call }) => `${line} ${call}`)).toEqual(expected)
})
