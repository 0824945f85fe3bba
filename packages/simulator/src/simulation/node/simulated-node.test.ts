import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Action } from '../testing/script.protocol.ts'
import {
  record,
  ScriptSimulation,
  send,
  sendEagerly,
  setTimer,
} from '../testing/script-simulation.ts'
import { noCosts } from './costs.ts'
import { instantDisk } from './disk.ts'

// In a `ScriptSimulation` a message takes 1,000 µs, a sync takes 200 µs, and everything else is instant.

const reply: Action = { kind: 'reply' }
const onBell = (alarm: 'set' | 'cancel'): Action => ({ kind: 'onBell', alarm })

describe('an outgoing message', () => {
  test('waits until everything recorded before it is durable, unless it is sent eagerly', () => {
    const simulation = new ScriptSimulation()
    simulation.perform(
      0,
      5_000,
      send(1, 'a'),
      record('x'),
      send(1, 'b'),
      sendEagerly(1, 'c'),
      reply,
    )
    simulation.perform(0, 9_000, record('y'), { kind: 'replyEagerly' }).until(20_000)
    expect(simulation.log(1)).toEqual(['6000 a from 0', '6000 c from 0', '6200 b from 0'])
    expect(simulation.answers.got).toEqual(['6200 1 done by 0', '10000 2 done by 0'])
    expect(simulation.log(0)).toEqual(['5200 durable 1', '9200 durable 2'])
  })

  test('waits for the second sync if its record was written during the first', () => {
    const simulation = new ScriptSimulation()
    simulation.perform(0, 5_000, record('x'))
    simulation.perform(0, 5_100, record('y'), send(1, 'after y'))
    simulation.perform(0, 5_300, send(1, 'later')).until(20_000)
    expect(simulation.log(0)).toEqual(['5200 durable 1', '5400 durable 2'])
    expect(simulation.log(1)).toEqual(['6400 after y from 0', '6400 later from 0'])
  })

  test('leaves in the order of sending, whatever is recorded in between', () => {
    const action = fc.constantFrom<'record' | 'send'>('record', 'send')
    const steps = fc.array(fc.tuple(fc.nat(300), fc.array(action, { maxLength: 5 })), {
      maxLength: 8,
    })
    fc.assert(
      fc.property(steps, (steps) => {
        const simulation = new ScriptSimulation()
        const sent: { name: string; recorded: number }[] = []
        let recorded = 0
        let at = 2_000
        for (const [pause, kinds] of steps) {
          at += pause
          const actions = kinds.map((kind) => {
            if (kind === 'record') {
              recorded++
              return record('r')
            }
            sent.push({ name: `m${sent.length}`, recorded })
            return send(1, `m${sent.length - 1}`)
          })
          simulation.perform(0, at, ...actions)
        }
        simulation.until(100_000)
        const heard = simulation.log(1).map((line) => line.split(' '))
        expect(heard.map(([, name]) => name)).toEqual(sent.map(({ name }) => name))
        const syncs = simulation.log(0).map((line) => line.split(' durable ').map(Number))
        for (const [i, { recorded: needed }] of sent.entries()) {
          const left = Number(heard[i]?.[0]) - 1_000
          const durable = syncs.findLast(([time]) => (time as number) <= left)?.[1] ?? 0
          expect(durable).toBeGreaterThanOrEqual(needed)
        }
      }),
      { numRuns: 100 },
    )
  })
})

