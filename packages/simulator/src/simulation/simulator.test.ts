import type { Checker } from '@quorate/protocol-api'
import { describe, expect, test } from 'vitest'
import type { SimulatorOptions } from './simulator.ts'
import {
  latencyMicros,
  networkWith,
  record,
  ScriptSimulation,
  send,
  setTimer,
} from './testing/script-simulation.ts'

const jittery = networkWith({ kind: 'uniform', lowMicros: 100, highMicros: 10_000 })

/** A simulation with many concurrent activities. */
function busySimulation(options: Partial<SimulatorOptions> = {}): ScriptSimulation {
  const simulation = new ScriptSimulation({
    nodes: 5,
    seed: 7,
    network: jittery,
    clockDriftPpm: 500,
    clockOffsetMicros: 5_000,
    ...options,
  })
  simulation.simulator.network.setLoss(0.1)
  simulation.simulator.network.setDuplication(0.1)
  for (let i = 0; i < 200; i++) {
    const node = (i * 7) % 5
    const others = [(node + 1) % 5, (node + 2) % 5].map((to) => send(to, `m${i}`))
    simulation.perform(
      node,
      i * 777,
      record(`r${i}`),
      ...others,
      { kind: 'draw' },
      setTimer('alarm', i * 13),
    )
  }
  simulation.simulator.at(40_000, () => simulation.simulator.hostOf(2).crash())
  simulation.simulator.at(60_000, () => simulation.simulator.hostOf(2).restart())
  simulation.simulator.at(70_000, () => simulation.simulator.hostOf(3).pause())
  simulation.simulator.at(90_000, () => simulation.simulator.hostOf(3).resume())
  return simulation
}

const logsOf = (simulation: ScriptSimulation) =>
  [0, 1, 2, 3, 4].map((id) => simulation.node(id).log)

describe('a simulator', () => {
  test('is deterministic, and differs between seeds', () => {
    const one = busySimulation().until(300_000)
    const same = busySimulation().until(300_000)
    expect(logsOf(same)).toEqual(logsOf(one))
    expect(same.answers.got).toEqual(one.answers.got)
    expect(same.simulator.trace.hash).toBe(one.simulator.trace.hash)
    expect(busySimulation({ seed: 8 }).until(300_000).simulator.trace.hash).not.toBe(
      one.simulator.trace.hash,
    )
  })

  test('does not depend on how it is sliced by events or by time', () => {
    const whole = busySimulation().until(300_000)
    for (const slice of [1, 7, 100]) {
      const { simulator } = busySimulation()
      let result = simulator.advance(300_000, slice)
      while (result === 'events') result = simulator.advance(300_000, slice)
      expect(result).toBe('time')
      expect(simulator.trace.hash).toBe(whole.simulator.trace.hash)
      expect(simulator.nowMicros).toBe(300_000)
    }
    const byTime = busySimulation()
    for (let at = 0; at < 300_000; at += 1_234) byTime.until(at)
    expect(byTime.until(300_000).simulator.trace.hash).toBe(whole.simulator.trace.hash)
  })

  test('is the same whether messages pass by reference, frozen or encoded', () => {
    const hashes = (['reference', 'frozen', 'encoded'] as const).map((passing) => {
      const simulation = busySimulation({ passing }).until(300_000)
      return `${simulation.simulator.trace.hash} ${JSON.stringify(logsOf(simulation))}`
    })
    expect(new Set(hashes).size).toBe(1)
  })

  test('is the same whether its trace is recorded or not', () => {
    const recorded = busySimulation({ recordTrace: true }).until(300_000).simulator.trace
    const hashed = busySimulation({ recordTrace: false }).until(300_000).simulator.trace
    expect([hashed.hash, hashed.length]).toEqual([recorded.hash, recorded.length])
    expect([recorded.recorded, hashed.recorded]).toEqual([true, false])
  })

  test('stops on request, after the current event', () => {
    const simulation = new ScriptSimulation()
    simulation.simulator.at(5_000, () => {
      simulation.simulator.stopped = true
    })
    expect(simulation.simulator.advance(50_000)).toBe('stopped')
    expect(simulation.simulator.nowMicros).toBe(5_000)
    expect(simulation.simulator.advance(50_000)).toBe('stopped')
    expect(simulation.simulator.nowMicros).toBe(5_000)
  })

  test('gives each node a separate clock, and advances to its time limit even when idle', () => {
    const simulation = new ScriptSimulation({
      nodes: 20,
      clockOffsetMicros: 1_000,
      clockDriftPpm: 500,
    })
    simulation.until(1_000_000_000)
    const readings = simulation.simulator.hosts.map((host) => host.now() - 1_000_000_000)
    expect(new Set(readings).size).toBeGreaterThan(10)
    for (const reading of readings) expect(Math.abs(reading)).toBeLessThanOrEqual(501_000)
  })

  test('lists its nodes', () => {
    const { simulator } = new ScriptSimulation()
    simulator.hostOf(1).crash()
    expect([...simulator.alive().keys()]).toEqual([0, 2])
    expect(() => simulator.hostOf(3)).toThrow('no node 3: the nodes are 0 to 2')
  })
})

