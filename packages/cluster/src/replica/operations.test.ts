import { expect, test } from 'vitest'
import { BadRequestError } from '../client/client-errors.ts'
import { memberIdOf } from './operations.ts'

test('an address that two members are listed at is refused, and their ids still work', () => {
  const members = [
    { id: 0xan, address: '127.0.0.1:7001', isReachable: true },
    { id: 0xbn, address: '127.0.0.1:7001', isReachable: false },
    { id: 0xcn, address: '127.0.0.1:7002', isReachable: true },
  ]
  const ambiguous = () => memberIdOf('127.0.0.1:7001', members)
  expect(ambiguous).toThrow(BadRequestError)
  expect(ambiguous).toThrow('a (reachable), b (unreachable)')
  expect(['b', '127.0.0.1:7002'].map((member) => memberIdOf(member, members))).toEqual(['b', 'c'])
})