describe('a crash', () => {
  test('keeps what was durable and loses what was not, with messages, replies and state', () => {
    const kept = new Set<number>()
    for (let seed = 0; seed < 20; seed++) {
      const simulation = new ScriptSimulation({ seed })
      simulation.perform(0, 5_000, record('a'), record('b'))
      simulation.perform(0, 6_000, record('c'), record('d'), send(1, 'too late'), reply)
      simulation.simulator.at(6_100, () => simulation.simulator.hostOf(0).crash())
      simulation.simulator.at(8_000, () => simulation.simulator.hostOf(0).restart())
      simulation.until(20_000)
      const { log } = simulation.node(0)
      const notes = [...simulation.node(0).notes]
      expect(notes).toEqual(['a', 'b', 'c', 'd'].slice(0, notes.length))
      expect(notes.length).toBeGreaterThanOrEqual(2)
      kept.add(notes.length)
      expect(log).toEqual(['8000 start'])
      expect(simulation.log(1)).toEqual([])
      expect(simulation.answers.got).toEqual([])
      // Nor does an fsync of the next incarnation release what was held in the last one.
      for (const at of [21_000, 22_000, 23_000]) simulation.perform(0, at, record('e'))
      simulation.until(30_000)
      expect(simulation.log(0)).toHaveLength(3)
      expect(simulation.log(1)).toEqual([])
    }
    // Depending on the seed, all, some or none of the unsynced records survive the crash.
    expect(kept).toEqual(new Set([2, 3, 4]))
  })

  test('cancels the timers of the previous incarnation', () => {
    const simulation = new ScriptSimulation()
    simulation.perform(0, 5_000, setTimer('alarm', 3_000), setTimer('bell', 8_000))
    simulation.simulator.at(6_000, () => simulation.simulator.hostOf(0).crash())
    simulation.simulator.at(7_000, () => simulation.simulator.hostOf(0).restart())
    simulation.perform(0, 7_500, setTimer('alarm', 4_000)).until(50_000)
    expect(simulation.log(0)).toEqual(['11500 alarm'])
  })

  test('discards an fsync of the previous incarnation', () => {
    const simulation = new ScriptSimulation()
    simulation.perform(0, 5_000, record('a'))
    simulation.simulator.at(5_050, () => simulation.simulator.hostOf(0).crash())
    simulation.simulator.at(5_100, () => simulation.simulator.hostOf(0).restart())
    simulation.perform(0, 5_150, record('b'), send(1, 'b')).until(20_000)
    expect(simulation.log(0).map((line) => line.split(' ')[0])).toEqual(['5350'])
    expect(simulation.log(1)).toEqual(['6350 b from 0'])
  })

  test('of a node that is down, and a restart of one that is up, change nothing', () => {
    const simulation = new ScriptSimulation()
    const host = simulation.simulator.hostOf(0)
    host.restart()
    expect(simulation.node(0).log).toEqual(['0 start'])
    host.crash()
    host.crash()
    host.pause()
    host.resume()
    expect(host.node).toBeUndefined()
    expect(simulation.simulator.trace.length).toBe(4)
  })

  test('with a corrupt record on disk keeps the node down permanently', () => {
    const simulation = new ScriptSimulation()
    const host = simulation.simulator.hostOf(0)
    simulation.perform(0, 5_000, record('a')).until(10_000)
    host.crash()
    host.disk.corrupt()
    host.restart()
    expect(host.node).toBeUndefined()
    host.disk.lose()
    host.restart()
    expect(simulation.node(0).notes).toEqual([])
  })

  test('loses acknowledged records if the disk ignored fsync', () => {
    const notes = new Set<string>()
    for (let seed = 0; seed < 20; seed++) {
      const simulation = new ScriptSimulation({ seed })
      const host = simulation.simulator.hostOf(0)
      host.disk.lying = true
      simulation.perform(0, 5_000, record('a'), send(1, 'it is written')).until(10_000)
      expect(simulation.log(1)).toEqual(['6200 it is written from 0'])
      host.crash()
      host.restart()
      notes.add(simulation.node(0).notes.join())
    }
    expect(notes).toEqual(new Set(['', 'a']))
  })
})

describe('a pause', () => {
  test('queues timers, syncs, requests and messages, and releases them in order', () => {
    const simulation = new ScriptSimulation()
    const host = simulation.simulator.hostOf(0)
    simulation.perform(
      0,
      5_000,
      record('a'),
      setTimer('alarm', 400),
      setTimer('bell', 300),
      send(1, 'a'),
    )
    simulation.simulator.at(5_100, () => host.pause())
    simulation.perform(1, 5_500, send(0, 'first'))
    simulation.perform(0, 7_000, record('b'))
    simulation.perform(1, 7_500, send(0, 'second'))
    simulation.simulator.at(20_000, () => host.resume())
    simulation.until(50_000)
    expect(host.node).toBe(simulation.node(0))
    expect(simulation.node(0).log).toEqual([
      '0 start',
      '5000 request 1',
      '20000 bell',
      '20000 alarm',
      '20000 durable 1',
      '20000 first from 1',
      '20000 request 3',
      '20000 second from 1',
      '20200 durable 2',
    ])
    expect(simulation.log(1)).toEqual(['21000 a from 0'])
  })

  test('keeps the order of events that were already queued for a busy node', () => {
    const simulation = new ScriptSimulation({ costs: { ...noCosts, messageMicros: 100 } })
    const host = simulation.simulator.hostOf(0)
    // Ten messages arrive at once and keep the node busy until 8,000 µs. The pause begins and ends within
    // that time.
    for (let i = 0; i < 10; i++) simulation.perform(1, 6_000, send(0, `early ${i}`))
    simulation.simulator.at(8_350, () => host.pause())
    simulation.perform(2, 7_450, send(0, 'late'))
    for (const [pauseAt, resumeAt] of [
      [8_500, 8_560],
      [8_610, 9_999],
    ]) {
      simulation.simulator.at(pauseAt as number, () => host.pause())
      simulation.simulator.at(resumeAt as number, () => host.resume())
    }
    simulation.until(50_000)
    const heard = simulation.log(0).map((line) => line.replace(/^\d+ /, ''))
    expect(heard).toEqual([
      ...Array.from({ length: 10 }, (_, i) => `early ${i} from 1`),
      'late from 2',
    ])
  })

  test('lets one timer cancel another that expired during the same pause', () => {
    const simulation = new ScriptSimulation()
    const host = simulation.simulator.hostOf(0)
    simulation.perform(0, 5_000, onBell('cancel'), setTimer('bell', 500), setTimer('alarm', 600))
    simulation.simulator.at(5_100, () => host.pause())
    simulation.simulator.at(9_000, () => host.resume())
    simulation.until(50_000)
    expect(simulation.log(0)).toEqual(['9000 bell'])
  })

  test('fires a rescheduled timer only at its new time', () => {
    const simulation = new ScriptSimulation()
    const host = simulation.simulator.hostOf(0)
    simulation.perform(0, 5_000, onBell('set'), setTimer('bell', 500), setTimer('alarm', 600))
    simulation.simulator.at(5_100, () => host.pause())
    simulation.simulator.at(9_000, () => host.resume())
    simulation.until(50_000)
    expect(simulation.log(0)).toEqual(['9000 bell', '10000 alarm'])
  })

  test('ends with a crash, which loses the queued events', () => {
    const simulation = new ScriptSimulation()
    const host = simulation.simulator.hostOf(0)
    simulation.perform(0, 5_000, setTimer('alarm', 500))
    simulation.simulator.at(5_100, () => host.pause())
    simulation.perform(1, 5_200, send(0, 'lost'))
    simulation.simulator.at(7_000, () => host.crash())
    simulation.simulator.at(8_000, () => host.restart())
    simulation.simulator.at(9_000, () => host.resume())
    simulation.until(50_000)
    expect(simulation.node(0).log).toEqual(['8000 start'])
  })
})

