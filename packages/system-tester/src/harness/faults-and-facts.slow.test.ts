import { Random } from '@quorate/primitives/random'
import { examined } from '@quorate/protocol-api/contract/verdict'
import { describe, expect, test } from 'vitest'
import { propertyResult } from '../history/properties.ts'
import type { JsonObject } from '../messages/json.ts'
import type { LockstepProgram } from '../messages/lockstep.ts'
import { firstViolation, testReportOf } from '../results/report.ts'
import { shrinkTest } from '../results/shrink.ts'
import type { Message } from './message.ts'
import { inAnyOrderOfSenders } from './resume-order.ts'
import { drawSearchPlan } from './search/search-plan.ts'
import { basicFaultKinds, faultKinds, type TestSettings } from './settings.ts'
import { drawPlan } from './system-test-plan.ts'
import { earliestMicros, parseTestFault } from './test-fault.ts'
import { echoSettings } from './testing/echo-settings.ts'
import { runInVirtualTime } from './virtual-time.ts'

const defaults = {
  ...echoSettings,
  workload: 'unique-ids',
  timeLimitSeconds: 10,
  latencyMs: 0,
  faultIntervalSeconds: 1,
}

interface Request {
  readonly self: string
  readonly seconds: number
  readonly body: { readonly [field: string]: number | string }
}

/** Nodes that answer each request, and may log something. */
function programOf(answer: (request: Request) => JsonObject & { log?: string }): LockstepProgram {
  return {
    start() {
      let self = ''
      return {
        kill() {},
        step({ monotonicMicros, line }) {
          if (line === undefined) return { stdout: '', stderr: '', wakeMicros: undefined }
          const { src, body } = JSON.parse(line)
          self = body.node_id ?? self
          const { log, ...fields } =
            body.type === 'init'
              ? { log: '' }
              : answer({ self, seconds: monotonicMicros / 1e6, body })
          const reply = {
            src: self,
            dest: src,
            body: { type: `${body.type}_ok`, ...fields, in_reply_to: body.msg_id },
          }
          return {
            stdout: `${JSON.stringify(reply)}\n`,
            stderr: log ? `${log}\n` : '',
            wakeMicros: undefined,
          }
        },
      }
    },
  }
}

async function checked(settings: Partial<TestSettings>, program: LockstepProgram) {
  const run = await runInVirtualTime(drawPlan({ ...defaults, ...settings }, 1), program)
  return { run, report: testReportOf(run) }
}

function logging(logOf: (request: Request) => string) {
  let id = 0
  return programOf((request) => ({ id: id++, log: logOf(request) }))
}

/** One store for all nodes. `change` may replace a reply. */
function store(change: (request: Request, reply: JsonObject) => JsonObject | undefined) {
  const values = new Map<unknown, unknown>()
  return programOf((request) => {
    const { type, key, value, from, to } = request.body
    const code =
      type !== 'write' && !values.has(key)
        ? 20
        : type === 'cas' && values.get(key) !== from
          ? 22
          : 0
    const reply = code
      ? { type: 'error', code }
      : type === 'read'
        ? { value: values.get(key) as number }
        : {}
    const changed = change(request, reply)
    if (!changed && !code && type !== 'read') values.set(key, value ?? to)
    return changed ?? reply
  })
}

describe('a store', () => {
  const linKv = { workload: 'lin-kv', concurrency: 6 }
  const error = (code: number) => ({ type: 'error', code })

  test.for([
    ['is correct', () => undefined, undefined],
    [
      'recovers late',
      ({ seconds }: Request) => (seconds > 3 && seconds < 35 ? error(11) : undefined),
      undefined,
    ],
    [
      'stops serving',
      ({ seconds }: Request) => (seconds > 3 ? error(11) : undefined),
      'the cluster makes progress after the faults',
    ],
    [
      'refuses a valid cas',
      ({ seconds, body }: Request) => (seconds > 3 && body.type === 'cas' ? error(22) : undefined),
      'linearizability',
    ],
    [
      'denies a key in a cas',
      ({ seconds, body }: Request) => (seconds > 3 && body.type === 'cas' ? error(20) : undefined),
      'linearizability',
    ],
    [
      'loses a retired key',
      ({ seconds, body }: Request) => (seconds > 9 && body.key === 0 ? error(20) : undefined),
      'linearizability',
    ],
  ] as const)('that %s', async ([, change, violated]) => {
    expect(firstViolation((await checked(linKv, store(change))).report)?.name).toBe(violated)
  })

  test('with one stale read is shrunk in a few runs, and no plan runs twice', async () => {
    const program = () =>
      store(({ seconds, body }) =>
        seconds > 12 && seconds < 12.5 && body.type === 'read' ? error(20) : undefined,
      )
    const failing = await checked(
      { ...linKv, timeLimitSeconds: 30, rate: 30, randomFaults: ['partition'] },
      program(),
    )
    const plans = new Set<string>()
    const { run, runs, isMinimal } = await shrinkTest(failing, (plan) => {
      plans.add(JSON.stringify(plan))
      return runInVirtualTime(plan, program())
    })
    expect(runs).toBe(plans.size)
    expect([run.plan.requests.length, run.plan.faults, isMinimal]).toEqual([2, [], true])
    expect(runs).toBeLessThan(25)
  })
})