describe('a message', () => {
  test('that is mutated after sending is detected if messages are frozen, and is unaffected if they are encoded', () => {
    const heard = (passing: SimulatorOptions['passing']) => {
      const simulation = new ScriptSimulation({ passing })
      simulation.perform(0, 5_000, { kind: 'order', to: 1, value: 'a' }).until(50_000)
      return { heard: simulation.log(1), violation: simulation.simulator.violation?.message }
    }
    expect(heard('reference').heard).toEqual(['6000 a+changed from 0'])
    expect(heard('encoded').heard).toEqual(['6000 a from 0'])
    expect(heard('frozen').violation).toContain('node 0 threw an exception: Cannot add property')
  })

  test('is counted with its size, even if it is lost', () => {
    const simulation = new ScriptSimulation()
    simulation.simulator.network.isolate([2])
    const before = simulation.simulator.transmission.messages
    simulation.perform(0, 5_000, send(1, 'abc'), send(2, 'abc')).until(50_000)
    expect(simulation.simulator.transmission.messages - before).toBe(2)
    // The kind, the length of the text, and the text.
    expect(simulation.simulator.transmission.bytes).toBe(2 * 5)
    const { trace } = simulation.simulator
    const last = Array.from({ length: trace.length }, (_, i) => trace.at(i)).slice(-2)
    expect(last.map(({ kind, node, peer }) => `${kind} at ${node} from ${peer}`)).toEqual([
      'lost at 2 from 0',
      'deliver at 1 from 0',
    ])
  })
})

describe('a Byzantine node', () => {
  test('that is silent still runs, but sends nothing, not even to clients', () => {
    const simulation = new ScriptSimulation({ byzantine: new Map([[0, { kind: 'silent' }]]) })
    simulation.perform(0, 5_000, send(1, 'a'), record('r'), send(1, 'b'), { kind: 'reply' })
    simulation.perform(1, 5_000, send(0, 'c')).until(50_000)
    expect(simulation.log(0)).toEqual(['5200 durable 1', '6000 c from 1'])
    expect(simulation.log(1)).toEqual([])
    expect(simulation.answers.got).toEqual([])
  })

  test('that delays sends every message later by the given delay', () => {
    const strategy = { kind: 'delayed', delayMicros: 3_000 } as const
    const simulation = new ScriptSimulation({ byzantine: new Map([[0, strategy]]) })
    simulation.perform(0, 5_000, send(1, 'a'), { kind: 'reply' })
    simulation.perform(1, 5_000, send(2, 'b')).until(50_000)
    expect(simulation.log(1)).toEqual(['9000 a from 0'])
    expect(simulation.log(2)).toEqual(['6000 b from 1'])
    expect(simulation.answers.got).toEqual(['9000 1 done by 0'])
  })
})

describe('a client', () => {
  test('gets exactly one reply over the network, despite duplication', () => {
    const simulation = new ScriptSimulation()
    simulation.simulator.network.setDuplication(1)
    simulation.perform(0, 5_000, { kind: 'reply' }, send(1, 'twice')).until(50_000)
    expect(simulation.answers.got).toEqual([`${5_000 + latencyMicros} 1 done by 0`])
    expect(simulation.log(1)).toHaveLength(2)
  })

  test('gets replies whose content is part of the trace hash', () => {
    const hash = (kind: 'reply' | 'refuse' | 'stopMining') =>
      new ScriptSimulation().perform(0, 5_000, { kind }).until(50_000).simulator.trace.hash
    expect(new Set([hash('reply'), hash('refuse'), hash('stopMining')]).size).toBe(3)
  })
})

