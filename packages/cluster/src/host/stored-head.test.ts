import { expect, test } from 'vitest'
import { storedHeadOf } from './stored-head.ts'

const headOf = (protocol: object) => storedHeadOf(protocol as never, {} as never)

test('the stored head has the declared height, even if the chain leaves out the genesis block', () => {
  expect(headOf({ heightOf: () => 2, chainOf: () => ['a', 'b'] })).toEqual({ id: 'b', height: 2 })
})

test('the chain is not asked for before the first block, or without heightOf', () => {
  const chainOf = () => expect.unreachable()
  expect(headOf({ heightOf: () => 0, chainOf })).toBeUndefined()
  expect(headOf({ chainOf })).toBeUndefined()
})
