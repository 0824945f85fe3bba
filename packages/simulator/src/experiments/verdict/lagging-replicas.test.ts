import { expect, test } from 'vitest'
import type { Simulator } from '../../simulation/simulator.ts'
import { LaggingReplicas } from './lagging-replicas.ts'

interface Follower {
  /** The follower's index once the leader has committed this one. */
  readonly indexAt: (index: number) => number
  readonly getsMessages?: boolean
  readonly gapSeconds?: number
}

/** The lag of node 1, in seconds, after node 0 has committed 100 entries. */
function lagSecondsOf({ indexAt, getsMessages = true, gapSeconds = 1 }: Follower): number {
  const deliveryListeners: ((to: number, from: number) => void)[] = []
  const correct = () => new Map([0, 1].map((node) => [node, {}]))
  const simulator = {
    options: { nodes: 2, protocol: {} },
    nowMicros: 0,
    deliveryListeners,
    correct,
  }
  const replicas = new LaggingReplicas(simulator as unknown as Simulator)
  replicas.restart()
  for (let index = 1; index <= 100; index++) {
    simulator.nowMicros += gapSeconds * 1e6
    replicas.reached(0, index)
    if (getsMessages || index < 5) deliveryListeners[0]?.(1, 0)
    if (indexAt(index) > indexAt(index - 1)) replicas.reached(1, indexAt(index))
  }
  return (replicas.longest()?.micros ?? 0) / 1e6
}

const stopsAtTwo = (index: number) => Math.min(index, 2)

test('a follower that stops committing lags for as long as the log grows', () => {
  expect(lagSecondsOf({ indexAt: stopsAtTwo })).toBe(98)
})

test('a node that never commits is no replica', () => {
  expect(lagSecondsOf({ indexAt: () => 0 })).toBe(0)
})

test('a removed member is no replica', () => {
  expect(lagSecondsOf({ indexAt: stopsAtTwo, getsMessages: false })).toBe(0)
})

test('a follower that is one entry late does not lag, however rare the entries are', () => {
  expect(lagSecondsOf({ indexAt: (index) => Math.min(index - 1, 98), gapSeconds: 600 })).toBe(1)
})

test('a lag ends at the next checkpoint', () => {
  expect(lagSecondsOf({ indexAt: (index) => (index < 97 ? stopsAtTwo(index) : 97) })).toBe(3)
})
