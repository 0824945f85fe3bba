import { catalogue } from '@quorate/protocols/catalogue'
import { describe, expect, test } from 'vitest'
import { shrink } from '../shrinking/shrinking.ts'
import { faultKinds } from '../simulation/faults/fault-kinds.ts'
import type { TraceEvent } from '../simulation/trace.ts'
import { Experiment } from './experiment.ts'
import { planOf } from './plan/plan-of.ts'
import type { Scenario } from './scenario/scenario.ts'

/** An election on a WAN: node 2 requests votes, and is elected. */
const election: Scenario = { protocol: 'raft', nodes: 5, network: 'wan', for: '3s' }
/** The last vote request of that election, which is in flight from 1,277 to 1,326 ms. */
const request = '2>3:requestVote@1277108us'

function run(scenario: Scenario): Experiment {
  return new Experiment(planOf(scenario), { recordTrace: true }).complete()
}

function eventsOf({ world: simulator }: Experiment): TraceEvent[] {
  return Array.from({ length: simulator.trace.length }, (_, event) => simulator.trace.at(event))
}

/** Returns the times at which node 3 received a vote request from node 2, in microseconds. */
function receipts(...interventions: string[]): number[] {
  const experiment = run({ ...election, for: '1500ms', interventions })
  const detail = experiment.plan.node.schema.message.kinds.indexOf('requestVote')
  return eventsOf(experiment)
    .filter((one) => one.kind === 'deliver' && one.node === 3 && one.peer === 2)
    .filter((one) => one.detail === detail)
    .map((one) => one.timeMicros)
}

describe('a message in flight', () => {
  test('arrives once without an intervention', () => {
    expect(receipts()).toEqual([1_326_375])
  })

  test('drop: is lost', () => {
    expect(receipts(`drop:${request}@1300ms`)).toEqual([])
  })

  test('deliver: arrives now', () => {
    expect(receipts(`deliver:${request}@1300ms`)).toEqual([1_300_000])
  })

  test('hold: arrives later by the given delay', () => {
    expect(receipts(`hold:${request}@1300ms+50ms`)).toEqual([1_376_375])
  })

  test('repeat: arrives twice', () => {
    expect(receipts(`repeat:${request}@1300ms`)).toHaveLength(2)
    expect(receipts(`repeat:${request}@1300ms+7ms`)).toEqual([1_326_375, 1_333_375])
  })

  test('can be the target of several faults in a row', () => {
    expect(receipts(`hold:${request}@1300ms+50ms`, `deliver:${request}@1350ms`)).toEqual([
      1_350_000,
    ])
  })

  test('counts as lost, in the trace too', () => {
    const experiment = run({ ...election, interventions: [`drop:${request}@1300ms`] })
    expect(eventsOf(experiment).filter(({ kind }) => kind === 'lost')).toMatchObject([
      { timeMicros: 1_300_000, node: 3, peer: 2 },
    ])
  })
})

test('if the message is not in flight, the run continues, and the report names some that are', () => {
  const missed = `drop:${request}@1400ms`
  const { missed: said, verdict } = run({ ...election, interventions: [missed] }).report(0)
  expect(said).toHaveLength(1)
  expect(said?.[0]).toMatch(
    /^drop:2>3:requestVote@1277\.108ms@1\.4s: that message was not in flight; in flight were \d>\d:\w+@/,
  )
  expect(verdict).toBe(run(election).report(0).verdict)
  expect(run(election).report(0).missed).toBeUndefined()
})

test('interventions give the same run, however it is sliced', () => {
  const scenario = {
    ...election,
    interventions: [`hold:${request}@1300ms+50ms`, 'crash:2@1350ms+200ms', 'isolate:0@2s+100ms'],
  }
  const { hash } = run(scenario).world.trace
  for (const slice of [1, 7, 1_000]) {
    const sliced = new Experiment(planOf(scenario))
    while (!sliced.advance(slice));
    expect(sliced.world.trace.hash).toBe(hash)
  }
})

/** Returns the events before a given time. */
function before(micros: number, experiment: Experiment): TraceEvent[] {
  return eventsOf(experiment).filter(({ timeMicros }) => timeMicros < micros)
}

