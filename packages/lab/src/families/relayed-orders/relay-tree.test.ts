import { expect, test } from 'vitest'
import { recordRun } from '../testing/record-run.ts'
import { relayTreeAt } from './relay-tree.ts'

test('relayed copies of an order are its children in the tree', () => {
  const recording = recordRun({
    protocol: 'byzantine-generals',
    nodes: 4,
    seed: 2,
    byzantine: ['3=relays-opposite'],
  })
  const relayedOrders = recording.family.relayedOrders?.[1] ?? []
  const [order] = relayTreeAt(relayedOrders, recording.toMicros)
  expect(order).toMatchObject({ path: [0], said: 'attack', taken: 'attack' })
  expect(order?.children.map(({ path, said }) => [path.join(), said])).toEqual([
    ['0,2', 'attack'],
    ['0,3', 'retreat'],
  ])
  expect(relayTreeAt(relayedOrders, 0).flatMap(({ said }) => said ?? [])).toEqual([])
})
