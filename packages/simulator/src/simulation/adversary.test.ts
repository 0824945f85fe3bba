import type { AttackerHost, Checker, NodeId } from '@quorate/protocol-api'
import { natural, withFields } from '@quorate/protocol-api'
import { describe, expect, test } from 'vitest'
import type { ByzantineStrategy } from './adversary.ts'
import { type Action, Script, script } from './testing/script.protocol.ts'
import { ScriptSimulation } from './testing/script-simulation.ts'

const send = (to: NodeId, value: string): Action => ({ kind: 'send', to, value })

function byzantine(...strategies: [NodeId, ByzantineStrategy][]) {
  return { byzantine: new Map(strategies) }
}

const copies = (simulation: ScriptSimulation, id: NodeId): Script[] =>
  simulation.simulator.copiesOf(id).map((host) => host.node as unknown as Script)

const twins = { kind: 'twins', periodMicros: 10_000 } as const

describe('twins', () => {
  test('are two copies under one identity, each of which sees part of the network', () => {
    const nodes = 40
    const simulation = new ScriptSimulation({ nodes, ...byzantine([0, twins]) })
    for (let node = 1; node < nodes; node++)
      simulation.perform(node, 5_000, send(0, `from ${node}`))
    simulation.until(8_000)
    const heard = copies(simulation, 0).map(
      ({ log }) =>
        new Set(log.filter((line) => line.includes('from')).map((line) => line.split(' ')[2])),
    )
    const [first, second] = heard as [Set<string>, Set<string>]
    expect(new Set([...first, ...second]).size).toBe(nodes - 1)
    // About 45% of the nodes receive only from the first copy, 45% only from the second, and 10% from both.
    expect(first.size).toBeGreaterThan(12)
    expect(second.size).toBeGreaterThan(12)
    expect([...first].filter((one) => second.has(one)).length).toBeLessThan(12)
  })

  test('each send only to the nodes that they see', () => {
    const nodes = 40
    const simulation = new ScriptSimulation({ nodes, ...byzantine([0, twins]) })
    const actions = Array.from({ length: nodes - 1 }, (_, i) => send(i + 1, 'hello'))
    simulation.perform(0, 5_000, ...actions).until(8_000)
    const got = Array.from({ length: nodes - 1 }, (_, i) => simulation.log(i + 1).length)
    expect(got.every((count) => count === 1 || count === 2)).toBe(true)
    expect(got.filter((count) => count === 2).length).toBeLessThan(12)
  })

  test('are visible to different nodes in different periods', () => {
    const nodes = 40
    const simulation = new ScriptSimulation({ nodes, ...byzantine([0, twins]) })
    const sees = (atMicros: number): string => {
      const before = copies(simulation, 0)[0]?.log.length ?? 0
      for (let node = 1; node < nodes; node++) simulation.perform(node, atMicros, send(0, 'x'))
      simulation.until(atMicros + 3_000)
      const log = copies(simulation, 0)[0]?.log.slice(before) ?? []
      return log.map((line) => line.split(' ').at(-1)).join(' ')
    }
    const first = sees(5_000)
    expect(sees(15_000)).not.toBe(first)
  })

  test('of one side see each other, and crash and restart together', () => {
    const simulation = new ScriptSimulation({ nodes: 4, ...byzantine([0, twins], [1, twins]) })
    simulation.perform(0, 5_000, send(1, 'psst')).until(8_000)
    expect(
      copies(simulation, 1).map(({ log }) => log.filter((line) => line.includes('psst')).length),
    ).toEqual([1, 1])
    for (const host of simulation.simulator.copiesOf(0)) host.crash()
    expect(copies(simulation, 0)).toEqual([undefined, undefined])
    for (const host of simulation.simulator.copiesOf(0)) host.restart()
    expect(copies(simulation, 0).every((copy) => copy !== undefined)).toBe(true)
  })
})

describe('a node that corrupts messages', () => {
  const simulationWith = (probability: number) => {
    const strategy = { kind: 'corrupting', probability } as const
    const all = new ScriptSimulation(byzantine([0, strategy]))
    for (let i = 0; i < 200; i++) all.perform(0, 5_000 + i * 10, send(1, 'honest words'))
    return all.until(50_000)
  }
  const words = (log: readonly string[]) =>
    log.map((line) => line.replace(/^\d+ /, '').replace(/ from 0$/, ''))

  test('flips bits, and messages that no longer decode are dropped', () => {
    const got = words(simulationWith(1).log(1))
    expect(got).not.toContain('honest words')
    expect(got.length).toBeGreaterThan(50)
    expect(got.length).toBeLessThan(200)
  })

  test('leaves its other messages unchanged', () => {
    const got = words(simulationWith(0.25).log(1))
    const honest = got.filter((word) => word === 'honest words').length
    expect(honest).toBeGreaterThan(110)
    expect(honest).toBeLessThan(190)
    expect(words(simulationWith(0).log(1))).toEqual(new Array(200).fill('honest words'))
  })
})

describe('an attack', () => {
  const Shouting = class extends withFields(Script, { shouts: natural }) {
    override receive(): void {
      this.shouts += 1
      const { accomplices } = this.host as unknown as AttackerHost<unknown, unknown, string>
      this.host.send(2, { kind: 'said', value: `${this.shouts} of ${accomplices.join('+')}` })
    }
  }
  const attacks = [{ name: 'shout', what: 'it shouts', node: Shouting as never, inChaos: false }]
  const strategy = { kind: 'attack', name: 'shout' } as const

  test('runs only on the Byzantine node, with extra fields and the list of its accomplices', () => {
    const simulation = new ScriptSimulation({
      protocol: { ...script, attacks },
      ...byzantine([1, strategy], [2, { kind: 'silent' }]),
    })
    simulation.perform(0, 5_000, send(1, 'a'), send(1, 'b')).until(20_000)
    expect(simulation.log(2).map((line) => line.replace(/^\d+ /, ''))).toEqual([
      '1 of 1+2 from 1',
      '2 of 1+2 from 1',
    ])
  })
})

test('checkers do not see a Byzantine node, and its failures are not violations', () => {
  const seen: string[] = []
  const checker: Checker = {
    property: 'none',
    kind: 'safety',
    violation: undefined,
    stepped: (id) => seen.push(`stepped ${id}`),
    recorded: (id) => seen.push(`recorded ${id}`),
    proposed: (id) => seen.push(`proposed ${id}`),
    replied: (id) => seen.push(`replied ${id}`),
    crashed: (id) => seen.push(`crashed ${id}`),
    finished: (nodes) => seen.push(`finished ${[...nodes.keys()].join('+')}`),
  }
  const simulation = new ScriptSimulation(byzantine([0, { kind: 'delayed', delayMicros: 5 }]), [
    checker,
  ])
  const all: Action[] = [{ kind: 'record', value: 'r' }, { kind: 'reply' }, { kind: 'fail' }]
  simulation.perform(0, 5_000, ...all).until(20_000)
  simulation.simulator.hostOf(0).crash()
  simulation.simulator.finish()
  expect(seen.some((what) => what.endsWith(' 0'))).toBe(false)
  expect(seen.at(-1)).toBe('finished 1+2')
  expect(simulation.simulator.violation).toBeUndefined()
  expect(simulation.answers.got.length).toBeLessThanOrEqual(1)
  const honest = new ScriptSimulation({}, [checker])
  honest.perform(0, 5_000, ...all).until(20_000)
  expect(seen).toContain('proposed 0')
  expect(honest.simulator.violation?.property).toBe('assertion')
})
