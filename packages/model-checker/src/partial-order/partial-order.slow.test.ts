import { memoized } from '@quorate/primitives/testing/memoized'
import { type Invariant, machine, type Protocol, union } from '@quorate/protocol-api'
import { benOr } from '@quorate/protocols/ben-or/ben-or.declaration'
import { paxos } from '@quorate/protocols/paxos/paxos.declaration'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { type ExploreOptions, explore, replay } from '../index.ts'
import { checkLiveness } from '../liveness/liveness.ts'
import { Exploration } from '../search/exploration.ts'
import { allOutputs } from '../testing/all-outputs.ts'
import { type EndsAndHistories, endsAndHistories } from '../testing/ends-and-histories.ts'
import {
  asked,
  bits,
  decisions,
  proposes,
  reducibleWorlds,
  vote,
  world,
} from '../testing/reducible-worlds.ts'
import { atMostOneElected, Throws, type Vote, VotesTwice } from '../testing/vote.ts'
import { FutureInterference, noDemands } from './future-interference.ts'
import { PartialOrder } from './partial-order.ts'

const anyTime = Number.POSITIVE_INFINITY
interface Seen extends EndsAndHistories {
  readonly states: number
  /** The local states and steps of all nodes. */
  readonly nodeStates: number
  readonly runs: number
}

function see(options: ExploreOptions): Seen {
  const exploration = new Exploration(options)
  exploration.advance(anyTime)
  const { verdict, complete, uniqueStates, nodeStates, runs } = exploration.result()
  expect({ verdict, complete }).toEqual({ verdict: 'held', complete: true })
  return { states: uniqueStates, ...endsAndHistories(exploration), nodeStates, runs }
}

afterEach(() => vi.restoreAllMocks())

describe('the reduction preserves terminal states, histories and the steps of nodes', () => {
  const seeInFull = memoized((name: string) =>
    see(new Map(reducibleWorlds).get(name) as ExploreOptions),
  )

  test.for(reducibleWorlds)('%s', ([name, options]) => {
    const { states, ...full } = seeInFull(name)
    const { states: fewer, ...reduced } = see({ ...options, reduction: 'partial-order' })
    expect(reduced).toEqual(full)
    expect(fewer).toBeLessThanOrEqual(states)
  })

  test.for<[string, () => void]>([
    [
      'a reduction that takes any node',
      () => vi.spyOn(PartialOrder.prototype, 'isPersistent').mockReturnValue(true),
    ],
    [
      'a reduction that ignores new messages',
      () => {
        const { others } = FutureInterference.prototype
        vi.spyOn(FutureInterference.prototype, 'others').mockImplementation(function (
          this: FutureInterference<never>,
          index,
        ) {
          return { ...others.call(this, index), sendNewMessage: false }
        })
      },
    ],
    [
      'a reduction that does not ask what is demanded',
      () => {
        const { others } = FutureInterference.prototype
        vi.spyOn(FutureInterference.prototype, 'others').mockImplementation(function (
          this: FutureInterference<never>,
          index,
        ) {
          return { ...others.call(this, index), demands: noDemands() }
        })
      },
    ],
  ] as [string, () => void][])('%s is caught', ([, plant]) => {
    const full = reducibleWorlds.map(([name]) => seeInFull(name))
    plant()
    let caught = 0
    for (const [i, [, options]] of reducibleWorlds.entries()) {
      const { states: _, ...reduced } = see({ ...options, reduction: 'partial-order' })
      const { states: __, ...expected } = full[i] as Seen
      if (JSON.stringify(reduced) !== JSON.stringify(expected)) caught += 1
      if (caught > 2) break
    }
    expect(caught).toBeGreaterThan(2)
  })
})

describe('a cycle', () => {
  /** Nodes 0 and 1 pass one message back and forth forever. Node 2 may receive a client request. */
  class PingPong extends machine({
    state: {},
    message: union({ ping: {} }),
    record: union({}),
    command: union({ stand: {} }),
    timers: [],
    parameters: {},
  }) {
    start(): void {
      if (this.host.self === 0) this.host.send(1, { kind: 'ping' })
    }
    apply(_record: never): void {}
    timeout(): void {}
    receive(from: number): void {
      this.host.send(from, { kind: 'ping' })
    }
    propose(): void {
      this.host.output({ kind: 'decided', value: Uint8Array.of(1) })
      this.host.send(0, { kind: 'ping' })
    }
  }

  test('does not postpone the events of other nodes forever', () => {
    const options = world({
      nodeClass: PingPong,
      invariants: [],
      nodes: 3,
      commands: asked(2),
      history: allOutputs,
    })
    const { states: _, ...full } = see(options)
    const { states: __, ...reduced } = see({ ...options, reduction: 'partial-order' })
    expect(full.histories).toHaveLength(2)
    expect(reduced).toEqual(full)
  })
})

