import { describe, expect, test } from 'vitest'
import type { LockstepProgram } from '../messages/lockstep.ts'
import { testReportOf } from '../results/report.ts'
import type { TestSettings } from './settings.ts'
import { drawPlan } from './system-test-plan.ts'
import { parseTestFault } from './test-fault.ts'
import { echoSettings as defaults } from './testing/echo-settings.ts'
import { runInVirtualTime } from './virtual-time.ts'

interface Ping {
  readonly link: string
  /** The sender's wall clock, counted from its first step. */
  readonly sentMs: number
  readonly arrivedMs: number
}

/**
 * Runs nodes that ping each other every 100 ms. Each forwards a client's request to n0 unchanged if `forwards` is
 * set, and otherwise answers it.
 */
async function run(settings: Partial<TestSettings>, { seed = 1, forwards = false } = {}) {
  const pings: Ping[] = []
  const inits: string[] = []
  let originMicros: number | undefined
  const program: LockstepProgram = {
    start() {
      let self = ''
      let wakeMicros: number | undefined
      return {
        kill() {},
        step({ monotonicMicros, wallMicros, line }) {
          originMicros ??= wallMicros
          const nowMs = Math.floor((wallMicros - originMicros) / 1_000)
          const sent: object[] = []
          const { src, body = {} } = JSON.parse(line ?? '{}')
          const reply = { ...body, type: `${body.type}_ok`, in_reply_to: body.msg_id }
          if (body.type === 'init') {
            self = body.node_id
            inits.push(self)
          }
          if (body.type === 'ping')
            pings.push({ link: `${src}>${self}`, sentMs: body.sentMs, arrivedMs: nowMs })
          else if (body.type === 'echo' && forwards && self !== 'n0')
            sent.push({ src, dest: 'n0', body })
          else if (line !== undefined) sent.push({ src: self, dest: src, body: reply })
          else {
            const peers =
              wakeMicros === undefined ? [] : defaults.nodeIds.filter((dest) => dest !== self)
            for (const dest of peers)
              sent.push({ src: self, dest, body: { type: 'ping', sentMs: nowMs } })
            wakeMicros = monotonicMicros + 100_000
          }
          return {
            stdout: sent.map((message) => `${JSON.stringify(message)}\n`).join(''),
            stderr: '',
            wakeMicros,
          }
        },
      }
    },
  }
  const ended = await runInVirtualTime(drawPlan({ ...defaults, ...settings }, seed), program)
  const sentOn = (link: string) =>
    pings.filter((ping) => ping.link === link).map(({ sentMs }) => sentMs)
  return {
    pings,
    inits,
    sentOn,
    hash: ended.trace.hash,
    report: testReportOf(ended),
    history: ended.clients.history,
  }
}

const all = [100, 200, 300, 400, 500, 600, 700, 800, 900]
const without = (...lost: number[]) => all.filter((ms) => !lost.includes(ms))

