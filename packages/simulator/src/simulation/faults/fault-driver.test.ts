import { describe, expect, test } from 'vitest'
import { noCosts } from '../node/costs.ts'
import type { SimulatorOptions } from '../simulator.ts'
import type { Action } from '../testing/script.protocol.ts'
import { record, ScriptSimulation, send, setTimer } from '../testing/script-simulation.ts'
import { FaultDriver } from './fault-driver.ts'
import { parseFault } from './fault-spec.ts'

/** Creates a simulation of five scripted nodes with these faults. */
function underFaults(
  specs: readonly string[],
  options: Partial<SimulatorOptions> = {},
): { simulation: ScriptSimulation; driver: FaultDriver } {
  const simulation = new ScriptSimulation({ nodes: 5, ...options })
  const faults = specs.map((spec) => parseFault(spec, 5, ['king', 'subject']))
  return { simulation, driver: new FaultDriver(simulation.simulator, faults) }
}

/** Node 0 sends the time to nodes 1 and 2 every 10 ms until `endMs`. Returns what they received, and when. */
function receipts(
  specs: readonly string[],
  endMs = 100,
  options: Partial<SimulatorOptions> = {},
): { one: string[]; two: string[] } {
  const { simulation } = underFaults(specs, options)
  for (let at = 10; at < endMs; at += 10) {
    simulation.perform(0, at * 1_000, send(1, `${at}`), send(2, `${at}`))
  }
  simulation.until(10_000_000)
  const names = (node: number) => simulation.log(node).map((line) => line.split(' ')[1] as string)
  return { one: names(1), two: names(2) }
}

const every10 = (from: number, to: number): string[] =>
  Array.from({ length: (to - from) / 10 + 1 }, (_, i) => `${from + i * 10}`)

/** Returns the times, in milliseconds, at which a predicate holds in a simulation with these faults. */
function timesMs(
  specs: readonly string[],
  holds: (simulation: ScriptSimulation) => boolean,
  prepare: (simulation: ScriptSimulation) => void = () => {},
): number[] {
  const { simulation } = underFaults(specs)
  prepare(simulation)
  const times: number[] = []
  for (let at = 0; at < 100; at += 5) {
    // Events happen on whole milliseconds, so sample half a millisecond later.
    simulation.until(at * 1_000 + 500)
    if (holds(simulation)) times.push(at)
  }
  return times
}

const every5 = (from: number, to: number): number[] =>
  Array.from({ length: (to - from) / 5 + 1 }, (_, i) => from + i * 5)

