import { PollingCost } from '../lockstep/polling-cost.ts'
import { errno, type GuestMemory, type SystemCall } from './guest-memory.ts'
import { NodeEnded, type ThreadLink } from './thread-link.ts'

const realtimeClock = 0
/** Go's runtime takes a monotonic time of 0 for a broken clock. */
const monotonicOffsetMicros = 1_000_000
/** Go's scheduler and collector read the clock too, so one reading is weak evidence of polling. */
const pollsPerReading = 0.05
/** A program that polls this long and leaves its input unread relies on another thread to read it. */
const maxStarvationMicros = 1_000_000

const eventTypes = { clock: 0, read: 1 }
const subscriptionBytes = 48
const eventBytes = 32

/** The calls by which a program reads the time and waits. */
export function clockCalls(memory: GuestMemory, link: ThreadLink): Record<string, SystemCall> {
  const polling = new PollingCost()
  const poll = (count: number): void => {
    const micros = polling.charge(count)
    if (micros === 0) return
    if (polling.spentMicros > maxStarvationMicros && link.unread.length > 0) {
      throw new NodeEnded({ escape: 'kept polling in one thread, which starved the others' })
    }
    link.wait(link.monotonicMicros + micros)
  }
  return {
    clock_time_get(clock: number, _precision: bigint, result: number) {
      poll(pollsPerReading)
      memory.setUint64(result, BigInt(microsOf(clock, link)) * 1000n)
      return errno.success
    },
    clock_res_get(_clock: number, result: number) {
      memory.setUint64(result, 1000n)
      return errno.success
    },
    sched_yield() {
      poll(1)
      return errno.success
    },
    poll_oneoff(input: number, output: number, count: number, result: number) {
      poll(1)
      const { view } = memory
      const subscriptions: Subscription[] = []
      for (let index = 0; index < count; index++)
        subscriptions.push(subscriptionAt(view, (input >>> 0) + index * subscriptionBytes, link))
      const deadline = subscriptions.reduce((min, each) => Math.min(min, each.dueMicros), Infinity)
      const isReady = ({ dueMicros, isInput }: Subscription) =>
        dueMicros <= link.monotonicMicros || (isInput && link.unread.length > 0)
      while (!subscriptions.some(isReady)) {
        polling.reset()
        link.wait(deadline === Infinity ? undefined : deadline)
      }
      const ready = subscriptions.filter(isReady)
      for (const [index, { address }] of ready.entries()) {
        const event = (output >>> 0) + index * eventBytes
        for (let at = 0; at < eventBytes; at += 4)
          view.setUint32(event + at, at < 8 ? view.getUint32(address + at) : 0)
        view.setUint8(event + 10, view.getUint8(address + 8))
      }
      memory.setUint32(result, ready.length)
      return errno.success
    },
  }
}

interface Subscription {
  /** It has the user's data in 8 bytes, the type of event in one, and then the clock or the descriptor. */
  readonly address: number
  readonly dueMicros: number
  readonly isInput: boolean
}

function subscriptionAt(view: DataView, address: number, link: ThreadLink): Subscription {
  const type = view.getUint8(address + 8)
  const subject = view.getUint32(address + 16, true)
  if (type !== eventTypes.clock) {
    const isInput = type === eventTypes.read && subject === 0
    return { address, isInput, dueMicros: isInput ? Infinity : 0 }
  }
  const timeoutMicros = Number((view.getBigUint64(address + 24, true) + 999n) / 1000n)
  const isAbsolute = (view.getUint8(address + 40) & 1) !== 0
  const leftMicros = timeoutMicros - (isAbsolute ? microsOf(subject, link) : 0)
  return { address, isInput: false, dueMicros: link.monotonicMicros + leftMicros }
}

function microsOf(clock: number, link: ThreadLink): number {
  return clock === realtimeClock ? link.wallMicros : link.monotonicMicros + monotonicOffsetMicros
}
