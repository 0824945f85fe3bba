import { Random } from '@quorate/primitives/random'
import { scaled } from '@quorate/primitives/testing/scaled'
import { RelayFastPath } from '@quorate/protocols/nakamoto/fast-path/relay-fast-path'
import { Nakamoto } from '@quorate/protocols/nakamoto/nakamoto'
import { nakamoto } from '@quorate/protocols/nakamoto/nakamoto.declaration'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { shrink } from '../shrinking/shrinking.ts'
import type { Disk } from '../simulation/node/disk.ts'
import { Experiment, type ExperimentOptions } from './experiment.ts'
import { planOf } from './plan/plan-of.ts'
import type { Scenario } from './scenario/scenario.ts'

afterEach(() => vi.restoreAllMocks())

const base: Scenario = {
  protocol: 'nakamoto',
  nodes: 16,
  network: 'bitcoin',
  for: '200s',
  parameters: { targetSpacingSeconds: 10 },
}

function scenarioWith(settings: Partial<Scenario>): Scenario {
  return { ...base, ...settings, parameters: { ...base.parameters, ...settings.parameters } }
}

function summaryOf(disk: Disk): string {
  const records = disk.condition === 'corrupt' ? [] : disk.recover()
  const hashes = records.map((record) => Nakamoto.schema.record.hash(0, record as never))
  return [hashes, disk.durablePosition, disk.syncing, disk.random.state()].join(' ')
}

/** The fields, timers and disks in which the nodes of two runs differ. */
function differences(one: Experiment, other: Experiment): string[] {
  return one.world.hosts.flatMap(({ self, node, timers, disk }) => {
    const twin = other.world.hostOf(self)
    const fields = node ? Nakamoto.state.differing(node as never, twin.node as never) : []
    const due = Nakamoto.schema.timers.filter(
      (timer) => timers.dueMicros(timer) !== twin.timers.dueMicros(timer),
    )
    const disks = summaryOf(disk) === summaryOf(twin.disk) ? [] : ['disk']
    return [...fields, ...due, ...disks].map((name) => `${name} of node ${self}`)
  })
}

/** Runs a scenario with and without the fast path, and compares the two at random events and at the end. */
function compare(scenario: Scenario): void {
  const quick = new Experiment(planOf(scenario))
  const plain = new Experiment(planOf(scenario), { fastPath: false })
  const random = new Random(scenario.seed ?? 0)
  for (let isOver = false; !isOver; ) {
    const events = 1 + random.below(2_000)
    isOver = quick.advance(events)
    plain.advance(events)
    expect(quick.world.trace.hash).toBe(plain.world.trace.hash)
    expect(differences(quick, plain)).toEqual([])
  }
  expect(quick.report(0)).toEqual(plain.report(0))
  // Reading nodes takes them off the fast path, so one more run does not read them.
  const unseen = new Experiment(planOf(scenario)).complete()
  expect(unseen.report(0)).toEqual(plain.report(0))
  expect(differences(unseen, plain)).toEqual([])
}

const settings: { readonly [name: string]: Partial<Scenario> } = {
  'blocks without transactions': {},
  'many forks and a change of difficulty': {
    for: '100s',
    nodes: 8,
    parameters: { targetSpacingSeconds: 1, confirmations: 50 },
  },
  'a mesh with few miners': { network: 'wan', nodes: 6, parameters: { miners: 2 } },
  'many events at the same time': {
    network: { name: 'even', regions: ['here'], oneWayLatencyMs: [[1]], jitter: 0 },
    disk: 'none',
  },
  'disks that are slower than blocks': { disk: '8s', faults: ['crash:1,2,3@60s+1ms'] },
  'disk faults, and a reseed': {
    faults: ['disk-slow:1,2:50x@30s+60s', 'disk-lies:3@40s+60s', 'crash:3@95s+1s', 'reseed:7@120s'],
  },
  'requests that time out': { parameters: { requestTimeoutMs: 400, compactBlockUsage: 0.5 } },
  'blocks that are pushed': { nodes: 6, parameters: { pushingPeers: 2 } },
  payments: { nodes: 8, workload: 'payments', clients: 1, for: '400s' },
  chaos: { chaos: true, nodes: 8, for: '600s', parameters: { confirmations: 20 } },
  'crashes and pauses': {
    disk: '500ms',
    faults: ['crash:1@30s+9s', 'pause:2,3,4@50s+25s', 'disk-loss:5@90s+1s'],
  },
  'consecutive network faults': {
    faults: [
      'loss:20%@10s+30s',
      'duplicate:30%@45s+30s',
      'reorder:30%@80s+30s',
      'delay:1s@115s+30s',
      'isolate:3@150s+30s',
    ],
  },
  'large clock offsets': {
    parameters: { miners: 4 },
    faults: ['clock:8:-3h@30s', 'clock:9:3h@30s', 'drift:10:900ppm@5s'],
  },
  'a synchronous network': { synchrony: 'sync' },
  'a network that becomes timely': { synchrony: 'partial:40s' },
  'an asynchronous network': { synchrony: 'async' },
  byzantineNodes: { byzantine: ['0=twins@50s', '1=delayed:500ms', '2=corrupting:10%', '3=silent'] },
  ...Object.fromEntries(
    nakamoto.attacks.map(({ name }) => [
      `the attack ${name}`,
      { nodes: 5, byzantine: [`0=${name}`], parameters: { attackTruncation: 5 } },
    ]),
  ),
}

