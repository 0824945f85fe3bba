import { longUnless } from '@quorate/primitives/testing/long-tier'
import { encode, int, machine, natural, type RequestId, union } from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol'
import { expect, test } from 'vitest'
import { check } from './check.ts'

const second = 1_000_000
/** Enough for the short trials, with which a plain check begins. */
const options = { threads: 1, steps: 4_000_000 }
const none = { message: union({}), record: union({}), command: union({}), parameters: {} }
let defined = 0
const common = () => ({ name: `clocks-${++defined}`, family: 'crash', shape: 'none' }) as const

/** Node 1 holds a lease of 29 s from the start, and node 0 takes over after 30 s. Both note when they act. */
class Lease extends machine({
  ...none,
  state: { untilMicros: int },
  timers: ['expiry', 'work'],
  parameters: {
    readsClock: {
      what: 'the holder looks at its clock',
      unit: 'flag',
      initial: 0,
      minimum: 0,
      maximum: 1,
    },
  },
}) {
  start() {
    if (this.host.self === 0) return this.host.setTimer('expiry', 30 * second)
    if (this.parameters.readsClock) this.untilMicros = this.host.now() + 29 * second
    this.host.setTimer('work', 25 * second)
  }
  timeout() {
    const hasExpired =
      this.host.self === 1 && this.parameters.readsClock && this.host.now() >= this.untilMicros
    if (!hasExpired) this.host.output({ kind: 'custom', name: 'acts', value: {} })
  }
  receive() {}
  propose() {}
  apply() {}
}

const lease = (largestJumpMicros: number, largestDriftPpm: number) =>
  defineProtocol({
    ...common(),
    node: Lease,
    roles: { successor: { crashes: 'never' }, holder: { crashes: 'never' } },
    clocks: { largestJumpMicros, largestDriftPpm },
    monitors: [
      {
        property: 'the holder stops in time',
        initial: { hasExpired: false },
        output(state, { node }) {
          state.hasExpired ||= node === 0
          return node === 1 && state.hasExpired ? 'it acts after its successor' : undefined
        },
      },
    ],
  })

test.for([
  [0, 10_000, 'held'],
  [0, 20_000, 'violated'],
  [0.5 * second, 0, 'held'],
  [2 * second, 0, 'violated'],
] as const)('with jumps of %d µs and a drift of %d ppm, a margin of 1 s is %s', async (row) => {
  const [jumpMicros, driftPpm, verdict] = row
  const report = await check(lease(jumpMicros, driftPpm), {
    ...options,
    parameters: 'readsClock=1',
  })
  expect(report.verdict, report.because).toBe(verdict)
})

test('in lockstep, a message resets a timer from the time of its arrival', async () => {
  class Detector extends machine({
    ...none,
    state: { heartbeats: natural, suspicions: natural },
    message: union({ heartbeat: {} }),
    timers: ['tick'],
  }) {
    start() {
      this.host.setTimer('tick', this.host.self === 0 ? 2.5 * second : second)
    }
    timeout() {
      if (this.host.self === 0) this.suspicions += 1
      else this.host.send(0, { kind: 'heartbeat' })
      this.start()
    }
    receive() {
      this.heartbeats += 1
      this.start()
    }
    propose() {}
    apply() {}
  }
  const protocol = defineProtocol({
    ...common(),
    node: Detector,
    synchrony: 'synchronous',
    channels: 'fifo',
    roles: { watcher: { crashes: 'never' }, sender: { crashes: 'never' } },
    clocks: { largestJumpMicros: 0, largestDriftPpm: 0 },
    invariants: [
      {
        property: 'no false suspicion',
        broken: (nodes) =>
          nodes.get(0)?.suspicions ? { nodes: [0], message: 'it suspects' } : undefined,
      },
    ],
  })
  const report = await check(protocol, { ...options, steps: 20_000 })
  expect(report.verdict, report.because).toBe('held')
})

for (const how of ['refuses', 'drops'])
  test(
    `a server without timers that ${how} early requests does not stall`,
    longUnless(how === 'drops'),
    async () => {
      class RateLimiter extends machine({
        ...none,
        state: { untilMicros: int },
        command: union({ take: {} }),
        timers: [],
      }) {
        start() {}
        propose(_: unknown, request: RequestId) {
          if (this.host.now() < this.untilMicros) {
            if (how === 'drops') return
            return this.host.reply(request, { kind: 'refused', reason: 'busy', leader: undefined })
          }
          this.untilMicros = this.host.now() + 5_000
          this.host.reply(request, { kind: 'done', result: encode(natural, 0) })
        }
        timeout() {}
        receive() {}
        apply() {}
      }
      const protocol = defineProtocol({
        ...common(),
        node: RateLimiter,
        roles: { server: {} },
        clocks: { largestJumpMicros: 0, largestDriftPpm: 0 },
        result: natural,
        model: { initial: 0, step: () => [0, 0] },
      })
      const report = await check(protocol, { ...options, steps: 30_000 })
      expect(report.verdict, report.because).toBe('held')
    },
  )

test('a stall is found although the node has read its clock before', async () => {
  class Silent extends machine({
    ...none,
    state: { startedMicros: int },
    command: union({ take: {} }),
    timers: [],
  }) {
    start() {
      this.startedMicros = this.host.now()
    }
    propose() {}
    timeout() {}
    receive() {}
    apply() {}
  }
  const protocol = defineProtocol({
    ...common(),
    node: Silent,
    roles: { server: {} },
    result: natural,
    model: { initial: 0, step: () => [0, 0] },
  })
  const { verdict, because } = await check(protocol, { ...options, steps: 0 })
  expect(verdict).toBe('violated')
  expect(because).toContain('client 0 waits')
})
