import { catalogue, protocolNamed } from '@quorate/protocols/catalogue'
import { describe, expect, test } from 'vitest'
import { explicitScenario } from '../shrinking/explicit-scenario.ts'
import { shrink } from '../shrinking/shrinking.ts'
import type { InjectedFault } from '../simulation/faults/fault-driver.ts'
import { formatFault } from '../simulation/faults/fault-spec.ts'
import { Experiment } from './experiment.ts'
import { planOf } from './plan/plan-of.ts'
import { triggersOf } from './plan/run-triggers.ts'
import { campaignScenario, withDrawnSettings } from './scenario/drawn-settings.ts'
import { replayCommand } from './scenario/replay-command.ts'
import type { Scenario } from './scenario/scenario.ts'
import { toleratesTriggeredChaos } from './scenario/triggered-chaos.ts'

const raft = {
  protocol: 'raft',
  nodes: 5,
  for: '3s',
  clients: 2,
  thinkTime: '20ms',
  parameters: { electionTimeoutMs: 150, electionSpreadMs: 150, heartbeatMs: 30 },
}

function run(scenario: Scenario): Experiment {
  return new Experiment(planOf(scenario), { recordTrace: true }).complete()
}

function eventsOf({ world: { trace } }: Experiment) {
  return Array.from({ length: trace.length }, (_, event) => trace.at(event))
}

describe('a triggered fault', () => {
  test('hits the node that fired the trigger, a microsecond after its step', () => {
    const calm = new Experiment(planOf(raft))
    const leader = () =>
      [...calm.world.alive()].find(([, node]) => calm.plan.protocol.roleOf(node) === 'leader')
    while (!leader()) calm.advance(1)
    const { injected } = run({ ...raft, faults: ['crash:it@elected+1s'] }).faults
    expect(injected).toMatchObject([{ atMicros: calm.world.nowMicros + 1, nodes: [leader()?.[0]] }])
  })

  test('waits for the links of its chain in order', () => {
    const faults = ['crash:1@100ms+100ms', 'crash:2@1s+100ms', 'pause:it@500ms,restarted,5ms+1ms']
    expect(run({ ...raft, faults }).faults.injected[2]).toMatchObject({
      atMicros: 1_105_000,
      nodes: [2],
    })
  })

  test('can wait for the same node again', () => {
    const crashes = ['crash:1@100ms+1ms', 'crash:2@200ms+1ms', 'crash:1@300ms+1ms']
    const injectedAt = (chain: string) =>
      run({ ...raft, faults: [...crashes, `pause:it@${chain}+1ms`] }).faults.injected.find(
        ({ action }) => action.kind === 'pause',
      )
    expect(injectedAt('restarted,crashed')).toMatchObject({ atMicros: 200_001, nodes: [2] })
    expect(injectedAt('restarted,it:crashed')).toMatchObject({ atMicros: 300_001, nodes: [1] })
  })

  test('repeats once in each period', () => {
    const { injected } = run({ ...raft, faults: ['reset:it@every:700ms,committed'] }).faults
    expect(injected.map(({ atMicros }) => Math.floor(atMicros / 700_000))).toEqual([1, 2, 3, 4])
  })

  test('stops repeating when chaos heals the run', () => {
    const { injected } = run({ ...raft, chaos: true, faults: ['reset:all@every:500ms'] }).faults
    const resets = injected.filter(({ action }) => action.kind === 'reset')
    expect(resets.map(({ atMicros }) => atMicros)).toEqual([500_000, 1_000_000, 1_500_000])
  })

  test('postpones the progress check until it is over', () => {
    const report = run({ ...raft, faults: ['crash:all@1s,committed+10s'] }).report(0)
    expect(report.verdict).toBe('inconclusive')
  })

  test('is reported if its trigger never fires, and changes nothing', () => {
    const report = run({ ...raft, faults: ['crash:it@joint-entered'] }).report(0)
    expect(report.missed).toEqual(['crash:it@joint-entered: its trigger never fired'])
    expect(report.traceHash).toBe(run(raft).report(0).traceHash)
  })

  test('is reported if no node matches its target', () => {
    const { missed } = run({ ...raft, faults: ['crash:leader@1ms'] }).report(0)
    expect(missed).toEqual(['crash:leader@1ms: no node matched its target'])
  })

  test.each([
    [['restart:2@100ms'], 'its target was running'],
    [['crash:2@100ms', 'crash:2@200ms+100ms'], 'its target was already down'],
    [['pause:2@100ms+300ms', 'pause:2@200ms+100ms'], 'its target was already paused'],
    [['crash:2@100ms', 'pause:2@200ms+100ms'], 'its target was down'],
    [['pause:2@100ms+800ms', 'crash:2@200ms+100ms', 'pause:2@400ms+100ms'], undefined],
    [['heal@100ms'], 'the network had no fault'],
    [['drop-sent:2>1@100ms'], 'no crashed node had such a message in flight'],
    [['crash:2@1000s'], 'the run ended before it'],
    [['crash:2@100ms+200ms', 'crash:2@200ms+200ms'], undefined],
    [['crash:2@100ms', 'restart:all@200ms'], undefined],
  ])('of the faults %j, the last is reported as missed because: %s', (faults, reason) => {
    const { missed } = run({ ...raft, faults }).report(0)
    expect(missed ?? []).toEqual(reason ? [`${faults.at(-1)}: ${reason}`] : [])
  })

  test.each([
    ['crash:it@5s', "'it' is the node that fired a trigger"],
    ['crash:it@lease-granted', 'is neither a time nor a trigger'],
    ['crash:rest@5s', "'rest' is not a target"],
    ['partition:leader@5s', 'a partition has two groups or more'],
    ['partition:rest|rest@5s', "'rest' is named twice"],
    ['partition:0,leader|0@5s', 'node 0 is in two groups'],
    ['drop:1>0:requestVote@1s@elected', "'elected' is not a time"],
  ])('%s is rejected', (fault, message) => {
    expect(() => planOf({ ...raft, faults: [fault] })).toThrow(message)
  })

  test('cannot target the voters of a protocol with fixed members', () => {
    expect(() => planOf({ protocol: 'pbft', faults: ['crash:old-voters@1s'] })).toThrow(
      'not a target',
    )
  })
})

