import { catalogue } from '@quorate/protocols/catalogue'
import { describe, expect, test } from 'vitest'
import { shrink } from '../../shrinking/shrinking.ts'
import { faultKinds } from '../../simulation/faults/fault-kinds.ts'
import { sweepRun } from '../../sweep-rows/run-row.ts'
import { Experiment } from '../experiment.ts'
import { planOf } from '../plan/plan-of.ts'
import type { RunReport } from '../report.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { brokenAssumption } from './broken-assumptions.ts'

/** Protocols grouped by what they assume. */
const generals = ['byzantine-generals', 'signed-generals']
const timed = [...generals, 'perfect-failure-detector']
const neverLate = [...timed, 'snowball']
const reliable = [...timed, 'ben-or', 'ben-or-byzantine']
const crashForGood = [...reliable, 'failure-detector']
const chain = ['nakamoto', 'praos', 'gasper']
const slotted = ['praos', 'gasper', 'snowman']
const all = catalogue.map(({ name }) => name)
const diskKept = all.filter((name) => !crashForGood.includes(name))

/** Each fault, with the protocols that assume that it never happens. */
const faults: readonly [string, readonly string[]][] = [
  ['crash:1@100ms', []],
  ['crash:1@100ms+50ms', crashForGood],
  ['restart:1@200ms', crashForGood],
  ['pause:1@100ms+50ms', neverLate],
  ['pause:1@100ms', [...neverLate, ...chain]],
  ['partition:0|1,2@100ms+50ms', reliable],
  ['partition:0|1,2@100ms', [...reliable, ...chain]],
  ['cut:0>1@100ms+50ms', reliable],
  ['isolate:1@100ms+50ms', reliable],
  ['isolate:1@100ms+30d', [...reliable, ...chain]],
  ['loss:20%@0s+100ms', reliable],
  ['duplicate:20%@0s', []],
  ['reset:1@100ms', reliable],
  ['drop-sent:1>0@100ms', []],
  ['redeliver:1@100ms', neverLate],
  ['reorder:20%@0s+100ms', neverLate],
  ['delay:50ms@100ms+50ms', neverLate],
  ['slow:1:10x@100ms+50ms', neverLate],
  ['disk-slow:1:10x@100ms+50ms', neverLate],
  ['clock:1:+1ms@100ms', ['raft', ...generals, ...slotted]],
  ['clock:1:-2h@100ms', all],
  ['drift:1:900ppm@100ms', slotted],
  ['drift:1:450000ppm@100ms', all.filter((name) => !name.startsWith('ben-or'))],
  ['disk-lies:1@100ms', diskKept],
  ['disk-loss:1@100ms+50ms', diskKept],
  ['disk-corrupt:1@100ms', []],
  ['heal@300ms', []],
  ['reseed:9@200ms', []],
]

function run(scenario: Scenario): RunReport {
  return new Experiment(planOf(scenario)).complete().report(0)
}