describe('the fast path gives the same run as the protocol class', () => {
  test.each(Object.entries(settings))('with %s', (_name, setting) => {
    for (let seed = 1; seed <= scaled(1); seed++) compare(scenarioWith({ ...setting, seed }))
  })

  test('in the data for diagrams', () => {
    const recorded = (fastPath: boolean) => {
      const told: unknown[] = []
      const { world: simulator } = new Experiment(planOf(scenarioWith({ nodes: 6 })), {
        fastPath,
        recordTrace: true,
        recordCauses: true,
        onContent: (event, content) => told.push(event, content),
        onTaken: (taken) => told.push(taken),
      }).complete()
      const events = Array.from({ length: simulator.trace.length }, (_, event) => [
        simulator.trace.at(event),
        simulator.causes?.of(event),
      ])
      return JSON.stringify([events, told])
    }
    expect(recorded(true)).toBe(recorded(false))
  })

  test('when it is shrunk', () => {
    const scenario = scenarioWith({
      nodes: 6,
      parameters: { confirmations: 2 },
      faults: ['partition:0,1,2|3,4,5@40s+120s'],
    })
    const shrunk = () => shrink(scenario, { maxEvents: 20_000 })
    const quick = shrunk()
    vi.spyOn(RelayFastPath.prototype, 'takeOver').mockReturnValue(false)
    expect(quick?.property).toBe('common prefix')
    expect(quick).toEqual(shrunk())
  })

  test('for a caller that reads a node in the middle of its step', () => {
    const seen = (fastPath: boolean) => {
      const experiment = new Experiment(planOf(base), { fastPath })
      const { world: simulator } = experiment
      const tips: string[] = []
      simulator.onOutput = (id) => tips.push((simulator.hostOf(id).node as Nakamoto).activeTip)
      experiment.complete()
      return [tips, simulator.trace.hash]
    }
    expect(seen(true)).toEqual(seen(false))
  })

  test('for a caller that holds a node while the run continues', () => {
    const chain = (fastPath: boolean) => {
      const { world: simulator } = new Experiment(
        planOf(scenarioWith({ parameters: { miners: 15 } })),
        {
          fastPath,
        },
      )
      const kept = simulator.hostOf(15).node as Nakamoto
      return [30, 60, 90].map((seconds) => {
        simulator.advance(seconds * 1_000_000)
        return kept.activeChain.length
      })
    }
    expect(chain(true)).toEqual(chain(false))
  })
})

describe('the protocol class handles', () => {
  function shareOfClass(protocol: string, options: ExperimentOptions = {}): number {
    const receive = vi.spyOn(Nakamoto.prototype, 'receive')
    const { world: simulator } = new Experiment(
      planOf({ protocol, nodes: 16, network: 'bitcoin', until: 40 }),
      options,
    ).complete()
    return receive.mock.calls.length / simulator.transmission.messages
  }

  test('few messages of a quiet network', () => {
    expect(shareOfClass('nakamoto')).toBeLessThan(0.3)
  })

  test('as many messages in a sliced run as in an unsliced one', () => {
    const receive = vi.spyOn(Nakamoto.prototype, 'receive')
    const handled = (eventsPerSlice: number) => {
      receive.mockClear()
      const experiment = new Experiment(planOf(base))
      while (!experiment.advance(eventsPerSlice));
      return receive.mock.calls.length
    }
    expect(handled(100)).toBe(handled(Number.POSITIVE_INFINITY))
  })

  test('every message if the fast path is off', () => {
    expect(shareOfClass('nakamoto', { fastPath: false })).toBeGreaterThan(0.99)
  })

  test('every message if it has a planted bug', () => {
    expect(shareOfClass(`nakamoto+${nakamoto.mutants[0]?.name}`)).toBeGreaterThan(0.99)
  })
})