describe('a network fault', () => {
  test('partition: the groups cannot reach each other, and unlisted nodes reach all', () => {
    const { one, two } = receipts(['partition:0,2|1,3@25ms+40ms'])
    expect(one).toEqual(['10', '20', '70', '80', '90'])
    expect(two).toEqual(every10(10, 90))
    expect(receipts(['partition:1|2@25ms']).one).toEqual(every10(10, 90))
  })

  test('cut: messages pass one way only', () => {
    expect(receipts(['cut:0>1@25ms+40ms']).one).toEqual(['10', '20', '70', '80', '90'])
    expect(receipts(['cut:1>0@25ms+40ms']).one).toEqual(every10(10, 90))
  })

  test('isolate: the node can neither send nor receive, even with clients', () => {
    expect(receipts(['isolate:1@25ms+40ms'])).toEqual({
      one: ['10', '20', '70', '80', '90'],
      two: every10(10, 90),
    })
    expect(receipts(['isolate:0@25ms+40ms']).two).toEqual(['10', '20', '70', '80', '90'])
  })

  test('loss: drops the given share of messages until it ends', () => {
    expect(receipts(['loss:100%@25ms+40ms']).one).toEqual(['10', '20', '70', '80', '90'])
    const { one } = receipts(['loss:30%@0s'], 10_000)
    // The request and the message are both lost at that rate.
    expect(Math.abs(one.length - 999 * 0.49)).toBeLessThan(4 * Math.sqrt(999 * 0.25))
  })

  test('duplicate: duplicates the given share of messages', () => {
    expect(receipts(['duplicate:100%@25ms+40ms']).one).toEqual(
      every10(10, 90).flatMap((at) => (Number(at) > 25 && Number(at) < 65 ? [at, at] : [at])),
    )
  })

  test('reorder: some messages overtake others', () => {
    const { simulation } = underFaults(['reorder:50%@0s'])
    const names = Array.from({ length: 100 }, (_, i) => `${i}`)
    simulation.perform(0, 5_000, ...names.map((name) => send(1, name))).until(1_000_000)
    const order = simulation.log(1).map((line) => line.split(' ')[1])
    expect(order).not.toEqual(names)
    expect(order.sort((one, other) => Number(one) - Number(other))).toEqual(names)
  })

  test('delay: adds the given delay to every message', () => {
    const { simulation } = underFaults(['delay:7ms@0s+50ms'])
    simulation.perform(0, 20_000, send(1, 'a'))
    simulation.perform(0, 70_000, send(1, 'b')).until(1_000_000)
    // The request took 7 ms longer too.
    expect(simulation.log(1)).toEqual(['35000 a from 0', '71000 b from 0'])
  })

  test('ends without ending an overlapping fault', () => {
    const { one, two } = receipts(['partition:0|1@15ms+50ms', 'partition:0|2@35ms+50ms'])
    expect(one).toEqual(['10', '70', '80', '90'])
    expect(two).toEqual(['10', '20', '30', '90'])
    // Two identical faults end separately.
    expect(receipts(['cut:0>1@15ms+50ms', 'cut:0>1@35ms+50ms']).one).toEqual(['10', '90'])
    expect(receipts(['isolate:1@15ms+20ms', 'loss:100%@25ms+30ms']).one).toEqual([
      '10',
      ...every10(60, 90),
    ])
  })

  test('the worse of two overlapping faults applies, in either order', () => {
    const worse = receipts(['loss:100%@15ms+50ms', 'loss:0%@25ms+10ms', 'loss:0%@55ms'])
    expect(worse.one).toEqual(['10', '70', '80', '90'])
    const { simulation } = underFaults(['delay:7ms@0s+50ms', 'delay:1ms@0s'])
    simulation.perform(0, 20_000, send(1, 'a'))
    simulation.perform(0, 70_000, send(1, 'b')).until(1_000_000)
    expect(simulation.log(1)).toEqual(['35000 a from 0', '73000 b from 0'])
  })

  test('heal: ends all network faults, and no other faults', () => {
    const { one } = receipts(['isolate:1@15ms', 'loss:100%@15ms+70ms', 'heal@45ms', 'cut:0>1@65ms'])
    expect(one).toEqual(['10', '50', '60'])
    expect(timesMs(['crash:1@10ms+50ms', 'heal@20ms'], isDown)).toEqual(every5(10, 55))
  })
})

const isDown = ({ simulator }: ScriptSimulation) => !simulator.hostOf(1).node
const isPaused = ({ simulator }: ScriptSimulation) => simulator.hostOf(1).paused

