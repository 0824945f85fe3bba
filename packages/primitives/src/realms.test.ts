import { runInNewContext, runInThisContext } from 'node:vm'
import { expect, test } from 'vitest'
import { isError, isMap, isPlainObject, isPromise, isSet } from './realms.ts'

const tests = [isMap, isSet, isError, isPromise, isPlainObject]

test.for([
  ['new Map()', [isMap]],
  ['new (class extends Set {})()', [isSet]],
  ['new TypeError()', [isError]],
  ['Promise.resolve()', [isPromise]],
  ['({})', [isPlainObject]],
  ['[]', []],
  ['new (class {})()', []],
  ['Object.create(null)', []],
  ['Object.create(Object.create(null))', []],
  ['null', []],
  ['"Map"', []],
] as const)('%s has the same type in every realm', ([code, passed]) => {
  for (const value of [runInThisContext(code), runInNewContext(code)])
    expect(tests.filter((is) => is(value))).toEqual(passed)
})
