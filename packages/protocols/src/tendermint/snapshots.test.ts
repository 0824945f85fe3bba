import { expect, test } from 'vitest'
import { ScriptedValidators } from './testing/scripted-validators.ts'

test('all validators take the same snapshots, and the next block carries the hash', () => {
  const world = new ScriptedValidators({ parameters: { snapshotBlocks: 2, trailingBlocks: 0 } })
  for (let sequence = 1; sequence <= 5; sequence += 1) {
    world.write(`${sequence}`, { client: 1, sequence })
    world.deliverAll()
  }
  const carried = world.node(0).commits.map(({ block }) => block.stateHash.length > 0)
  expect(world.node(0).discarded).toBe(4)
  expect(carried).toEqual([true])
  for (const id of [1, 2, 3]) expect(world.node(id).snapshot).toEqual(world.node(0).snapshot)
})
