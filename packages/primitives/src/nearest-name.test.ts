import { expect, test } from 'vitest'
import { didYouMean } from './nearest-name.ts'

const known = ['raft', 'paxos', 'multi-paxos', 'heartbeatMs', 'crash']

test.each([
  ['rafft', 'raft'],
  ['RAFT', 'raft'],
  ['raf', 'raft'],
  ['multipaxos', 'multi-paxos'],
  ['paxso', 'paxos'],
  ['heartbeat_ms', 'heartbeatMs'],
  ['carsh', 'crash'],
])('for %s suggests %s', (name, meant) => {
  expect(didYouMean(name, known)).toBe(` (Did you mean ${meant}?)`)
})

test.each(['', 'moon', 'xy', 'a'.repeat(1_000_000)])(
  'suggests nothing if no name is similar',
  (name) => {
    expect(didYouMean(name, known)).toBe('')
  },
)
