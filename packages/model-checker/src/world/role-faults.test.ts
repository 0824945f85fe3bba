import type { CheckWorld, NodeId, Roles } from '@quorate/protocol-api'
import { bool, machine, membersOf, nodeSet, roleOf, union } from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol/define-protocol'
import { expect, test } from 'vitest'
import { DeepSearch } from '../deep/deep-search.ts'
import { GoalCheck } from '../liveness/goal-check.ts'
import { Exploration, explore } from '../search/exploration.ts'
import { worldOptions } from '../setup/world-options.ts'

/** Once a client has asked it, the writer retries until `needed` stores have answered. */
function storing(
  store: Roles[string],
  needed: number,
  writer: Roles[string] = { crashes: 'never' },
) {
  class Storing extends machine({
    state: { isAsked: bool, answers: nodeSet },
    message: union({ write: {}, written: {} }),
    record: union({}),
    command: union({ put: {} }),
    timers: ['retry'],
    parameters: {},
  }) {
    start(): void {}
    apply(): void {}
    propose(): void {
      if (roleOf(this.host) !== 'writer') throw new Error('a store got a request')
      this.isAsked = true
      this.timeout()
    }
    timeout(): void {
      if (this.answers.size >= needed) return
      for (const node of membersOf(this.host, 'store')) this.host.send(node, { kind: 'write' })
      this.host.setTimer('retry', 1_000_000)
    }
    receive(from: NodeId, { kind }: { readonly kind: string }): void {
      if (kind === 'write') this.host.send(from, { kind: 'written' })
      else this.answers.add(from)
    }
  }
  const goal = {
    property: 'written',
    whenever: ({ nodes }: { nodes: ReadonlyMap<NodeId, Storing> }) =>
      nodes.get(0)?.isAsked === true,
    eventually: ({ nodes }: { nodes: ReadonlyMap<NodeId, Storing> }) =>
      (nodes.get(0)?.answers.size ?? 0) >= needed,
  }
  const protocol = defineProtocol({
    name: 'storing',
    family: 'crash',
    shape: 'none',
    crashes: 'stop',
    node: Storing,
    roles: { writer: { ...writer, commands: ['put'] }, store: { count: 3, ...store } },
    goals: [goal],
    worlds: [],
  })
  const optionsIn = (changes: Partial<CheckWorld> = {}) =>
    worldOptions(protocol, {
      name: 'one write',
      nodes: 4,
      commands: [{ command: { kind: 'put' } }],
      bounds: { crashes: 2 },
      ...changes,
    })
  return { protocol, goal, optionsIn }
}

const stops = { crashes: 'stop', maxFaulty: 1 } as const
const recovers = { crashes: 'recover', maxFaulty: 1 } as const

function searchDeeply(options: ConstructorParameters<typeof DeepSearch>[0]) {
  const search = new DeepSearch(options, { seed: 1, steps: 30_000, liveness: true })
  while (search.advance(Number.POSITIVE_INFINITY));
  return search.result()
}

test('only the crashes and restarts that the roles allow happen', () => {
  const states = (...declared: Parameters<typeof storing>) =>
    explore(storing(...declared).optionsIn({ commands: [], bounds: { crashes: 'any' } }))
      .uniqueStates
  expect(states({ crashes: 'never' }, 2)).toBe(1)
  expect(states(stops, 2)).toBe(1 + 3)
  expect(states(recovers, 2)).toBe(2 ** 3)
  expect(states(stops, 2, { crashes: 'recover' })).toBe(2 * (1 + 3))
})

test('a Byzantine node counts against the crashes of its role', () => {
  const options = storing(stops, 2).optionsIn({ commands: [], twins: [{ node: 1 }] })
  expect(explore(options).uniqueStates).toBe(1)
})

test.each([
  [stops, 2, 'held'],
  [stops, 3, 'violated'],
  [recovers, 2, 'held'],
  [recovers, 3, 'violated'],
  [{ crashes: 'recover' }, 3, 'held'],
] as const)('stores %o, of which the writer needs %i: progress is %s', (store, needed, verdict) => {
  const { protocol, goal, optionsIn } = storing(store, needed)
  const exploration = new Exploration(optionsIn())
  while (exploration.advance(Number.POSITIVE_INFINITY));
  expect(exploration.result().verdict).toBe('held')
  const check = new GoalCheck(exploration, protocol, goal)
  while (check.advance(Number.POSITIVE_INFINITY));
  expect(check.result().verdict).toBe(verdict)
  expect(searchDeeply(optionsIn() as never).violation?.property).toBe(
    verdict === 'violated' ? 'written' : undefined,
  )
})

test('a request for all nodes goes to the role that serves it', () => {
  const options = storing(stops, 2).optionsIn({
    commands: [{ command: { kind: 'put' }, node: 'all' }],
  })
  expect(options.commands?.map(({ node }) => node)).toEqual([0])
})

test('symmetry reduction permutes only the nodes of one role', () => {
  const options = storing(stops, 2).optionsIn({ commands: [] })
  const exploration = new Exploration({ ...options, symmetry: 'nodes' })
  expect(exploration.graph().setup.symmetry?.group).toBe(6)
})

test('a world that contradicts the roles is refused', () => {
  const { optionsIn } = storing(stops, 2)
  expect(() => optionsIn({ nodes: 3 })).toThrow("the protocol's roles need 4")
  expect(() => explore(optionsIn({ opening: [{ crash: 1 }, { crash: 2 }] }))).toThrow(
    'the role store does not tolerate this crash',
  )
  expect(() => explore(optionsIn({ opening: [{ crash: 1 }, { restart: 1 }] }))).toThrow(
    'a node with the role store never restarts',
  )
})
