import { bool, bytes, list, machine, natural, nodeId, union } from '@quorate/protocol-api'
import type { RequestId } from '@quorate/protocol-api/contract/identity'
import { defineProtocol } from '@quorate/protocols/define-protocol'
import { expect, test } from 'vitest'
import { check } from './check.ts'

const done = { kind: 'done', result: new Uint8Array() } as const
const deep = { search: 'deep', steps: 1_000_000, threads: 1 } as const

/** Only node 0 takes writes. Every node takes membership changes, and mishandles the second. */
class SecondChange extends machine({
  state: { changes: natural },
  message: union({}),
  record: union({}),
  command: union({ write: { body: bytes }, configure: { voters: list(nodeId) } }),
  timers: [],
  parameters: {},
}) {
  start(): void {}
  timeout(): void {}
  apply(): void {}
  receive(): void {}

  propose({ kind }: { kind: string }, request: RequestId): void {
    if (kind === 'configure' && ++this.changes > 1) throw new Error('the second change')
    if (kind === 'configure' || this.host.self === 0) this.host.reply(request, done)
    else this.host.reply(request, { kind: 'refused', reason: 'not the leader', leader: 0 })
  }
}

const secondChange = {
  family: 'crash',
  shape: 'none',
  node: SecondChange,
  invariants: [{ property: 'anything', broken: () => undefined }],
  requests: {
    write: (body: Uint8Array) => ({ kind: 'write', body }),
    configure: (voters: readonly number[]) => ({ kind: 'configure', voters: [...voters] }),
  },
}

test.for([
  {
    name: 'controller-changes',
    roles: { replica: { count: 2, commands: ['write'] }, controller: { commands: ['configure'] } },
  },
  { name: 'synchronous-changes', synchrony: 'synchronous' },
  { name: 'foreign-voters', membershipOf: () => ({ voters: [9], learners: [], oldVoters: [] }) },
])('the deep search sends membership changes to $name', async (members) => {
  const { name } = defineProtocol({ ...secondChange, ...members } as never)
  const { verdict, because } = await check(name, deep)
  expect([verdict, because]).toEqual(['violated', expect.stringContaining('the second change')])
})

test('an exhaustive search says that it has not tried the changes of its world', async () => {
  const world = { name: 'two', nodes: 3, commands: [{ write: 'a' }] }
  const worlds = [{ ...world, bounds: { membershipChanges: 2 } }]
  const { name } = defineProtocol({ ...secondChange, name: 'own-changes', worlds } as never)
  const { leftOut } = await check(name, { search: 'breadth-first' })
  expect(leftOut).toContain('membership changes, which only the deep search tries')
})

test.for([
  { name: 'completes-changes', outcome: done, reached: true },
  {
    name: 'refuses-changes',
    outcome: { kind: 'refused', reason: 'no', leader: 0 },
    reached: false,
  },
] as const)('the evidence says whether a change was completed: $name', async (row) => {
  class Answers extends SecondChange {
    override propose({ kind }: { kind: string }, request: RequestId): void {
      this.changes += 1
      this.host.reply(request, kind === 'configure' ? row.outcome : done)
    }
  }
  const { name } = defineProtocol({ ...secondChange, name: row.name, node: Answers } as never)
  const { evidence } = await check(name, deep)
  expect(evidence).toContainEqual({ name: 'a completed membership change', reached: row.reached })
})

test.for([
  [{ membershipOf: () => ({ voters: [0], learners: [] }) }, 'membershipOf', 'no array oldVoters'],
  [{ viewOf: () => 1n }, 'viewOf', 'it returned 1n, but must return a number'],
] as const)('an unusable result is described: %#', ([members, member, message]) => {
  const protocol = defineProtocol({
    ...secondChange,
    name: `bad-${member.toLowerCase()}`,
    ...members,
  } as never)
  expect(() => protocol[member]?.({} as never)).toThrow(message)
})

test('a declaration with only requests.configure keeps its writes', () => {
  const { configure } = secondChange.requests
  const members = { ...secondChange, name: 'only-configure', requests: { configure } }
  const { requests } = defineProtocol(members as never)
  const body = Uint8Array.of(1)
  expect(requests.write?.(body)).toEqual({ kind: 'write', body })
  expect(requests.configure?.([1], [])).toEqual({ kind: 'configure', voters: [1] })
})

class CountsWrites extends SecondChange {
  override propose(_: unknown, request: RequestId): void {
    if (++this.changes > 1) throw new Error('written twice')
    this.host.reply(request, done)
  }
}

test('a world with one request gets its repeat only within the bound', async () => {
  const verdictWith = async (repeats: number) => {
    const worlds = [{ name: 'one', nodes: 3, commands: [{ write: 'a' }], bounds: { repeats } }]
    const members = { ...secondChange, name: `repeats-${repeats}`, node: CountsWrites, worlds }
    const { name } = defineProtocol(members as never)
    return (await check(name, { ...deep, world: 'one' })).verdict
  }
  expect(await verdictWith(1)).toBe('violated')
  expect(await verdictWith(0)).not.toBe('violated')
})

/** Node 0 answers at once. Each other node notes the request only after the order of node 0. */
class EarlyAnswer extends machine({
  state: { isOrdered: bool, hasRequest: bool },
  message: union({ order: {} }),
  record: union({}),
  command: union({ ping: {} }),
  timers: [],
  parameters: {},
}) {
  start(): void {}
  timeout(): void {}
  apply(): void {}

  receive(): void {
    this.isOrdered = true
  }

  propose(_: unknown, request: RequestId): void {
    if (request.client !== 0 || request.sequence !== 1) return
    this.hasRequest = this.isOrdered
    if (this.host.self !== 0) return
    this.host.reply(request, done)
    if (!this.isOrdered) this.broadcast({ kind: 'order' })
    this.isOrdered = true
  }
}

test('the retries after the reply of a Byzantine node do not count as repeats', async () => {
  const broken = (nodes: ReadonlyMap<number, EarlyAnswer>) =>
    [1, 2, 3].every((node) => nodes.get(node)?.hasRequest)
      ? { nodes: [1, 2, 3], message: 'all have it' }
      : undefined
  const { name } = defineProtocol({
    name: 'early-answer',
    family: 'byzantine',
    shape: 'none',
    node: EarlyAnswer,
    retries: true,
    invariants: [{ property: 'not all backups', broken }],
  })
  expect((await check(name, deep)).because).toContain('all have it')
})
