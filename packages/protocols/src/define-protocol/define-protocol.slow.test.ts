import { explore, worldOptions } from '@quorate/model-checker'
import { machine, natural, Random, type RequestId, union } from '@quorate/protocol-api'
import { Experiment } from '@quorate/simulator/experiments/experiment'
import { planOf } from '@quorate/simulator/experiments/plan/plan-of'
import { shrink } from '@quorate/simulator/shrinking/shrinking'
import { describe, expect, onTestFinished, test } from 'vitest'
import { variantNamed } from '../catalogue.ts'
import { defineProtocol, type ProtocolDeclaration } from './define-protocol.ts'
import { userProtocols } from './registry.ts'
import { ChoosesAgain, FirstCome } from './testing/first-come.ts'

const declaration = {
  name: 'first-come',
  family: 'crash',
  shape: 'decision',
  node: FirstCome,
  mutants: [
    {
      name: 'chooses-again',
      bug: 'whoever asks is given what it proposes',
      breaks: ['agreement', 'agreement'],
      node: ChoosesAgain,
    },
  ],
} satisfies ProtocolDeclaration<FirstCome>

const firstCome = defineProtocol(declaration)

test('a copy under a new name has that name as its title, unless the original declares a title', () => {
  const copy = defineProtocol({ ...firstCome, name: 'renamed' })
  expect(copy.title).toBe('renamed')
  expect(defineProtocol({ ...copy, name: 'renamed-again' }).title).toBe('renamed-again')
  const titled = defineProtocol({ ...firstCome, name: 'titled', title: 'First Come' })
  expect(defineProtocol({ ...titled, name: 'titled-copy' }).title).toBe('First Come')
})

describe('a user protocol with only the required members', () => {
  test('runs under chaos, given as an object or by its name, and its planted bug is found and shrunk', () => {
    const run = { chaos: true, seed: 3, for: '5s' } as const
    const report = new Experiment(planOf({ ...run, protocol: firstCome })).complete().report(0)
    const named = new Experiment(planOf({ ...run, protocol: 'first-come' })).complete().report(0)
    expect(report).toMatchObject({ protocol: 'first-come', verdict: 'held' })
    expect(report).toEqual(named)
    expect(report.properties.map(({ name }) => name)).toContain('validity')

    const broken = { ...run, protocol: 'first-come+chooses-again' }
    expect(new Experiment(planOf(broken)).complete().report(0).verdict).toBe('violated')
    expect(shrink(broken)?.to.events).toBeLessThan(20)
  })

  test('is explored in worlds that suit most protocols', () => {
    const [, twoRequests, ...others] = firstCome.worlds ?? []
    if (!twoRequests) throw new Error('no such world')
    for (const world of [twoRequests, ...others]) {
      expect(explore(worldOptions(firstCome, world))).toMatchObject({
        verdict: 'held',
        complete: true,
      })
    }
    const { violation } = explore(worldOptions(firstCome, twoRequests, ChoosesAgain))
    expect(violation).toMatchObject({ property: 'agreement' })
  })

  test('may declare more, which replaces the defaults', () => {
    const { title, defaultNodes, requests } = defineProtocol({
      ...declaration,
      title: 'First come',
      defaultNodes: 7,
    })
    expect({ title, defaultNodes }).toEqual({ title: 'First come', defaultNodes: 7 })
    expect(Object.keys(requests)).toEqual(['propose'])
  })
})