describe('an intervention changes nothing before it', () => {
  const calm = { protocol: 'raft', nodes: 5, for: '2s', clients: 1, thinkTime: '100ms' }
  // Chaos heals after 60% of a run. The second time is after that.
  const runs = [calm, { ...calm, chaos: true, seed: 4 }].map(run)
  const times = [700_001, 1_545_679]

  test.each(Object.entries(faultKinds))('%s', (_, { example }) => {
    for (const original of runs) {
      for (const micros of times) {
        const fault = example.replace(/@[^@+]+(\+[^@]+)?$/, `@${micros}us$1`)
        const changed = run({ ...original.plan.scenario, interventions: [fault] })
        expect(before(micros, changed)).toEqual(before(micros, original))
        expect(changed.world.trace.hash).not.toBe(original.world.trace.hash)
      }
    }
  })

  test.each(catalogue.map(({ name }) => name))('in %s', (protocol) => {
    const original = run({ protocol, clients: 2, for: '1s', until: 3 })
    const micros = Math.ceil(original.world.nowMicros / 2)
    const interventions = [`crash:1@${micros}us`]
    const changed = run({ ...original.plan.scenario, interventions })
    expect(before(micros, changed)).toEqual(before(micros, original))
  })
})

describe('a reseeded run', () => {
  /** The events after 700 ms, except for those of the fault itself. */
  const after = (seed: number) =>
    eventsOf(
      run({ ...election, for: '1s', network: 'lan', interventions: [`reseed:${seed}@700ms`] }),
    )
      .filter(({ timeMicros, kind }) => timeMicros > 700_000 && kind !== 'fault')
      .map(({ timeMicros }) => timeMicros)

  test('differs between seeds, and is the same for the same seed', () => {
    expect(after(1)).not.toEqual(after(2))
    expect(after(2)).toEqual(after(2))
  })
})

describe('a node that turns Byzantine', () => {
  const honest: Scenario = { protocol: 'pbft', for: '200ms', clients: 2, thinkTime: '5ms' }
  const original = run(honest)

  test.each(['silent', 'delayed:20ms', 'twins', 'corrupting:100%', 'equivocates'])(
    '%s: the run is unchanged until then, and the node is Byzantine afterwards',
    (strategy) => {
      const lies = run({ ...honest, byzantine: [`0=${strategy}@100001us`] })
      expect(before(100_001, lies)).toEqual(before(100_001, original))
      expect(before(200_000, lies).length).not.toBe(before(200_000, original).length)
      expect(lies.report(0).properties.filter(({ witness }) => witness)).toEqual([])
    },
  )

  test('does not change chaos, or the nodes that are already Byzantine', () => {
    const chaos = { ...honest, nodes: 7, for: '1s', chaos: true, seed: 3 }
    const early = run({ ...chaos, byzantine: ['5=twins'] })
    const late = run({ ...chaos, byzantine: ['5=twins', '1=twins@900001us'] })
    expect(before(900_001, late)).toEqual(before(900_001, early))
  })

  test('counts as Byzantine, which is outside the assumptions of Raft', () => {
    const report = run({ protocol: 'raft', for: '1s', clients: 1, byzantine: ['0=twins@500ms'] })
    expect(report.report(0)).toMatchObject({
      byzantine: ['0=twins:500ms@500ms'],
      outside: ['0=twins:500ms@500ms: Raft assumes that no node is Byzantine'],
    })
  })

  test('is rejected if it would exceed the bound', () => {
    const byzantine = ['0=silent', '1=silent@5s']
    expect(() => planOf({ protocol: 'pbft', byzantine })).toThrow('2 of 4 nodes')
    expect(() => planOf({ protocol: 'pbft', byzantine: ['0=silent@soon'] })).toThrow(
      "byzantine '0=silent@soon': 'soon' is not a time",
    )
  })
})

test('a violation caused by interventions shrinks to the messages that matter', () => {
  const interventions = [
    'drop:0>3:oral@10.283ms@10.3ms',
    'drop:1>3:oral@20.564ms@20.6ms',
    'drop:2>3:oral@20.564ms@20.6ms',
  ]
  const shrunk = shrink({ protocol: 'byzantine-generals', nodes: 4, seed: 2, interventions })
  expect(shrunk).toMatchObject({ property: 'IC1', complete: true })
  // Any two of them are enough: node 3 then has no majority for the commander's order.
  const { faults = [] } = shrunk?.scenario ?? {}
  expect(faults).toHaveLength(2)
  expect(interventions).toEqual(expect.arrayContaining([...faults]))
})