test('a node gets init first, also if it restarts just as a client sends, or is paused meanwhile', async () => {
  const { requests } = drawPlan(defaults, 1)
  const crashes = requests.slice(5, 40).map(({ atMicros }) => `crash:0,1,2@${atMicros - 1}us+1us`)
  const { report } = await checked(
    { faults: [...crashes, 'crash:0@5s+1s', 'pause:0@5s+3s'] },
    logging(() => ''),
  )
  expect(report.verdict).toBe('held')
})

test('a resumed node reads its senders in any order, and each sender in order', () => {
  const messages = ['a1', 'a2', 'b1'].map(
    (line, sentMicros) => ({ from: line[0], line, sentMicros }) as Message,
  )
  const orders = Array.from({ length: 50 }, (_, seed) =>
    inAnyOrderOfSenders(messages, new Random(seed))
      .map(({ line }) => line)
      .join(),
  )
  expect([...new Set(orders)].sort()).toEqual(['a1,a2,b1', 'a1,b1,a2', 'b1,a1,a2'])
})

describe('a fact', () => {
  const n1Leads = logging(({ self, seconds }) =>
    self === 'n1' && seconds > 2 ? '12:00 [quorate] leader 7\n[quorate] event ready' : '',
  )

  test.for([
    ['[quorate] leader 7', 'at most one leader per term'],
    ['[quorate] always False the log is sorted', 'the log is sorted'],
    ['[quorate] leader of term 7', 'nodes follow the protocol'],
    ['[quorate] always true the log is sorted', undefined],
  ] as const)('%s violates %s', async ([log, violated]) => {
    expect(
      firstViolation(
        (
          await checked(
            {},
            logging(() => log),
          )
        ).report,
      )?.name,
    ).toBe(violated)
  })

  test('of a single leader, or of an empty log, is no evidence', async () => {
    const program = logging(({ self }) =>
      self === 'n1' ? '[quorate] leader 7\n[quorate] committed 0' : '[quorate] committed 0',
    )
    const { verdict, properties } = (await checked({}, program)).report
    expect(verdict).toBe('held')
    expect(properties.filter((one) => one.examined?.count === 0).map(({ name }) => name)).toEqual([
      'at most one leader per term',
      'every replica catches up after the faults',
    ])
  })

  test('that must sometimes hold needs to be true only once', async () => {
    const program = logging(
      ({ seconds }) => `[quorate] sometimes ${seconds < 1} early\n[quorate] sometimes false never`,
    )
    expect((await checked({}, program)).report.sometimes).toEqual({ early: true, never: false })
  })

  test.for([
    ['pause:leader@5s+1s', [1], 5],
    ['pause:it@elected,1s+1s', [1], 3],
    ['pause:it@4s,event-ready+1s', [1], 4],
  ] as const)('aims %s', async ([fault, nodes, seconds]) => {
    const { run } = await checked({ faults: [fault] }, n1Leads)
    const [{ action, atMicros } = { action: undefined, atMicros: 0 }] = run.injector.struck
    expect([action, Math.floor(atMicros / 1e6)]).toEqual([
      { kind: 'pause', target: { kind: 'nodes', nodes } },
      seconds,
    ])
  })

  test('that never comes leaves its fault missed', async () => {
    const faults = ['pause:it@event-never+1s']
    expect((await checked({ faults }, n1Leads)).report.missedFaults).toEqual(faults)
  })
})