describe('the sides of a partition', () => {
  test('follow a joint configuration', () => {
    const parameters = { ...raft.parameters, initialVoters: 3, initialLearners: 2 }
    const faults = ['partition:old-voters|new-voters@joint-entered+1s']
    const { injected } = run({
      ...raft,
      parameters,
      faults,
      requests: ['configure 2,3,4@1s'],
    }).faults
    expect(injected.map(({ action }) => action)).toEqual([
      {
        kind: 'partition',
        groups: [
          [0, 1, 2],
          [3, 4],
        ],
      },
    ])
  })

  test('are reported if one of them is empty', () => {
    const { missed } = run({ ...raft, faults: ['partition:learners|rest@1s+1s'] }).report(0)
    expect(missed).toEqual(['partition:learners|rest@1s+1s: one of its sides was empty'])
  })

  test('contain each node once, and resolve `rest` last', () => {
    const [injection] = run({ ...raft, faults: ['partition:rest|3,random@1s+1s'] }).faults.injected
    const [rest = [], pair = []] =
      injection?.action.kind === 'partition' ? injection.action.groups : []
    expect(pair).toEqual(expect.arrayContaining([3]))
    expect([pair.length, [...rest, ...pair].sort((a, b) => a - b)]).toEqual([2, [0, 1, 2, 3, 4]])
  })

  test.each(['partition:it,some|rest@every:1s,elected,it:committed+1s', 'cut:rest>0,learners@2s'])(
    'survive a round trip through text: %s',
    (fault) => {
      expect(planOf({ ...raft, faults: [fault] }).faults.map(formatFault)).toEqual([fault])
    },
  )
})

test('a reset drops a new leader’s messages, which a partition alone would deliver', () => {
  const appendsDelivered = (faults: string[]) => {
    const experiment = run({ ...raft, faults })
    const { atMicros, action } = experiment.faults.injected[0] as InjectedFault
    const leader = action.kind === 'partition' ? action.groups[0]?.[0] : undefined
    return eventsOf(experiment).filter(
      ({ kind, peer, detail, timeMicros }) =>
        kind === 'deliver' && peer === leader && detail === 0 && timeMicros >= atMicros,
    ).length
  }
  expect(appendsDelivered(['partition:it|rest@elected'])).toBe(4)
  expect(appendsDelivered(['partition:it|rest@elected', 'reset:it@elected'])).toBe(0)
})