describe('a fault', () => {
  test.for([
    ['partition:0|1,2@250ms+200ms', without(300, 400), without(300, 400), all],
    ['partition:n0|n1@250ms+200ms', without(300, 400), without(300, 400), all],
    ['cut:0>1@250ms+200ms', without(300, 400), all, all],
    ['isolate:1@305ms+10ms', without(300), without(300), without(300)],
    ['loss:100%@250ms heal@450ms', without(300, 400), without(300, 400), without(300, 400)],
    ['reset:0@305ms', without(300), without(300), all],
    ['drop:0>1:ping@300ms@305ms', without(300), all, all],
    ['hold:0>1:ping@800ms@805ms+110ms', [...without(800), 800], all, all],
    ['repeat:0>1:ping@900ms@905ms+1ms', [...all, 900], all, all],
    ['duplicate:100%@850ms', [...all, 900], [...all, 900], [...all, 900]],
    ['clock:0:+5ms@850ms', [...without(900), 905], all, all],
  ] as const)('%s has its effect, and no other', async ([faults, ...expected]) => {
    const { sentOn } = await run({ faults: faults.split(' ') })
    expect(['n0>n1', 'n1>n0', 'n1>n2'].map(sentOn)).toEqual(expected)
  })

  test('can deliver a node’s first and latest messages again', async () => {
    const again = (await run({ faults: ['redeliver:1@940ms'] })).pings.filter(
      ({ arrivedMs }) => arrivedMs === 940,
    )
    expect(again.map(({ sentMs }) => sentMs)).toEqual([100, 100, 200, 800, 900, 900])
  })

  test('that kills a node loses its messages, and the node gets init again', async () => {
    const { sentOn, inits, history } = await run({
      faults: ['kill:n1@250ms+300ms'],
      rate: 100,
      timeLimitSeconds: 0.6,
    })
    expect(inits).toEqual(['n0', 'n1', 'n2', 'n1'])
    expect(sentOn('n0>n1').slice(0, 3)).toEqual([100, 200, 600])
    expect(sentOn('n1>n0').slice(0, 3)).toEqual([100, 200, 650])
    expect(history.filter(({ type }) => type === 'info')).toMatchObject([
      { node: 'n1', error: 'timeout' },
    ])
  })

  test('that pauses a node holds its messages and timers back', async () => {
    const { pings, sentOn, report } = await run({ faults: ['pause:1@250ms+300ms'] })
    expect(
      pings
        .filter(({ link }) => link === 'n0>n1')
        .map(({ arrivedMs }) => arrivedMs)
        .slice(1, 6),
    ).toEqual([210, 550, 550, 550, 610])
    expect([sentOn('n1>n0').slice(1, 4), report.operations.info]).toEqual([[200, 550, 650], 0])
  })

  test('can delay and reorder messages, and make a clock drift', async () => {
    const { pings } = await run({ faults: ['delay:30ms@0s'] })
    expect(new Set(pings.map(({ sentMs, arrivedMs }) => arrivedMs - sentMs))).toEqual(new Set([40]))
    const reordered = (await run({ faults: ['reorder:50%@0s'], latencyMs: 100 })).sentOn('n0>n1')
    expect(reordered).not.toEqual(reordered.toSorted((one, other) => one - other))
    expect((await run({ faults: ['drift:0:500000ppm@0s'] })).sentOn('n0>n1')).toHaveLength(14)
  })

  test('that names no message in flight is reported', async () => {
    const faults = ['drop:0>1:ping@333ms@340ms']
    expect((await run({ faults })).report.missedFaults).toEqual(faults)
  })

  test.for([
    ['disk-lies:1@1s', 'only to simulated protocols'],
    ['crash:candidate@1s', 'is not a target'],
    ['crash:3@1s', 'there is no node 3'],
    ['partition:all|rest@1s', 'has no node'],
  ])('%s is refused', ([fault = '', why]) => {
    expect(() => drawPlan({ ...defaults, faults: [fault] }, 1)).toThrow(why)
  })

  test('names the nodes n1 to n5 by their own numbers', () => {
    const nodeIds = ['n1', 'n2', 'n3', 'n4', 'n5']
    expect(
      drawPlan({ ...defaults, nodeIds, faults: ['pause:all@0s', 'loss:0%@0s'] }, 1).faults[0],
    ).toBe('pause:1,2,3,4,5@0us')
    expect(() => parseTestFault('cut:1>0@1s', nodeIds)).toThrow('there is no node n0')
  })
})

test('another node may answer a forwarded request, and a partition cuts by the real sender', async () => {
  expect((await run({ availability: 1 }, { forwards: true })).report.verdict).toBe('held')
  const { history } = await run({ faults: ['isolate:2@0s'] }, { forwards: true })
  expect(new Set(history.filter(({ error }) => error).map(({ node }) => node))).toEqual(
    new Set(['n2']),
  )
})

test.for(['uniform', 'exponential'] as const)(
  '%s latencies have the given mean',
  async (latencyDistribution) => {
    const { pings } = await run({
      latencyDistribution,
      latencyMs: 50,
      timeLimitSeconds: 50,
      rate: 0,
    })
    const latencies = pings.map(({ sentMs, arrivedMs }) => arrivedMs - sentMs)
    expect(latencies.reduce((sum, ms) => sum + ms) / latencies.length / 50).toBeCloseTo(1, 1)
    expect(Math.max(...latencies) > 100).toBe(latencyDistribution === 'exponential')
  },
)

test('a seed fixes the trace', async () => {
  const settings = {
    randomFaults: ['partition', 'kill', 'pause'],
    faultIntervalSeconds: 0.2,
  } as const
  const [one, again, other] = await Promise.all(
    [1, 1, 2].map(async (seed) => (await run(settings, { seed })).hash),
  )
  expect([again === one, other === one]).toEqual([true, false])
})

test('pass marks and the rate are kept', async () => {
  const { report } = await run({
    timeLimitSeconds: 30,
    rate: 60,
    maxMessagesPerOperation: 0.5,
    maxLatencyMs: 1,
  })
  expect(report.messages.perOperation).toBeCloseTo(1, 1)
  expect(report.properties.slice(-2).map(({ verdict }) => verdict)).toEqual([
    'violated',
    'inconclusive',
  ])
})

test('the first random partition begins at once, and each node of a ring hears a majority', () => {
  for (const count of [2, 3, 4, 5, 8, 25]) {
    const nodeIds = Array.from({ length: count }, (_, node) => `n${node}`)
    const { faults } = drawPlan(
      { ...defaults, nodeIds, rate: 0, randomFaults: ['partition'], timeLimitSeconds: 1_000 },
      1,
    )
    const parsed = faults.map((spec) => parseTestFault(spec, nodeIds))
    const heard = parsed.flatMap(({ action }) =>
      action.kind === 'cut' ? count - action.to.length : [],
    )
    expect([parsed[0]?.atMicros, heard.length > 0]).toEqual([0, count > 3])
    expect(heard.filter((nodes) => nodes <= count / 2 || nodes === count)).toEqual([])
  }
})