test('exceptions in the logs are counted', async () => {
  const logs = [
    'Traceback (most recent call last):\n  File "a.py", line 1\nKeyError: 3',
    'TypeError: no\n    at f (a.js:1:1)',
    "thread 'main' (7) panicked at a.rs:1:1:\noh",
    'Error: only a log line',
  ]
  const { report } = await checked(
    { nodeIds: ['n0'] },
    logging(() => logs.join('\n')),
  )
  expect(report.exceptions.map(({ text }) => text)).toEqual([
    'KeyError: 3',
    'TypeError: no',
    'panicked at a.rs:1:1: oh',
  ])
})

test.for([
  ['the basic kinds of fault', basicFaultKinds, 0.45],
  ['all kinds of fault', faultKinds, 0.3],
] as const)('%s together leave enough calm, also in a swarm', ([, chosen, minShare]) => {
  const settings = { ...defaults, randomFaults: chosen, rate: 0, timeLimitSeconds: 30 }
  const seeds = Array.from({ length: 40 }, (_, seed) => seed)
  const swarm = seeds
    .map((seed) => drawSearchPlan(settings, seed, {}))
    .filter(({ endMicros }) => endMicros === 30e6)
  for (const plans of [seeds.map((seed) => drawPlan(settings, seed)), swarm]) {
    const calmSeconds = plans.flatMap(({ faults }) => {
      const parsed = faults.map((spec) => parseTestFault(spec, settings.nodeIds))
      const isCalm = (micros: number) =>
        parsed.every(
          (one) =>
            micros < earliestMicros(one) || micros > earliestMicros(one) + (one.forMicros ?? 0),
        )
      return Array.from({ length: 30 }, (_, second) => second + 0.5).filter((second) =>
        isCalm(1e6 * second),
      )
    })
    expect(calmSeconds.length / (30 * seeds.length)).toBeGreaterThan(minShare)
  }
  expect(new Set(swarm.map(({ settings: own }) => own.latencyMs)).size).toBeGreaterThan(3)
  expect(new Set(swarm.map(({ settings: own }) => own.randomFaults.length)).size).toBe(4)
})

describe('a swarm', () => {
  const seeds = Array.from({ length: 120 }, (_, seed) => seed)
  const planOf = (chosen: TestSettings['randomFaults'], seed: number) =>
    drawSearchPlan({ ...defaults, randomFaults: chosen, rate: 0, timeLimitSeconds: 30 }, seed, {})

  test('gives about a third of the seeds one kind of fault, and no extra faults', () => {
    const basicKinds = /^(isolate|partition|cut|crash|pause|power-loss):/
    const plain = seeds
      .map((seed) => planOf(faultKinds, seed))
      .filter(({ settings }) => settings.randomFaults.length === 1)
      .filter(({ faults }) => faults.every((fault) => basicKinds.test(fault)))
    expect(plain.length / seeds.length).toBeGreaterThan(0.25)
    expect(plain.length / seeds.length).toBeLessThan(0.45)
    expect(new Set(plain.flatMap(({ settings }) => settings.randomFaults))).toEqual(
      new Set(basicFaultKinds),
    )
  })

  test('draws the same plans for any order of the kinds of fault', () => {
    for (const seed of seeds)
      expect(planOf(faultKinds.toReversed(), seed)).toEqual(planOf(faultKinds, seed))
  })
})

describe('evidence', () => {
  test.each(['txn-rw-register', 'txn-list-append'])(
    'nodes that store nothing are inconclusive for %s, although they are read committed',
    async (workload) => {
      // A longer transaction could miss its own write, which is a violation.
      const settings = { workload, consistencyModels: ['read-committed'], maxTxnLength: 1 }
      const { report } = await checked(
        settings,
        programOf(({ body }) => ({ txn: body.txn })),
      )
      expect(report.verdict).toBe('inconclusive')
      expect(report.properties.find(({ detail }) => detail)?.name).toBe('the workload is exercised')
    },
  )

  test.each([
    [[], 'inconclusive'],
    [[0], 'inconclusive'],
    [[0, 1], 'held'],
  ])('a workload whose properties examined %j cases is %s', async (counts, verdict) => {
    const { run } = await checked(
      {},
      logging(() => '[quorate] always true the node is up'),
    )
    const properties = counts.map((count) => propertyResult('fresh', examined(count, 'read')))
    Object.assign(run, { workload: { ...run.workload, check: () => ({ properties }) } })
    expect(testReportOf(run).verdict).toBe(verdict)
  })
})
