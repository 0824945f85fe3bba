import { describe, expect, test } from 'vitest'
import { parseTestFault } from '../test-fault.ts'
import { TestTrace } from '../test-trace.ts'
import { Timeline } from '../timeline.ts'
import { Holders } from './holders.ts'

const second = 1_000_000
const leaseMicros = 10 * second
const hosts = ['n0', 'n1', 'n2', 'n3']

/** A run in which n1 and n2 get their grants from n0. All times are in seconds. */
function newRun(type: 'acquired' | 'elected') {
  const timeline = new Timeline()
  timeline.beginTest()
  const trace = new TestTrace(timeline)
  const nodes = new Map(hosts.map((host) => [host, { runningSinceMicros: 0 }]))
  const holders = new Holders({
    leases: { lock: { leaseMicros, isEventuallyAcquired: false }, election: { leaseMicros } },
    hasNoFaults: false,
    timeline,
    trace,
    nodes,
    fire() {},
    violated() {},
  })
  const at = (seconds: number, step: () => void) => void timeline.at(seconds * second, step)
  const data = (seconds: number, from: string, dest: string, sent = seconds) =>
    at(seconds, () => holders.dataArrived({ from, dest, sentMicros: sent * second }))
  for (const host of ['n1', 'n2']) data(0, host, 'n0')
  return {
    data,
    grant: (seconds: number, host: string, token: number) =>
      at(seconds, () => holders.note(host, { holder: token, type, name: 'a', token: `${token}` })),
    stepDown: (seconds: number, host: string, token: number) =>
      at(seconds, () => holders.note(host, { holder: token, type: 'stepped-down' })),
    fault(what: string, from: number, to: number) {
      const fault = parseTestFault(`${what}@${from}s+${to - from}s`, hosts)
      at(from, () => trace.add({ kind: 'fault', who: '', fault }))
      at(to, () => trace.add({ kind: 'fault', who: '', fault, isEnd: true }))
    },
    resume: (seconds: number, host: string) =>
      at(seconds, () => nodes.set(host, { runningSinceMicros: seconds * second })),
    restart(seconds: number, who: string) {
      at(seconds, () => trace.add({ kind: 'crash', who }))
      at(seconds, () => holders.crashed(who))
      at(seconds + 1, () => trace.add({ kind: 'start', who }))
    },
    outcome() {
      while (Number.isFinite(timeline.nextMicros)) timeline.runNext()
      const pairs = holders.tokenOrders[0]?.comparedPairs
      return holders.deferred[0]?.why.replace(/^.*\. /, '') ?? `${pairs} compared`
    },
  }
}

describe('a lock whose first report has token 7', () => {
  const lock = () => {
    const run = newRun('acquired')
    run.grant(2, 'n1', 7)
    return run
  }
  const undelayed = 'No fault can have delayed the later report'

  test('has nothing to compare it with', () => {
    expect(lock().outcome()).toBe('0 compared')
  })

  test.for([
    ['pause:n1', 8, '1 compared'],
    ['pause:n1', 6, undelayed],
    ['pause:n2', 6, '0 compared'],
    ['isolate:n0', 6, '0 compared'],
  ] as const)('after %s, token %i gives: %s', ([fault, token, outcome]) => {
    const run = lock()
    run.fault(fault, 1, 15)
    run.grant(15, 'n2', token)
    expect(run.outcome()).toBe(outcome)
  })

  test('a competitor that serves the holder through a proxy can delay its report', () => {
    const run = lock()
    run.data(0, 'n0', 'n1')
    run.data(0, 'n2', 'n3')
    run.data(0, 'n3', 'n1')
    run.fault('pause:n1', 3, 15)
    run.grant(15, 'n2', 6)
    expect(run.outcome()).toBe('0 compared')
  })

  test.for([
    [70, '0 compared'],
    [80, undelayed],
  ] as const)('a backoff outlasts two outages, so a report at %i s gives: %s', ([at, outcome]) => {
    const run = lock()
    run.fault('isolate:n0', 1, 9)
    run.fault('isolate:n0', 10, 18)
    run.grant(at, 'n2', 6)
    expect(run.outcome()).toBe(outcome)
  })

  test('a retransmission can deliver a grant long after the fault', () => {
    const run = lock()
    run.data(100, 'n0', 'n2', 1)
    run.grant(100, 'n2', 6)
    expect(run.outcome()).toBe('0 compared')
  })

  test('an exit of the service can delay a report, as a fault can', () => {
    const run = lock()
    run.restart(1, 'n0')
    run.grant(20, 'n2', 6)
    expect(run.outcome()).toBe('0 compared')
  })

  test.for([
    [1, '0 compared'],
    [3, 'The process of n2 had started only after that'],
  ] as const)('a lower token of a host that crashed at %i s gives: %s', ([at, outcome]) => {
    const run = lock()
    run.restart(at, 'n2')
    run.grant(5, 'n2', 6)
    expect(run.outcome()).toBe(outcome)
  })

  test('a restarted host may report its old grant again', () => {
    const run = lock()
    run.grant(1, 'n2', 6)
    run.restart(3, 'n2')
    run.grant(5, 'n2', 6)
    expect(run.outcome()).toBe('1 compared')
  })
})

test.for([
  [30, undefined, '0 compared'],
  [40, undefined, 'n2 then led for more than two leases, so its grant was the later one'],
  [40, 30, '0 compared'],
] as const)(
  'a leader with a lower token from 15 s to %i s, and resumed at %s s, gives: %s',
  ([end, resumed, outcome]) => {
    const run = newRun('elected')
    run.grant(2, 'n1', 7)
    run.fault('isolate:n0', 3, 14)
    run.stepDown(12, 'n1', 7)
    run.grant(15, 'n2', 6)
    if (resumed) run.resume(resumed, 'n2')
    run.stepDown(end, 'n2', 6)
    expect(run.outcome()).toBe(outcome)
  },
)
