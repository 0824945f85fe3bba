import { expect, test } from 'vitest'
import { type NodeEvent, RegtestNode } from './regtest-node.ts'

const anyone = Uint8Array.of(0x51)

function started(seed = 'a seed'): RegtestNode {
  const node = new RegtestNode({ seed, time: 1_800_000_000 })
  node.start()
  return node
}

function mine(node: RegtestNode, count: number): void {
  for (let i = 0; i < count; i += 1) node.mine({ payTo: anyone })
}

test('the same seed gives the same blocks, another seed gives others', () => {
  const [one, same, other] = [started(), started(), started('another seed')]
  for (const node of [one, same, other]) mine(node, 20)
  expect(one.tip.height).toBe(20)
  expect(same.tip.id).toBe(one.tip.id)
  expect(other.tip.id).not.toBe(one.tip.id)
})

test('a longer branch causes a reorg, and the history follows it', () => {
  const node = started()
  mine(node, 10)
  const lost = node.tip
  const events: NodeEvent[] = []
  node.watch((event) => events.push(event))
  let end = node.tip.ancestor(8)
  for (let i = 0; i < 3; i += 1) end = node.mine({ payTo: anyone, parent: end })
  expect(node.tip).toBe(end)
  expect(node.blockAt(10)).toBe(end.parent)
  expect(events).toEqual([
    {
      kind: 'tip',
      disconnected: [lost, lost.parent],
      connected: [end.ancestor(9), end.ancestor(10), end],
    },
  ])
  const coinbase = node.machine.bodyOf(lost)?.transactions[0]
  expect(node.history.get(coinbase?.id ?? '')).toBeUndefined()
})

test('block timestamps follow the mock time', () => {
  const node = started()
  node.clock.set(1_900_000_000)
  mine(node, 1)
  expect(node.tip.header.time).toBe(1_900_000_000)
})
