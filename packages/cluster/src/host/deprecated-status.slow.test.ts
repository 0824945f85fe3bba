import { defineProtocol, Experiment, planOf, protocolNamed } from '@quorate/core'
import { Raft } from '@quorate/core/protocols'
import { expect, test } from 'vitest'
import { statusFromFieldNames } from './deprecated-status.ts'

test("a user's protocol built on Raft has Raft's status without declaring it", () => {
  const protocol = defineProtocol({
    name: 'on-raft',
    family: 'crash',
    shape: 'log',
    node: Raft,
    requests: {},
  })
  const { world } = new Experiment(planOf({ protocol: 'raft', for: '3s' })).complete()
  const nodes = [...world.alive().values()]
  const statuses = nodes.map((node) => statusFromFieldNames(protocol as never, node))
  expect(nodes.map((node) => protocolNamed('raft')?.statusOf?.(node))).toMatchObject(statuses)
  expect(statuses.filter(({ isLeader }) => isLeader)).toHaveLength(1)
})