describe('a node fault', () => {
  test('crash: the node is down until the fault ends, or permanently', () => {
    expect(timesMs(['crash:1@10ms+20ms'], isDown)).toEqual(every5(10, 25))
    expect(timesMs(['crash:1@10ms'], isDown)).toEqual(every5(10, 95))
  })

  test('restart: the node comes back before its crash would have ended', () => {
    expect(timesMs(['crash:1@10ms', 'restart:1@40ms'], isDown)).toEqual(every5(10, 35))
    expect(timesMs(['crash:1@10ms+50ms', 'restart:1@40ms', 'crash:1@50ms+30ms'], isDown)).toEqual([
      ...every5(10, 35),
      ...every5(50, 75),
    ])
    // A later crash ends on time, because the crash that was cut short no longer keeps the node down.
    expect(timesMs(['crash:1@10ms+50ms', 'restart:1@30ms', 'crash:1@40ms+10ms'], isDown)).toEqual([
      ...every5(10, 25),
      ...every5(40, 45),
    ])
  })

  test('the longer of two overlapping crashes applies', () => {
    expect(timesMs(['crash:1@10ms+20ms', 'crash:1@20ms+40ms'], isDown)).toEqual(every5(10, 55))
    expect(timesMs(['crash:1@10ms+60ms', 'crash:1@20ms+20ms'], isDown)).toEqual(every5(10, 65))
    expect(timesMs(['crash:1@10ms', 'crash:all@20ms+20ms'], isDown)).toEqual(every5(10, 95))
    expect(timesMs(['crash:1@10ms+60ms', 'disk-loss:1@20ms+20ms'], isDown)).toEqual(every5(10, 65))
  })

  test('pause: the node stops until the longer of two pauses ends', () => {
    expect(timesMs(['pause:1@10ms+20ms'], isPaused)).toEqual(every5(10, 25))
    expect(timesMs(['pause:1@10ms+20ms', 'pause:1@20ms+40ms'], isPaused)).toEqual(every5(10, 55))
    expect(timesMs(['pause:1@10ms+60ms', 'pause:1@20ms+20ms'], isPaused)).toEqual(every5(10, 65))
  })

  test('slow: the node is slowed by the larger of two factors', () => {
    const costs = { ...noCosts, messageMicros: 100 }
    const { simulation } = underFaults(['slow:0:3x@0s+50ms', 'slow:0:20x@30ms+10ms'], { costs })
    for (const at of [20_000, 35_000, 45_000, 60_000]) simulation.perform(0, at, send(1, 'm'))
    simulation.until(100_000)
    const arrivals = simulation.log(1).map((line) => Number(line.split(' ')[0]))
    expect(arrivals).toEqual([21_300, 38_000, 46_300, 61_100])
  })

  test('clock: the clock jumps, and jumps back when the fault ends', () => {
    const { simulation } = underFaults(['clock:0:+1s@20ms+20ms', 'clock:0:-3ms@70ms'])
    const readings = [10, 30, 50, 80].map((at) => {
      simulation.until(at * 1_000)
      return simulation.simulator.hostOf(0).now()
    })
    expect(readings).toEqual([10_000, 1_030_000, 50_000, 77_000])
  })

  test('drift: the clock and timers run at another rate until the fault ends', () => {
    const { simulation } = underFaults([
      'drift:0:+100000ppm@10ms+20ms',
      'drift:0:-500000ppm@15ms+5ms',
    ])
    const { clock } = simulation.simulator.hostOf(0)
    clock.setDrift(0, 50)
    const own = new FaultDriver(simulation.simulator, [
      parseFault('drift:0:100ppm@40ms+10ms', 5, []),
    ])
    const rates = [5, 12, 17, 25, 35, 45, 55].map((at) => {
      simulation.until(at * 1_000)
      return clock.driftPpm
    })
    // The first driver started with a clock without drift, and the second with one that is 50 ppm fast.
    expect(rates).toEqual([50, 100_000, -500_000, 100_000, 0, 100, 50])
    expect(own.injected.length).toBe(1)
  })

  test('disk-slow and disk-lies: syncs are slower or ineffective until the fault ends', () => {
    const { simulation } = underFaults(['disk-slow:0:10x@10ms+20ms', 'disk-slow:0:2x@10ms+40ms'])
    for (const at of [20_000, 40_000, 60_000]) simulation.perform(0, at, record('r'))
    simulation.until(100_000)
    expect(simulation.log(0)).toEqual(['22000 durable 1', '40400 durable 2', '60200 durable 3'])
    const lying = ({ simulator }: ScriptSimulation) => simulator.hostOf(1).disk.lying
    expect(timesMs(['disk-lies:1@10ms+20ms', 'disk-lies:all@20ms+20ms'], lying)).toEqual(
      every5(10, 35),
    )
  })

  test('disk-loss: the node restarts with an empty disk', () => {
    const { simulation } = underFaults(['disk-loss:0@30ms+10ms'])
    simulation.perform(0, 10_000, record('gone'), setTimer('alarm', 25_000)).until(100_000)
    expect(simulation.node(0).notes).toEqual([])
    expect(simulation.node(0).log).toEqual(['40000 start'])
  })

  test('disk-corrupt: the node stays down, even when other faults end', () => {
    const { simulation, driver } = underFaults(['disk-corrupt:0@30ms+10ms', 'restart:0@50ms'])
    simulation.perform(0, 10_000, record('rotten')).until(60_000)
    driver.healForGood()
    expect(simulation.until(100_000).simulator.hostOf(0).node).toBeUndefined()
  })
})

