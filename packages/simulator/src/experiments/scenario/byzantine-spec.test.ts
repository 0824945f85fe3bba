import { raft } from '@quorate/protocols/raft/raft.declaration'
import { expect, test } from 'vitest'
import { checkFaults, parseByzantine } from './byzantine-spec.ts'
import { formatStrategy } from './format-strategy.ts'

const attacks = [{ name: 'lie', what: 'it lies', node: raft.node, inChaos: true }]
const byzantine = {
  ...raft,
  family: 'byzantine',
  attacks,
  resilience: { bound: 'n > 3f', maximumFaulty: (nodes: number) => Math.floor((nodes - 1) / 3) },
} as const

test('a strategy survives a round trip through text', () => {
  const specs = [
    '0=silent',
    '1=delayed:20ms',
    '2=twins:3s',
    '3=corrupting:25%',
    '4=lie',
    '5=lying:50%@2s',
  ]
  const strategies = parseByzantine(specs, 6, byzantine as never)
  expect([...strategies].map(([node, strategy]) => `${node}=${formatStrategy(strategy)}`)).toEqual(
    specs,
  )
})

test('an omitted setting has its default value', () => {
  const strategies = parseByzantine(
    ['0=delayed', '1=twins', '2=corrupting', '3=lying'],
    4,
    raft as never,
  )
  expect([...strategies.values()].map(formatStrategy)).toEqual([
    'delayed:500ms',
    'twins:500ms',
    'corrupting:10%',
    'lying:10%',
  ])
})

test('exceeding the fault tolerance requires an explicit option', () => {
  const two = parseByzantine(['0=silent', '1=silent'], 4, byzantine as never)
  expect(() => checkFaults(two, 4, byzantine as never, false)).toThrow(
    'byzantine: 2 of 4 nodes, and Raft (n > 3f) tolerates 1: name fewer, or allow it with --allow-excess-faults',
  )
  checkFaults(two, 4, byzantine as never, true)
  checkFaults(two, 7, byzantine as never, false)
})
