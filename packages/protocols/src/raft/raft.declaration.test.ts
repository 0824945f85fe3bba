import { parameterValues } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { raft } from './raft.declaration.ts'
import { raftParameters } from './raft.parameters.ts'
import { ScriptedCluster } from './testing/scripted-cluster.ts'

test('every parameter’s default is within its limits', () => {
  const initial = parameterValues(raftParameters)
  expect(parameterValues(raftParameters, initial)).toEqual(initial)
})

test('Raft needs a majority of correct servers', () => {
  expect([1, 2, 3, 4, 5].map((nodes) => raft.resilience.maximumFaulty(nodes))).toEqual([
    0, 0, 1, 1, 2,
  ])
})

test('roles follow from a server’s state, and learners from the configuration', () => {
  const cluster = new ScriptedCluster({
    nodes: 4,
    parameters: { initialVoters: 2, initialLearners: 1 },
  })
  const roles = () => cluster.nodes.map((id) => raft.roleOf(cluster.node(id)))
  cluster.timeout(0, 'election')
  expect(roles()).toEqual(['candidate', 'follower', 'learner', 'follower'])
  cluster.deliverAll()
  expect(roles()).toEqual(['leader', 'follower', 'learner', 'follower'])
})

test('a workload’s requests map to Raft commands', () => {
  const { command } = raft.node.schema
  const body = Uint8Array.of(1)
  for (const requested of [
    raft.requests.write?.(body),
    raft.requests.read?.(body, true),
    raft.requests.read?.(body, false),
    raft.requests.configure?.([0, 1], [2]),
    raft.requests.transfer?.(undefined),
  ]) {
    expect(command.size(requested as never)).toBeGreaterThan(0)
  }
})