describe('a target', () => {
  test('given as a role is the node that has that role when the fault is injected', () => {
    const { simulation } = underFaults(['crash:king@20ms', 'crash:king@40ms'])
    const crown: Action = record('crown')
    simulation.perform(2, 10_000, crown)
    simulation.perform(4, 30_000, crown)
    simulation.perform(3, 50_000, crown).until(100_000)
    expect([...simulation.simulator.alive().keys()]).toEqual([0, 1, 3])
  })

  test('is a smallest majority, a largest minority, all nodes or any node, drawn from the seed', () => {
    const down = (target: string, seed: number) => {
      const { simulation } = underFaults([`crash:${target}@20ms`], { seed })
      simulation.until(30_000)
      return [0, 1, 2, 3, 4].filter((id) => !simulation.simulator.alive().has(id)).join()
    }
    const seeds = Array.from({ length: 30 }, (_, seed) => seed)
    for (const [target, count] of [
      ['majority', 3],
      ['minority', 2],
      ['all', 5],
      ['random', 1],
    ] as const) {
      const drawn = seeds.map((seed) => down(target, seed))
      for (const nodes of drawn) expect(nodes.split(',')).toHaveLength(count)
      expect(seeds.map((seed) => down(target, seed))).toEqual(drawn)
      if (target !== 'all') expect(new Set(drawn).size).toBeGreaterThan(3)
    }
  })
})

describe('permanent healing', () => {
  test('ends all active faults, and injects no more faults', () => {
    const { simulation, driver } = underFaults([
      'crash:0@10ms',
      'pause:1@10ms+80ms',
      'partition:2|3@10ms',
      'slow:4:9x@10ms',
      'disk-slow:4:9x@10ms+80ms',
      'disk-lies:4@10ms',
      'clock:4:+1s@10ms',
      'drift:3:100ppm@10ms',
      'crash:2@70ms',
      'loss:50%@70ms',
    ])
    simulation.until(50_000)
    expect(driver.networkBroken).toBe(true)
    driver.healForGood()
    const events = simulation.simulator.trace.length
    for (const at of [50_000, 100_000]) {
      simulation.until(at)
      expect(driver.networkBroken).toBe(false)
      expect(simulation.simulator.network.connected(2, 3)).toBe(true)
      expect([...simulation.simulator.alive().keys()]).toEqual([0, 1, 2, 3, 4])
      const { paused } = simulation.simulator.hostOf(1)
      const { cpu, disk } = simulation.simulator.hostOf(4)
      const { clock } = simulation.simulator.hostOf(3)
      expect({
        paused,
        slowness: cpu.slowness,
        lying: disk.lying,
        disk: disk.slowness,
        drifts: clock.driftPpm !== 0,
      }).toEqual({ paused: false, slowness: 1, lying: false, disk: 1, drifts: false })
      expect(simulation.simulator.hostOf(4).now()).toBe(at)
    }
    expect(driver.injected.length).toBe(8)
    expect(simulation.simulator.trace.length).toBe(events)
  })

  test('lets a later intervention last its full duration', () => {
    const { simulation, driver } = underFaults([])
    driver.healForGood()
    driver.inject(parseFault('crash:1@0s+20ms', 5, []))
    simulation.until(10_000)
    expect(isDown(simulation)).toBe(true)
    expect(isDown(simulation.until(30_000))).toBe(false)
  })
})

test('the start and the end of every fault are trace events', () => {
  const { simulation } = underFaults(['delay:1ms@10ms+20ms', 'crash:1@10ms', 'clock:all:+1ms@15ms'])
  simulation.until(100_000)
  const { trace } = simulation.simulator
  const faults = Array.from({ length: trace.length }, (_, i) => trace.at(i))
    .filter(({ kind }) => kind === 'fault' || kind === 'crash')
    .map(({ kind, timeMicros }) => `${timeMicros} ${kind}`)
  expect(faults).toEqual([
    '10000 fault',
    '10000 fault',
    '10000 crash',
    '15000 fault',
    '30000 fault',
  ])
  const other = underFaults([
    'delay:2ms@10ms+20ms',
    'crash:1@10ms',
    'clock:all:+1ms@15ms',
  ]).simulation
  expect(other.until(100_000).simulator.trace.hash).not.toBe(trace.hash)
})
