import { longUnless } from '@quorate/primitives/testing/long-tier'
import type { CheckWorld, Protocol } from '@quorate/protocol-api'
import { worldFrom } from '@quorate/protocol-api/worlds/world-shape'
import { variantNamed } from '@quorate/protocols/catalogue'
import { expect, test } from 'vitest'
import { worldOptions } from '../index.ts'
import { searchSetupOf } from '../setup/search-setup.ts'
import { viewStrategies } from './strategies.ts'
import { defaultDeepSteps, type Trial, trialsOf } from './trials.ts'

function passes(protocol: Protocol, count = 1, more: Partial<CheckWorld> = {}): Trial[] {
  const inputs = {
    protocol,
    node: protocol.node,
    ownWorlds: [],
    onlyOwnWorlds: false,
    liveness: false,
    seed: 1,
  }
  const trials: Trial[] = []
  let steps = 0
  for (const trial of trialsOf({ ...inputs, change: (world) => ({ ...world, ...more }) })) {
    if (steps > count * defaultDeepSteps(protocol) - 1_000) break
    trials.push(trial)
    steps += trial.steps
  }
  return trials
}

const named = (name: string) => variantNamed(name).protocol
const worldsOf = (protocol: Protocol) => passes(protocol).map(({ world }) => world)
const distinct = (worlds: readonly CheckWorld[], of: (world: CheckWorld) => unknown) =>
  [...new Set(worlds.map((world) => String(of(world))))].sort()

test('a crash-tolerant log gets three sizes, reads, unsynced writes and membership changes', () => {
  const worlds = worldsOf(named('raft'))
  expect(distinct(worlds, ({ nodes }) => nodes)).toEqual(['3', '4', '5'])
  expect(distinct(worlds, ({ name }) => name)).toEqual(
    expect.arrayContaining([
      '3 nodes, several requests per client, reads, crashes, varied parameters',
      '3 nodes, crashes that lose unsynced writes',
      '5 nodes, membership changes, crashes',
    ]),
  )
  // Raft reads its clock, and a lease is not safe if timers fire early.
  expect(distinct(worlds, ({ clock }) => clock)).toEqual(['global'])
})

test('every world gets a short trial before any gets a long one, and some of them heal', () => {
  const trials = passes(named('raft'))
  const short = trials.filter(({ isShort }) => isShort)
  const namesOf = (some: readonly Trial[]) => new Set(some.map(({ world }) => world.name))
  expect(trials.slice(0, short.length)).toEqual(short)
  expect(namesOf(short)).toEqual(namesOf(trials))
  expect(short[0]?.liveness).toBe(true)
})

test('clients send a second request, a retry, lease reads and a transfer', () => {
  const world = worldsOf(named('raft')).find(({ name }) => name.includes('per client, reads'))
  const commands = world?.commands ?? []
  expect(commands).toContainEqual({ write: 'b', client: 0, sequence: 2 })
  expect(commands.filter(({ write }) => write === 'a')).toHaveLength(2)
  expect(commands.map(({ read, command }) => read ?? command?.kind)).toEqual(
    expect.arrayContaining([true, 'lease', 'transfer']),
  )
})

test('a Byzantine protocol gets a twin in every role, and as many as each size tolerates', () => {
  const worlds = worldsOf(named('pbft')).filter(({ twins }) => twins)
  expect(
    distinct(worlds, ({ nodes, twins = [] }) => `${nodes}: ${twins.map(({ node }) => node)}`),
  ).toEqual(['4: 0', '4: 1', '4: 2', '4: 3', '5: 0', '5: 1', '6: 0', '6: 1', '7: 0,1'])
})

test('worlds stay within the fault model, and try the draws of a randomized protocol', () => {
  const protocol = named('ben-or')
  for (const { nodes, bounds, disk, draws } of worldsOf(protocol)) {
    expect(bounds?.crashes ?? 0).toBeLessThanOrEqual(protocol.resilience.maximumFaulty(nodes))
    expect({ disk, losses: bounds?.losses, draws }).toEqual({ draws: [0, 0.4, 0.75] })
  }
})

test('a size in which the protocol tolerates no fault is left out', () => {
  const resilience = {
    bound: 'n = 2f + 1',
    maximumFaulty: (nodes: number) => (nodes % 2) * Math.floor(nodes / 2),
  }
  expect(distinct(worldsOf({ ...named('paxos'), resilience }), ({ nodes }) => nodes)).toEqual([
    '3',
    '5',
  ])
})

test('a chosen property is searched in the worlds that have it, and liveness is left out', () => {
  const trials = passes(named('raft'), 1, { properties: ['linearizability'] })
  expect(
    new Set(trials.map(({ world, liveness }) => `${world.name.includes('reads')} ${liveness}`)),
  ).toEqual(new Set(['true false']))
})

for (const name of ['minimmit', 'multi-paxos'])
  test(
    `the bounds of ${name} grow with the budget, and all its worlds are valid`,
    longUnless(name === 'multi-paxos'),
    () => {
      const protocol = named(name)
      const trials = passes(protocol, 8)
      for (const { world } of trials) searchSetupOf(worldOptions(protocol, worldFrom(world)))
      const timeoutsPerNode = ({ world }: Trial) => Number(world.bounds?.timeouts) / world.nodes
      expect([trials[0], trials.at(-1)].map((one) => timeoutsPerNode(one as Trial))).toEqual([
        10, 20,
      ])
    },
  )

test('a synchronous protocol is searched in lockstep, with no more traitors than its parameters allow', () => {
  const protocol = named('signed-generals')
  const traitors = (worlds: readonly CheckWorld[]) =>
    distinct(worlds, ({ twins = [] }) => twins.length)
  expect(distinct(worldsOf(protocol), ({ timing }) => timing)).toEqual(['lockstep'])
  expect(traitors(worldsOf(protocol))).toEqual(['1'])
  const forTwo = passes(protocol, 1, { parameters: { traitors: 2 } })
  expect(traitors(forTwo.map(({ world }) => world))).toEqual(['1', '2'])
})

test('the worlds with many views keep their strategies in later passes', () => {
  const trials = passes(named('pbft'), 8).filter(({ world }) => world.name.includes('many views'))
  expect(trials.length).toBeGreaterThan(9)
  expect(new Set(trials.map(({ strategy }) => strategy))).toEqual(
    new Set(Object.values(viewStrategies)),
  )
})