describe('a broken assumption', () => {
  test('is defined for every kind of fault', () => {
    const kinds = faults.map(([fault]) => fault.split(/[:@]/)[0])
    const ofMessages = Object.keys(faultKinds).filter((kind) =>
      faultKinds[kind]?.form.includes('MESSAGE'),
    )
    expect(new Set([...kinds, ...ofMessages])).toEqual(new Set(Object.keys(faultKinds)))
  })

  test('includes a lost or late message, for protocols that assume timely delivery', () => {
    const assumes = 'Byzantine Generals assumes that'
    const outside = (fault: string) =>
      run({ protocol: 'byzantine-generals', nodes: 4, interventions: [fault] }).outside?.[0]
    const order = '0>3:oral@10282us'
    expect(outside(`drop:${order}@10300us`)).toMatch(`${assumes} every message arrives`)
    expect(outside(`hold:${order}@10300us+1s`)).toMatch(
      `${assumes} nodes and messages are never late`,
    )
    for (const harmless of [
      `deliver:${order}@10300us`,
      `repeat:${order}@10300us`,
      `hold:${order}@10300us+1us`,
    ])
      expect(outside(harmless)).toBeUndefined()
    // The fault had no effect, because the message had already arrived.
    expect(outside(`drop:${order}@1s`)).toBeUndefined()
  })

  test.each(faults)('is %s for those that assume otherwise', (fault, outside) => {
    const found = all.filter((protocol) => {
      const plan = planOf({ protocol, faults: [fault] })
      return plan.faults.some((known) => brokenAssumption(known, plan) !== undefined)
    })
    expect(found.sort()).toEqual([...outside].sort())
  })

  test.each(all)('is the only way to break %s', (protocol) => {
    const within = faults.filter(([, outside]) => !outside.includes(protocol))
    const report = run({
      protocol,
      nodes: 6,
      faults: within.map(([fault]) => fault),
      ...(chain.includes(protocol) ? {} : { for: '1s' }),
    })
    expect(report).not.toHaveProperty('outside')
    expect(report.properties.filter(({ witness }) => witness)).toEqual([])
  })

  test('lets lemmas fail without ending the run; every property is a lemma or a guarantee', () => {
    const promises = [
      'agreement',
      'validity',
      'accountability',
      'IC1',
      'IC2',
      'clock condition',
      'total order',
      'strong clock condition',
      'timestamps characterise causality',
      'strong accuracy',
      'most work',
      'common prefix',
      'conservation of money',
      'no double spend among final payments',
      'chain quality',
      'slot agreement',
      'blocks are authentic',
      'blocks are valid',
      'no correct validator is slashable',
      'finalised checkpoints agree',
      'receipts are valid',
      'longest chain',
      'polls are valid',
      'decisions follow the polls',
    ]
    for (const { lemmas = [], checkers, name, defaultNodes } of catalogue) {
      const { parameters } = planOf({ protocol: name })
      const nodes = Array.from({ length: defaultNodes }, (_, node) => node)
      const own = checkers({ nodes, parameters, byzantine: new Set() })
      const safety = own.filter(({ kind }) => kind === 'safety').map(({ property }) => property)
      expect(safety.filter((property) => !promises.includes(property))).toEqual(
        safety.filter((property) => lemmas.includes(property)),
      )
      expect(lemmas.filter((lemma) => !safety.includes(lemma))).toEqual([])
    }
  })

  test('includes more Byzantine nodes than it tolerates, and any under a crash-fault protocol', () => {
    const outside = (protocol: string, byzantine: string[], changes: Partial<Scenario> = {}) =>
      run({ protocol, byzantine, allowExcessFaults: true, for: '300ms', ...changes }).outside
    expect(outside('pbft', ['3=silent'], { nodes: 4 })).toBeUndefined()
    expect(outside('pbft', ['3=silent', '1=twins'], { nodes: 4 })).toEqual([
      '2 faulty nodes (1, 3) among 4: PBFT (n > 3f) tolerates 1',
    ])
    expect(outside('raft', ['0=silent'])).toBeUndefined()
    expect(outside('raft', ['0=twins'])).toEqual([
      '0=twins:500ms: Raft assumes that no node is Byzantine',
    ])
    expect(outside('byzantine-generals', [], { synchrony: 'async' })).toHaveLength(1)
  })

  test('includes more Byzantine nodes than its parameters allow', () => {
    const outside = (protocol: string, byzantine: string[], parameters: Record<string, number>) =>
      run({ protocol, nodes: 4, byzantine, parameters, for: '300ms' }).outside
    expect(outside('tendermint', ['1=silent'], { heaviestWeight: 3 })).toBeUndefined()
    expect(outside('tendermint', ['0=silent'], { heaviestWeight: 3 })?.[0]).toMatch('voting power')
    expect(outside('signed-generals', ['1=silent'], { traitors: 1 })).toBeUndefined()
    expect(outside('signed-generals', ['1=silent', '2=silent'], { traitors: 1 })?.[0]).toMatch(
      'the number of traitors is at most m = 1',
    )
  })
})

