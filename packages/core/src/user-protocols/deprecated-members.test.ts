import { expect, test } from 'vitest'
import { makeKnown } from '../deprecated/own-protocols.ts'
import { campaignScenario, planOf } from '../experiments/index.ts'
import type { Looks, Protocol } from '../model/index.ts'
import { raft } from '../protocols/raft/raft.protocol.ts'
import { defineProtocol } from './define-protocol.ts'
import { FirstCome } from './testing/first-come.ts'

const faults = { sides: [[0]], down: [], paused: [] }

test('a protocol may be declared with the member names of 0.2.0', () => {
  const looks: Looks<FirstCome> = {
    glance: () => ({ standing: 'follows', role: 'waits' }),
    message: () => ({ sense: 'asks', text: 'asks' }),
    hearsay: () => [],
    tell: (_, { liars }) => ({ title: `Liars: ${liars.length}.`, reason: '' }),
  }
  const protocol = defineProtocol({
    name: 'old-members',
    family: 'crash',
    shape: 'decision',
    node: FirstCome,
    usualNodes: 6,
    variety: () => ({ nodes: 2 }),
    looks,
  })
  expect(planOf({ protocol }).nodes).toBe(6)
  expect(campaignScenario('old-members', 1).nodes).toBe(2)
  expect(protocol.narrate(new Map(), { byzantine: [0] })).toBe('Liars: 1.')
  expect(protocol.looks?.tell(new Map(), { ...faults, liars: [0] }).title).toBe('Liars: 1.')
  expect(protocol.presentation?.relayedOrders).toBe(looks.hearsay)
  expect(protocol.looks?.hearsay).toBe(looks.hearsay)
})

test("the catalogue's protocols still have those members", () => {
  expect(raft.usualNodes).toBe(5)
  expect(raft.beyond).toBe(raft.brokenAssumptions)
  expect(raft.looks?.glance).toBe(raft.presentation?.summary)
})

test('either name overrides a member of a protocol that is spread', () => {
  const nodesOf = (protocol: Protocol) => planOf({ protocol }).nodes
  const base = raft as unknown as Protocol
  expect(nodesOf({ ...base, name: 'raft-old', usualNodes: 7 })).toBe(7)
  expect(nodesOf({ ...base, name: 'raft-new', defaultNodes: 3 })).toBe(3)
  makeKnown({ ...base, name: 'raft-known', usualNodes: 4 })
  expect(planOf({ protocol: 'raft-known' }).nodes).toBe(4)
})