describe('violations are found', () => {
  const stable: Invariant<Vote> = { ...atMostOneElected, stable: true }
  const mutantOf = (protocol: Protocol, name: string): object => {
    const mutant = protocol.mutants.find((one) => one.name === name)
    if (!mutant) throw new Error(`no mutant ${name}`)
    return { protocol, nodeClass: mutant.node, invariants: [] }
  }
  const twoBallots = { nodes: 3, commands: [proposes(0), proposes(1)], history: decisions }
  test.for<[string, ExploreOptions]>([
    [
      'two elected',
      world({ nodeClass: VotesTwice, invariants: [stable], nodes: 3, bounds: { timeouts: 2 } }),
    ],
    [
      'an assertion',
      world({ nodeClass: Throws, invariants: [], nodes: 3, bounds: { timeouts: 2 } }),
    ],
    ['own value', world({ ...mutantOf(paxos as Protocol, 'own-value'), ...twoBallots })],
    [
      'half is enough',
      world({ ...mutantOf(paxos as Protocol, 'half-is-enough'), ...twoBallots, nodes: 2 }),
    ],
    [
      'one proposal decides',
      world({
        ...mutantOf(benOr as Protocol, 'one-proposal-decides'),
        nodes: 3,
        commands: bits('001'),
        history: decisions,
        draws: [0, 0.75],
        bounds: { states: 300_000 },
      }),
    ],
  ] as [string, ExploreOptions][])('%s', ([, options]) => {
    const full = explore(options).violation
    const { violation } = explore({ ...options, reduction: 'partial-order' })
    expect(violation?.property).toBe(full?.property)
    expect(violation).toBeDefined()
    const { steps } = replay({ ...options, reduction: 'partial-order' }, violation?.path ?? [])
    expect(steps).toHaveLength(violation?.path.length ?? -1)
  })
})

describe('properties that the reduction does not preserve are rejected', () => {
  const nodes = 3
  test.for<[string, ExploreOptions, RegExp]>([
    [
      'an invariant',
      world({ ...vote, nodes, invariants: [atMostOneElected] }),
      /^partial-order reduction: 'election safety' is a state invariant/,
    ],
    ["a protocol's own invariants", world({ protocol: paxos, nodes }), /is a state invariant/],
    [
      'a stable invariant where nodes crash',
      world({
        ...vote,
        nodes,
        invariants: [{ ...atMostOneElected, stable: true }],
        bounds: { crashes: 1 },
      }),
      /a crash undoes 'election safety'/,
    ],
    [
      'what must hold in states that are settled',
      world({ ...vote, nodes, settled: [{ ...atMostOneElected, stable: true }] }),
      /is a state invariant/,
    ],
    [
      'what should be possible',
      world({ ...vote, nodes, sometimes: [{ property: 'elected', holds: () => false }] }),
      /'elected' may hold only in a skipped state/,
    ],
    [
      'a constraint',
      world({ ...vote, nodes, constraint: () => true }),
      /a state constraint would cut off/,
    ],
    [
      'symmetry',
      world({ ...vote, nodes, symmetry: 'nodes' }),
      /cannot be combined with symmetry reduction/,
    ],
    [
      'Byzantine nodes that receive at once',
      world({ ...vote, nodes, twins: [{ node: 0, second: [], hears: 'at once' }] }),
      /cannot be combined with Byzantine nodes/,
    ],
  ] as [string, ExploreOptions, RegExp][])('%s', ([, options, message]) => {
    expect(() => explore({ ...options, reduction: 'partial-order' })).toThrow(message)
  })

  test('liveness', () => {
    const exploration = new Exploration({
      ...vote,
      nodes,
      reduction: 'partial-order',
    } as ExploreOptions)
    exploration.advance(anyTime)
    const goal = { property: 'elected', reached: () => true }
    expect(() => checkLiveness(exploration, goal as never)).toThrow(/needs the full state graph/)
  })
})