test('a timer with a huge delay never fires, and can be rescheduled', () => {
  const simulation = new ScriptSimulation()
  simulation.simulator.hostOf(0).clock.setDrift(0, -500_000)
  simulation.perform(
    0,
    5_000,
    setTimer('alarm', Number.MAX_SAFE_INTEGER),
    setTimer('bell', 2 ** 52),
  )
  simulation.perform(0, 6_000, setTimer('bell', 1_000)).until(1e15)
  expect(simulation.log(0)).toEqual(['4000 bell'])
})

describe('a busy node', () => {
  const costs = { ...noCosts, messageMicros: 100, signMicros: 500 }

  test('handles events in order, and sends its messages when each step finishes', () => {
    const simulation = new ScriptSimulation({ costs })
    for (let i = 0; i < 4; i++) simulation.perform(0, 5_000, send(1, `m${i}`))
    simulation.until(50_000)
    expect(simulation.node(0).log.slice(1)).toEqual([
      '5000 request 1',
      '5100 request 2',
      '5200 request 3',
      '5300 request 4',
    ])
    expect(simulation.log(1)).toEqual([
      '6100 m0 from 0',
      '6200 m1 from 0',
      '6300 m2 from 0',
      '6400 m3 from 0',
    ])
  })

  test('queues other events while it signs', () => {
    const simulation = new ScriptSimulation({ costs })
    simulation.perform(0, 5_000, { kind: 'sign', times: 2 }, send(1, 'signed'))
    simulation.perform(0, 5_000, send(1, 'next'))
    simulation.until(50_000)
    expect(simulation.node(0).log.slice(1)).toEqual(['5000 request 1', '6100 request 2'])
    expect(simulation.log(1)).toEqual(['7100 signed from 0', '7200 next from 0'])
  })

  test('lets timers and syncs interrupt it', () => {
    const simulation = new ScriptSimulation({ costs })
    simulation.perform(0, 5_000, record('a'), setTimer('alarm', 250))
    for (let i = 0; i < 5; i++) simulation.perform(0, 5_000)
    simulation.until(50_000)
    expect(simulation.node(0).log.slice(1)).toEqual([
      '5000 request 1',
      '5100 request 2',
      '5200 request 3',
      '5250 alarm',
      '5300 durable 1',
      '5300 request 4',
      '5400 request 5',
      '5500 request 6',
    ])
  })

  test('is slowed by its slowdown factor, in whole microseconds', () => {
    const simulation = new ScriptSimulation({ costs: { ...noCosts, messageMicros: 5 } })
    simulation.simulator.hostOf(0).cpu.slowness = 2.5
    for (let i = 0; i < 3; i++) simulation.perform(0, 5_000, send(0, 'to itself'))
    simulation.until(50_000)
    expect(simulation.node(0).log.slice(1, 4)).toEqual([
      '5000 request 1',
      '5013 request 2',
      '5026 request 3',
    ])
    expect(simulation.log(0)).toHaveLength(3)
  })

  test('replies later under higher load', () => {
    const latencyAt = (intervalMicros: number) => {
      const simulation = new ScriptSimulation({ costs, disk: instantDisk })
      for (let i = 0; i < 50; i++) simulation.perform(0, 5_000 + i * intervalMicros, reply)
      simulation.until(100_000)
      const waits = simulation.answers.got.map(
        (line, i) => Number(line.split(' ')[0]) - (5_000 + i * intervalMicros),
      )
      return Math.max(...waits)
    }
    expect(latencyAt(200)).toBe(1_100)
    expect(latencyAt(100)).toBe(1_100)
    expect(latencyAt(90)).toBe(1_100 + 49 * 10)
    expect(latencyAt(50)).toBe(1_100 + 49 * 50)
  })

  test('loses its queued events when it crashes', () => {
    const simulation = new ScriptSimulation({ costs })
    for (let i = 0; i < 9; i++) simulation.perform(0, 5_000)
    simulation.simulator.at(5_250, () => simulation.simulator.hostOf(0).crash())
    simulation.simulator.at(5_260, () => simulation.simulator.hostOf(0).restart())
    simulation.perform(0, 5_270)
    simulation.until(50_000)
    expect(simulation.node(0).log).toEqual(['5260 start', '5270 request 10'])
  })
})