describe('a missing or invalid member gets a one-line error', () => {
  class OtherCommand extends machine({
    state: {},
    message: union({}),
    record: union({}),
    command: union({ propose: { number: natural } }),
    timers: [],
    parameters: {},
  }) {
    start(): void {}
    receive(): void {}
    timeout(): void {}
    propose(): void {}
    apply(): void {}
  }
  class WithoutInitial extends machine({
    state: {},
    message: union({}),
    record: union({}),
    command: union({}),
    timers: [],
    // @ts-expect-error: JavaScript does not see it.
    parameters: { againMs: { what: 'a time', unit: 'ms', minimum: 1, maximum: 9 } },
  }) {
    start(): void {}
    receive(): void {}
    timeout(): void {}
    propose(): void {}
    apply(): void {}
  }
  class Unfinished extends machine({
    state: {},
    message: union({}),
    record: union({}),
    command: union({}),
    timers: [],
    parameters: {},
  }) {
    apply(): void {}
  }

  test.for([
    [{ name: undefined }, 'a protocol needs a name without spaces or +, such as my-protocol'],
    [{ name: 'a b' }, 'a protocol needs a name without spaces or +, such as my-protocol'],
    [
      { family: 'Crash' },
      "first-come: family is its fault model, and must be one of 'crash', 'byzantine', 'proof-of-work', 'proof-of-stake', 'model'",
    ],
    [
      { shape: undefined },
      "first-come: shape is the kind of result, and must be one of 'decision', 'log', 'chain', 'none'",
    ],
    [{ node: undefined }, 'first-come: node is its class, which extends machine({ ... })'],
    [{ node: class {} }, 'first-come: node is its class, which extends machine({ ... })'],
    [{ node: Unfinished }, 'first-come: its class has no method start'],
    [
      { node: WithoutInitial },
      'first-come: parameter againMs needs a minimum, an initial value and a maximum, in order',
    ],
    [
      { node: OtherCommand },
      'first-come: its command propose has fields other than value: declare a model or commands for it, or say in requests how to build it',
    ],
  ])('%o', ([changes, message]) => {
    const wrong = { ...declaration, ...(changes as object) } as ProtocolDeclaration
    expect(() => defineProtocol(wrong)).toThrow(new RangeError(message as string))
    // In a scenario, too.
    expect(() => planOf({ protocol: wrong })).toThrow(message as string)
  })

  test('a name that is already in the catalogue', () => {
    defineProtocol({ ...declaration, name: 'lamport-clocks' })
    onTestFinished(() => void userProtocols.delete('lamport-clocks'))
    expect(() => variantNamed('lamport-clocks')).toThrow(
      "the catalogue has a protocol 'lamport-clocks' too: give yours another name",
    )
  })
})

test.each([
  [
    { triggers: [{ name: 'chose', what: 'A node chooses.', level: () => undefined }] },
    'crash:it@chose+1s',
    "level() of the trigger 'chose' failed: it returned undefined, but must return a number or a boolean",
  ],
  [
    { membershipOf: () => ({ voters: [0, 1, 2] }) },
    'crash:learners@1ms+1s',
    'membershipOf failed: it returned an object, but must return { voters, learners, oldVoters }',
  ],
])(
  'a callback that faults depend on is named if its result is unusable: %#',
  (members, fault, message) => {
    const protocol = { ...declaration, name: 'unusable', ...(members as object) }
    expect(() => new Experiment(planOf({ protocol, faults: [fault] })).complete()).toThrow(message)
  },
)

test('an invariant is checked in simulated runs too', () => {
  const runWith = (broken: (nodes: ReadonlyMap<number, FirstCome>) => boolean) => {
    const invariant = {
      property: 'all are up',
      broken: (nodes: ReadonlyMap<number, FirstCome>) =>
        broken(nodes) ? { nodes: [], message: `${nodes.size} are up` } : undefined,
    }
    const protocol = defineProtocol({ ...declaration, name: 'watched', invariants: [invariant] })
    const faults = ['crash:2@0s+1s']
    return new Experiment(planOf({ protocol, nodes: 3, faults })).complete().report(0)
  }
  expect(runWith((nodes) => nodes.size < 2).verdict).toBe('held')
  expect(runWith((nodes) => nodes.size < 3).because).toBe('all are up: 2 are up')
})

test('a liveness violation is not shrunk to a cluster that fails without any fault', () => {
  /** It needs an answer from another node, and asks only once. */
  class NeedsPeer extends FirstCome {
    override propose({ value }: { readonly value: Uint8Array }, request: RequestId): void {
      const isFirst = this.client === undefined
      this.client = request
      if (isFirst && this.host.self > 0) this.host.send(0, { kind: 'ask', value })
    }
  }
  defineProtocol({ ...declaration, name: 'needs-peer', node: NeedsPeer, minNodes: 1 })
  const shrunk = shrink({
    protocol: 'needs-peer',
    nodes: 3,
    faults: ['crash:0@0s+2s'],
    for: '100s',
  })
  expect(shrunk).toMatchObject({ property: 'termination', to: { nodes: 2, faults: 1 } })
})

