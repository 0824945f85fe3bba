import { machine, type NodeId, natural, union } from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol'
import { expect, test } from 'vitest'
import { getsMembershipEpisodes } from './membership-episode.ts'
import { SimulationBatch } from './simulation-batch.ts'

/** Each node reads nine chunks from node 0, one after the other. */
class Chunks extends machine({
  state: { last: natural },
  message: union({ get: { index: natural }, chunk: { index: natural } }),
  record: union({}),
  command: union({}),
  timers: [],
  parameters: {},
}) {
  timeout(): void {}
  apply(): void {}
  propose(): void {}

  start(): void {
    if (this.host.self !== 0) this.host.send(0, { kind: 'get', index: 1 })
  }

  receive(from: NodeId, { kind, index }: { kind: string; index: number }): void {
    if (kind === 'get') return this.host.send(from, { kind: 'chunk', index })
    this.last = Math.max(this.last, index)
    if (index < 9) this.host.send(from, { kind: 'get', index: index + 1 })
  }
}

const chunks = defineProtocol({
  name: 'chunks',
  family: 'crash',
  shape: 'none',
  node: Chunks,
  invariants: [{ property: 'anything', broken: () => undefined }],
})

test('a finite exchange is no storm, although its messages double when all are duplicated', () => {
  const task = { protocol: chunks.name, parameters: {}, seed: 1, first: 0, work: 60_000 }
  const batch = new SimulationBatch(task)
  while (!batch.advance());
  const { storm, cutShort } = batch.result()
  expect(cutShort).toBeGreaterThan(0)
  expect(storm).toBeUndefined()
})

test('a protocol with one role gets no changes around an election', () => {
  const changing = {
    ...chunks,
    leader: 'leader',
    requests: { configure: () => undefined },
    membershipOf: () => ({ voters: [], learners: [], oldVoters: [] }),
  }
  const getsEpisodes = (roles: string[]) => getsMembershipEpisodes({ ...changing, roles } as never)
  expect([getsEpisodes(['leader']), getsEpisodes(['leader', 'follower'])]).toEqual([false, true])
})