describe('a run outside the assumptions of its protocol', () => {
  test.each(['tendermint', 'hotstuff', 'raft'])(
    'of %s continues after a lost disk, and shows that its guarantees hold',
    (protocol) => {
      const report = run({
        protocol,
        nodes: 4,
        clients: 2,
        thinkTime: '50ms',
        faults: ['disk-loss:3@4s+200ms'],
        for: '5s',
      })
      expect(report).toMatchObject({ verdict: 'violated', virtualSeconds: 5 })
      expect(report.because).toMatch(/^vote durability: node 3 .* assumes that a disk keeps/)
      const broken = report.properties.filter(({ held }) => !held)
      expect(broken.map(({ name }) => name)).toEqual(['vote durability'])
      expect(broken[0]?.witness?.nodes).toContain(3)
      expect(broken[0]?.beyond).toEqual(broken[0]?.witness)
      expect(broken[0]).not.toHaveProperty('undecided')
    },
  )

  test('that breaks a guarantee is violated, and reports where', () => {
    const report = run({
      protocol: 'tendermint',
      nodes: 3,
      byzantine: ['2=equivocates'],
      allowExcessFaults: true,
      for: '10s',
      seed: 1,
    })
    expect(report.verdict).toBe('violated')
    expect(report.because).toMatch(
      /^agreement: .*; outside the assumptions of Tendermint \(1 faulty/,
    )
  })

  const twoEquivocate: Scenario = {
    protocol: 'pbft',
    nodes: 4,
    network: 'wan',
    clients: 2,
    reads: 0,
    thinkTime: '250ms',
    for: '4s',
    byzantine: ['0=equivocates', '3=equivocates'],
    allowExcessFaults: true,
  }

  test.each([1, 2, 3])(
    'violates state-machine safety if one replica executes an empty batch in place of a request (seed %i)',
    (seed) => {
      const report = run({ ...twoEquivocate, seed })
      expect(report.verdict).toBe('violated')
      expect(report.because).toMatch(
        /^state-machine safety: nodes [12] and [12] executed different batches.*; outside the assumptions of PBFT \(2 faulty/,
      )
      expect(report.properties.filter(({ witness }) => witness).map(({ name }) => name)).toEqual([
        'prepared certificates agree',
        'committed certificates agree',
        'state-machine safety',
      ])
    },
  )

  test('is listed by a sweep, and shrunk, under the property that its verdict names', () => {
    expect(sweepRun(0, twoEquivocate).violated?.[0]).toBe('state-machine safety')
    expect(shrink(twoEquivocate, { maxEvents: 5_000 })?.property).toBe('state-machine safety')
  })

  test('that violates only a lemma can be shrunk', () => {
    const lostDisk = { protocol: 'raft', nodes: 4, faults: ['disk-loss:3@4s+200ms'], for: '5s' }
    const shrunk = shrink({ ...lostDisk, thinkTime: '200ms' }, { maxEvents: 20_000 })
    expect(shrunk?.property).toBe('vote durability')
    expect(run(shrunk?.scenario as Scenario)).toMatchObject({ asExpected: true })
  })

  test('violates a liveness property only if the premise of that property is met', () => {
    // Ben-Or never sends a message again, so it does not recover from a short partition.
    const lossy = (fault: string) => run({ protocol: 'ben-or', faults: [fault], for: '70s' })
    const healed = lossy('partition:0,1|2,3|4@0s+1s')
    expect(healed.verdict).toBe('violated')
    expect(healed.because).toMatch(/^termination: .*; outside the assumptions of Ben-Or/)
    expect(lossy('partition:0,1|2,3|4@0s')).toMatchObject({
      verdict: 'inconclusive',
      because: 'termination: the network still has a fault at the end',
    })
  })

  test('counts as within them until the fault is injected, so an earlier bug is still found', () => {
    const faults = ['crash:all@1s+100ms', 'disk-loss:1@1h']
    const scenario = { protocol: 'raft+vote-not-persisted', chaos: true, thinkTime: '50ms', faults }
    let found: RunReport | undefined
    for (let seed = 1; seed <= 20 && !found; seed++) {
      const report = run({ ...scenario, for: '5s', seed })
      if (report.verdict === 'violated') found = report
    }
    expect(found).toBeDefined()
    expect(found).not.toHaveProperty('outside')
  })
})
