import { stores } from '@quorate/protocols/testing/stores'
import { expect, test } from 'vitest'
import { Experiment, planOf } from '../../experiments/index.ts'
import { formatFault } from './fault-spec.ts'

const planWith = (...faults: string[]) => planOf({ protocol: stores.name, faults, for: '1s' })
const upAfter = (...faults: string[]) => [
  ...new Experiment(planWith(...faults)).complete().world.alive().keys(),
]

test('a declared role has all its nodes, also those that are down', () => {
  expect(upAfter('crash:store@100ms')).toEqual([0])
  expect(upAfter('crash:all@100ms', 'restart:store@200ms')).toEqual([1, 2, 3])
})

test('a node is named by its role and its id, in any case', () => {
  expect(upAfter('crash:clustercontroller,store-2@100ms')).toEqual([1, 3])
  expect(planWith('cut:store-3>clusterController@1s').faults.map(formatFault)).toEqual([
    'cut:3>clusterController@1s',
  ])
})

test('random-store hits one store', () => {
  const faults = ['crash:random-store@1s']
  expect(planWith(...faults).faults.map(formatFault)).toEqual(faults)
  for (let seed = 1; seed <= 12; seed += 1) {
    const { world: simulator } = new Experiment(
      planOf({ protocol: stores.name, faults, seed, for: '2s' }),
    ).complete()
    expect([simulator.alive().size, simulator.alive().has(0)]).toEqual([3, true])
  }
})

test('a node of another role is refused', () => {
  expect(() => planWith('crash:store-0@1s')).toThrow(
    "there is no store-0: the number is the node's id, so the role has store-1, store-2 and store-3",
  )
  expect(() => planWith('crash:store2@1s')).toThrow(/not a target.*store-2/)
})

test('Byzantine nodes are named in the same way', () => {
  const nodesOf = (spec: string) => [
    ...planOf({ protocol: stores.name, byzantine: [spec] }).byzantine.keys(),
  ]
  expect(nodesOf('store-2=silent')).toEqual([2])
  expect(nodesOf('store=silent')).toEqual([1, 2, 3])
})
