import type { CheckWorld } from '@quorate/protocol-api'
import { raft } from '@quorate/protocols/raft/raft.declaration'
import { describe, expect, test } from 'vitest'
import { explore, worldOptions } from '../index.ts'

const world = raft.worlds?.find(
  ({ name }) => name === 'a lease read during an election',
) as CheckWorld
const { driftPpm: _, ...withoutDrift } = world
const brokenIn = (changed: CheckWorld) => explore(worldOptions(raft, changed)).violation?.property

describe('a lease', () => {
  test('is safe if no timer fires early, and the drift is within what the protocol assumes', () => {
    expect(brokenIn(world)).toBeUndefined()
  })

  test('is not safe if the clocks drift more', () => {
    expect(brokenIn({ ...world, driftPpm: [-1_010, 1_000, 1_000] })).toBe('linearizability')
  })

  test('is not safe if the leader’s clock stands still while the others’ timers fire', () => {
    expect(brokenIn({ ...withoutDrift, clock: 'deadlines' })).toBe('linearizability')
  })
})

test('a global clock needs a drift for all nodes or none, and disables reductions', () => {
  expect(() => brokenIn({ ...world, driftPpm: [1] })).toThrow('one for each of the 3 nodes')
  expect(() => brokenIn({ ...world, clock: 'still' })).toThrow("driftPpm needs the clock 'global'")
  expect(() => explore({ ...worldOptions(raft, world), symmetry: 'nodes' })).toThrow('global clock')
})