describe('a protocol that breaks the rules', () => {
  test('by throwing is a violation that names the node and the event', () => {
    const simulation = new ScriptSimulation()
    simulation.simulator.network.isolate([2])
    simulation.perform(0, 5_000, send(2, 'lost'), { kind: 'fail' }).until(50_000)
    const { violation, trace, nowMicros } = simulation.simulator
    expect(violation).toMatchObject({
      property: 'assertion',
      message: 'node 0 threw an exception: an invariant does not hold',
      nodes: [0],
    })
    expect(trace.at(violation?.events[0] as number)).toMatchObject({ kind: 'propose', node: 0 })
    expect(nowMicros).toBe(5_000)
  })

  test('by throwing while its records are replayed is a violation too', () => {
    const simulation = new ScriptSimulation()
    simulation.perform(0, 5_000, record('poison')).until(10_000)
    expect(simulation.simulator.violation?.message).toBe(
      'node 0 threw an exception: a record that cannot be',
    )
    const other = new ScriptSimulation()
    const host = other.simulator.hostOf(0)
    host.crash()
    host.disk.append({ kind: 'noted', value: 'poison' }, 8)
    host.disk.startSync(0)
    host.disk.completeSync()
    host.restart()
    expect(other.simulator.violation?.message).toBe(
      'node 0 threw an exception: a record that cannot be',
    )
    expect(host.node).toBeUndefined()
  })

  test('by changing a durable field without a record is detected if record folding is verified', () => {
    const scribbled = (verifyFold: boolean) => {
      const simulation = new ScriptSimulation({ verifyFold })
      simulation.perform(1, 5_000, record('a'), { kind: 'scribble', value: 'b' }).until(50_000)
      return simulation.simulator.violation
    }
    expect(scribbled(true)).toMatchObject({
      property: 'durable fields match the records',
      message: 'node 1 changed notes without a record',
      nodes: [1],
    })
    expect(scribbled(false)).toBeUndefined()
    const honest = new ScriptSimulation({ verifyFold: true })
      .perform(1, 5_000, record('a'))
      .until(10_000)
    honest.simulator.hostOf(1).crash()
    honest.simulator.hostOf(1).restart()
    honest.perform(1, 15_000, record('b')).until(50_000)
    expect(honest.simulator.violation).toBeUndefined()
    expect(honest.node(1).notes).toEqual(['a', 'b'])
  })
})

describe('a message to the sender itself', () => {
  test('arrives although the network is cut', () => {
    const simulation = new ScriptSimulation()
    simulation.perform(0, 5_000, record('x'), send(0, 'own'), send(1, 'other')).until(4_500)
    simulation.simulator.network.isolate([0])
    simulation.until(20_000)
    expect(simulation.log(0)).toEqual(['5200 durable 1', '5200 own from 0'])
    expect(simulation.log(1)).toEqual([])
  })

  test('is lost in a crash, and no fault can target it', () => {
    const simulation = new ScriptSimulation({
      costs: { ...noCosts, messageMicros: 100 },
      namesMessages: true,
    })
    simulation.perform(0, 5_000, send(0, 'own'), send(1, 'other')).until(5_050)
    expect(simulation.simulator.inFlight().map(({ name }) => name.to)).toEqual([1])
    simulation.simulator.hostOf(0).crash()
    simulation.simulator.hostOf(0).restart()
    simulation.until(20_000)
    expect(simulation.log(0)).toEqual([])
    expect(simulation.log(1)).toEqual(['6100 other from 0'])
  })
})