describe('checkers', () => {
  test('receive each event with its time, and stop the simulator on a violation', () => {
    const told: string[] = []
    const watcher: Checker & { violation: Checker['violation'] } = {
      property: 'nothing happens twice',
      kind: 'safety',
      violation: undefined,
      recorded: (id, _, { event, timeMicros }) => told.push(`record ${id} ${event} ${timeMicros}`),
      crashed: (id, { event }) => told.push(`crash ${id} ${event}`),
      restarted: (id, _, { event }) => told.push(`restart ${id} ${event}`),
      replied: (id, { sequence }, { kind }) => told.push(`${kind} ${sequence} by ${id}`),
      finished: (nodes) => told.push(`finished with ${nodes.size}`),
    }
    const { simulator } = new ScriptSimulation({}, [watcher])
      .perform(0, 5_000, record('a'), { kind: 'reply' })
      .until(10_000)
    simulator.hostOf(2).crash()
    simulator.hostOf(2).restart()
    simulator.hostOf(1).crash()
    simulator.finish()
    // The events 0 to 2 are the starts.
    expect(told).toEqual([
      'record 0 3 5000',
      'done 1 by 0',
      'crash 2 6',
      'restart 2 7',
      'crash 1 8',
      'finished with 2',
    ])
    const violation = { property: watcher.property, message: 'it did', nodes: [0], events: [3] }
    watcher.violation = violation
    simulator.finish()
    expect(simulator.violation).toBe(violation)
  })

  test('are polled often enough that a violation ends a run soon', () => {
    const objector: Checker & { violation: Checker['violation'] } = {
      property: 'p',
      kind: 'safety',
      violation: undefined,
      recorded: (id, _, { event }) => {
        objector.violation ??= { property: 'p', message: 'm', nodes: [id], events: [event] }
      },
    }
    const simulation = new ScriptSimulation({}, [objector])
    for (let i = 0; i < 1_000; i++) simulation.perform(0, 5_000 + i * 1_000, record('r'))
    expect(simulation.simulator.advance(10_000_000)).toBe('stopped')
    expect(simulation.simulator.violation?.events).toEqual([3])
    expect(simulation.simulator.trace.length).toBeLessThan(200)
  })
})

describe('mining', () => {
  const nBits = 1_000 // Hashes a block, in a simulation of scripts; each node makes one a second.

  test('finds blocks only for nodes that are mining', () => {
    const simulation = new ScriptSimulation({ nodes: 3, hashesPerSecond: [100, 100, 100] })
    for (const node of [0, 1]) simulation.perform(node, 5_000, { kind: 'mine', nBits })
    simulation.until(1_000_000_000)
    const [first, second, third] = [0, 1, 2].map((id) => simulation.log(id).length) as [
      number,
      number,
      number,
    ]
    // Each is expected to find a hundred blocks.
    expect(Math.abs(first - 100)).toBeLessThan(40)
    expect(Math.abs(second - 100)).toBeLessThan(40)
    expect(third).toBe(0)
    simulation.perform(0, 1_000_001_000, { kind: 'stopMining' }).until(2_000_000_000)
    expect(simulation.log(0).length).toBe(first)
    expect(Math.abs(simulation.log(1).length - second - 100)).toBeLessThan(40)
  })

  test('ends for a node that is stopped between two events', () => {
    const simulation = new ScriptSimulation({ nodes: 1, hashesPerSecond: [1e9] })
    simulation.perform(0, 5_000, { kind: 'mine', nBits }).until(10_000)
    const blocks = simulation.log(0).length
    expect(blocks).toBeGreaterThan(100)
    simulation.simulator.hostOf(0).crash()
    simulation.until(20_000).simulator.hostOf(0).restart()
    expect(simulation.until(30_000).log(0)).toEqual([])
  })

  test('never finds a block if the expected time exceeds the range of the clock', () => {
    const simulation = new ScriptSimulation({ nodes: 1, hashesPerSecond: [1e-12] })
    simulation.perform(0, 5_000, { kind: 'mine', nBits }).until(1e12)
    expect(simulation.log(0)).toEqual([])
  })

  test('ends with a crash, and is lost while a node is paused', () => {
    const simulation = new ScriptSimulation({ nodes: 2, hashesPerSecond: [100, 100] })
    for (const node of [0, 1]) simulation.perform(node, 5_000, { kind: 'mine', nBits })
    simulation.until(10_000)
    simulation.simulator.hostOf(0).crash()
    simulation.simulator.hostOf(0).restart()
    simulation.simulator.hostOf(1).pause()
    simulation.until(1_000_000_000)
    simulation.simulator.hostOf(1).resume()
    expect([simulation.log(0), simulation.log(1)]).toEqual([[], []])
    simulation.until(2_000_000_000)
    expect(simulation.log(0)).toEqual([])
    expect(simulation.log(1).length).toBeGreaterThan(60)
  })
})
