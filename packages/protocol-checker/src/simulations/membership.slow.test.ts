import { bytes, machine, type NodeId, natural, type RequestId, union } from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol'
import { Raft } from '@quorate/protocols/raft/raft'
import { raft } from '@quorate/protocols/raft/raft.declaration'
import { Experiment, planOf, type Scenario } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'
import { drawScenario } from './scenarios.ts'
import { SimulationBatch } from './simulation-batch.ts'

const reportOf = (scenario: Scenario) => new Experiment(planOf(scenario)).complete().report(0)

const { name: protocol } = defineProtocol({
  name: 'changing-members',
  family: 'crash',
  shape: 'log',
  node: Raft,
  roles: raft.roles,
  roleOf: raft.roleOf,
  leader: 'leader',
  requests: raft.requests,
  membershipOf: (node) => node.configuration,
})

test('a leader that is cut off and its successor are both asked for a change', () => {
  const reports = [2, 7, 12, 17, 22, 27].map((index) =>
    reportOf(drawScenario({ protocol, parameters: {}, seed: 1 }, index)),
  )
  const askedNodes = reports.map(
    ({ requests = [] }) => new Set(requests.flatMap((line) => / at (\d)@/.exec(line)?.[1] ?? [])),
  )
  expect(askedNodes.filter(({ size }) => size > 1).length).toBeGreaterThan(2)
  expect(reports.map(({ verdict }) => verdict)).not.toContain('violated')
})

test('no progress is demanded without a majority of the current voters', () => {
  const scenario = { protocol, nodes: 5, requests: ['configure 0,1,2@3s'], thinkTime: '1s' }
  const after = (crash: string) => reportOf({ ...scenario, faults: [crash], for: '80s' })
  expect(after('crash:0,1@6s')).toMatchObject({
    verdict: 'inconclusive',
    because: expect.stringContaining('2 of the voters 0, 1, 2 are down'),
  })
  expect(after('crash:0,3@6s').verdict).toBe('held')
})

test('two of three voters that stay down are neither blamed nor taken for fixed leaders', () => {
  const parameters = { initialVoters: 3 }
  for (let first = 4; first < 60; first += 5) {
    const batch = new SimulationBatch({ protocol, parameters, nodes: 5, seed: 1, first, work: 1 })
    while (!batch.advance());
    const { failure, neededNodes } = batch.result()
    expect([failure, neededNodes]).toEqual([undefined, []])
  }
})

/** Node 0 commits every write by itself. Node 2 stops following it after the first entry, but still gets its messages. */
class Leaving extends machine({
  state: { index: natural },
  message: union({ committed: { index: natural } }),
  record: union({}),
  command: union({ write: { body: bytes } }),
  timers: [],
  parameters: {},
}) {
  propose(_: unknown, request: RequestId): void {
    if (this.host.self !== 0)
      return this.host.reply(request, { kind: 'refused', reason: 'not the leader', leader: 0 })
    this.commit(this.index + 1)
    this.broadcast({ kind: 'committed', index: this.index })
    this.host.reply(request, { kind: 'done', result: new Uint8Array() })
  }

  receive(_: NodeId, { index }: { index: number }): void {
    if (this.host.self !== 2 || index === 1) this.commit(index)
  }

  commit(index: number): void {
    this.index = index
    const command = new Uint8Array()
    this.host.output({
      kind: 'committed',
      index,
      term: 1,
      command,
      request: undefined,
      applied: false,
    })
  }

  start(): void {}

  timeout(): void {}

  apply(): void {}
}

test.for([
  [[0, 1], 'held'],
  [[0, 1, 2], 'violated'],
] as const)(
  'with the voters %j, a run in which node 2 stays behind has %s',
  ([voters, verdict]) => {
    const { name } = defineProtocol({
      name: `leaving-${voters.length}`,
      family: 'crash',
      shape: 'log',
      node: Leaving,
      membershipOf: ({ index }) => ({
        voters: index > 1 ? voters : [0, 1, 2],
        learners: [],
        oldVoters: [],
      }),
    })
    const properties = ['replicas catch up']
    expect(reportOf({ protocol: name, properties, thinkTime: '100ms', for: '80s' }).verdict).toBe(
      verdict,
    )
  },
)