describe('the conditions in sometimes', () => {
  const define = (sometimes: unknown) =>
    defineProtocol({ ...declaration, name: 'with-sometimes', sometimes: sometimes as never })
  const holds = () => true

  test.for([
    [{}, 'sometimes must be an array'],
    [[{ holds }], 'each condition in sometimes needs a name as its property'],
    [[{ property: 'a decision', holds }], "the name 'a decision' in sometimes is taken"],
    [[{ property: 'two up' }], "holds() of the condition 'two up' must be a function"],
  ] as const)('are validated: %j', ([sometimes, message]) => {
    expect(() => define(sometimes)).toThrow(`with-sometimes: ${message}`)
  })

  test('must return a boolean', () => {
    const [condition] = define([{ property: 'two up', holds: () => 2 }]).sometimes ?? []
    expect(() => condition?.holds({ nodes: new Map() })).toThrow(
      "with-sometimes: holds() of the condition 'two up' failed: it returned 2, but must return a boolean",
    )
  })
})

describe('the default chaos of a single decision', () => {
  class Timed extends FirstCome {
    static override readonly schema = { ...FirstCome.schema, timers: ['retry'] as never[] }
  }
  const faultsAtStart = (changes: Partial<ProtocolDeclaration<FirstCome>>) => {
    const protocol = defineProtocol({ ...declaration, name: 'timed', node: Timed, ...changes })
    const faults = Array.from({ length: 100 }, (_, seed) => {
      const settings = protocol.swarmSettings(new Random(seed))
      planOf({ ...settings, protocol: 'timed' })
      return settings.faults as string[]
    })
    return faults.flat().filter((fault) => fault.includes('@0s'))
  }

  test('disturbs the first round of most runs', () => {
    expect(faultsAtStart({}).length).toBeGreaterThan(70)
  })

  test('stays within the assumptions of the protocol', () => {
    const kinds = faultsAtStart({ channels: 'reliable' }).map((fault) => fault.split(':')[0])
    expect(new Set(kinds)).toEqual(new Set(['pause', 'delay']))
    expect(faultsAtStart({ synchrony: 'synchronous' })).toEqual([])
    expect(faultsAtStart({ longestOutageMicros: () => 300_000 })).toEqual([])
    expect(faultsAtStart({ node: FirstCome })).toEqual([])
  })
})

describe('the default chaos of any protocol', () => {
  const drawn = (setting: string, changes: Partial<ProtocolDeclaration<FirstCome>>) => {
    const protocol = defineProtocol({ ...declaration, name: 'drawn', ...changes })
    const settings = Array.from({ length: 60 }, (_, seed) =>
      protocol.swarmSettings(new Random(seed)),
    )
    return new Set(settings.flatMap((one) => one[setting]))
  }

  test('restarts no node of a crash-stop protocol', () => {
    expect(drawn('faults', { crashes: 'recover' }).size).toBeGreaterThan(30)
    expect(drawn('faults', { crashes: 'stop' })).toEqual(new Set())
  })

  test('has no slow disk under a synchronous protocol', () => {
    expect(drawn('disk', {})).toEqual(new Set(['default', '20ms']))
    expect(drawn('disk', { synchrony: 'synchronous' })).toEqual(new Set(['default']))
  })

  test('draws clusters that tolerate a fault, if there are any', () => {
    const tolerating = (maximumFaulty: (nodes: number) => number) =>
      drawn('nodes', { resilience: { bound: 'a test', maximumFaulty } })
    expect(drawn('nodes', {})).toEqual(new Set([3, 4, 5]))
    expect(drawn('nodes', { family: 'byzantine' })).toEqual(new Set([4, 5, 7]))
    expect(tolerating((nodes) => Math.floor((nodes - 1) / 5))).toEqual(new Set([6, 7, 11]))
    expect(tolerating(() => 0)).toEqual(new Set([3, 4, 5]))
  })
})