test('redeliver brings a node messages from before its restart', () => {
  const faults = ['crash:1@1s+1ms', 'isolate:1@1s', 'redeliver:1@2s']
  const delivered = eventsOf(run({ ...raft, faults })).filter(
    ({ kind, node }) => kind === 'deliver' && node === 1,
  )
  const early = delivered
    .filter(({ timeMicros }) => timeMicros < 1_100_000)
    .map(({ payload }) => payload)
  const late = delivered
    .filter(({ timeMicros }) => timeMicros >= 2_000_000)
    .map(({ payload }) => payload)
  expect(late).toContain(early[0])
  expect(late.length).toBeGreaterThan(5)
  expect(early).toEqual(expect.arrayContaining(late))
})

test.each([
  ['raft', 'store'],
  ['multi-paxos', 'key-value'],
  ['pbft', 'key-value'],
])('every trigger of %s with the workload %s fires in chaos', (name, workload) => {
  const protocol = protocolNamed(name)
  let waiting = protocol ? triggersOf(protocol, workload).map((trigger) => trigger.name) : []
  expect(waiting.length).toBeGreaterThan(8)
  for (let seed = 1; seed <= 60 && waiting.length > 0; seed++) {
    const drawn = campaignScenario(name, seed, { workload })
    const probes = waiting.map((trigger) => `slow:it:1x@${trigger}+1us`)
    const { faults } = run({ ...drawn, faults: [...(drawn.faults ?? []), ...probes] })
    const left = [...faults.untriggered].map(formatFault)
    waiting = waiting.filter((_, i) => left.includes(probes[i] as string))
  }
  expect(waiting).toEqual([])
})

describe('chaos', () => {
  const seeds = Array.from({ length: 40 }, (_, i) => 1 + i)
  const isTriggered = ({ faults = [] }: Scenario) =>
    faults.some((fault) => fault.includes('@every:'))

  test.each(catalogue)('draws triggers for $name only if it tolerates them', (protocol) => {
    const drawn = seeds.map((seed) => campaignScenario(protocol.name, seed))
    expect(drawn.some(isTriggered)).toBe(toleratesTriggeredChaos(protocol))
    for (const scenario of drawn) planOf(scenario)
  })

  test('draws triggers for the first seeds too', () => {
    expect(seeds.slice(0, 11).some((seed) => isTriggered(campaignScenario('raft', seed)))).toBe(
      true,
    )
  })

  test('draws the same for the command as for a campaign, and the command stays short', () => {
    for (const seed of seeds) {
      const drawn = withDrawnSettings({ protocol: 'raft', seed, chaos: true })
      expect(drawn).toEqual(campaignScenario('raft', seed))
      expect(replayCommand(drawn)).toBe(`quorate run raft --seed ${seed} --chaos`)
    }
  })

  test.each([
    ['raft', 'store'],
    ['pbft', 'none'],
  ])('draws settings for %s that suit the workload %s', (protocol, workload) => {
    const drawn = seeds.map((seed) => withDrawnSettings({ protocol, seed, chaos: true, workload }))
    expect(drawn.filter(isTriggered).length).toBeGreaterThan(15)
    expect(drawn.some(({ faults }) => faults?.join().includes('lease-'))).toBe(workload === 'store')
  })

  test('gives the same run when its triggers are replaced with times', () => {
    const drawn = seeds
      .map((seed) => campaignScenario('raft', seed))
      .filter(({ requests }) => requests)
    expect(drawn.length).toBeGreaterThan(3)
    const steps = (experiment: Experiment) =>
      eventsOf(experiment)
        .filter(({ kind, timeMicros }) => kind === 'deliver' && timeMicros < 3_000_000)
        .map(({ timeMicros, node, payload }) => `${timeMicros} ${node} ${payload}`)
        .join()
    for (const scenario of drawn.slice(0, 4)) {
      const triggered = run(scenario)
      expect(steps(run(explicitScenario(triggered))) === steps(triggered)).toBe(true)
    }
  })
})

test('a violation that a trigger provokes shrinks to steps and timed faults', () => {
  const faults = ['crash:follower@every:elected,1ms+1ms', 'redeliver:it@every:restarted']
  const requests = ['put k v@1ms', 'configure random@every:100ms']
  const shrunk = shrink({ ...raft, protocol: 'raft+vote-not-persisted', faults, requests })
  expect(shrunk?.scenario.faults).toEqual([expect.stringMatching(/^crash:\d@\d/)])
  expect(shrunk?.scenario.requests).toBeUndefined()
  expect(shrunk?.to.events).toBeLessThan(40)
})
