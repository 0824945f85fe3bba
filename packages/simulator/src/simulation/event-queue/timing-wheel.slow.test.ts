import { Random } from '@quorate/primitives/random'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { ScheduledEvent } from './scheduled-event.ts'
import { type Timer, TimingWheel } from './timing-wheel.ts'

/** A reference implementation of the queue: a list that is searched for the smallest (time, sequence). */
class SortedList {
  time = 0
  private sequence = 0
  private items: { time: number; sequence: number; id: number; timer: boolean }[] = []

  schedule(time: number, id: number): void {
    this.items.push({ time, sequence: this.sequence++, id, timer: false })
  }

  cancel(id: number): boolean {
    return this.remove((item) => !item.timer && item.id === id)
  }

  setTimer(id: number, deadline: number): void {
    this.cancelTimer(id)
    this.items.push({ time: deadline, sequence: this.sequence++, id, timer: true })
  }

  cancelTimer(id: number): void {
    this.remove((item) => item.timer && item.id === id)
  }

  pop(limit: number): string {
    this.items.sort((x, y) => x.time - y.time || x.sequence - y.sequence)
    const [first] = this.items
    if (first === undefined || first.time > limit) {
      this.time = Math.max(this.time, limit)
      return `nothing by ${this.time}, ${this.items.length} pending`
    }
    this.items.shift()
    this.time = first.time
    return `${first.timer ? 'timer' : 'event'} ${first.id} at ${first.time}, ${this.items.length} pending`
  }

  private remove(matches: (item: { id: number; timer: boolean }) => boolean): boolean {
    const index = this.items.findIndex(matches)
    if (index >= 0) this.items.splice(index, 1)
    return index >= 0
  }
}

const eventKind = 1
const timerKind = 2
const timers = 4

type Step =
  | { do: 'schedule'; delay: number }
  | { do: 'cancel'; which: number }
  | { do: 'setTimer'; timer: number; delay: number }
  | { do: 'cancelTimer'; timer: number }
  | { do: 'pop'; within: number }

/** Delays of every size, around one turn of a new wheel, and equal ones. */
const delay = fc.oneof(
  fc.constantFrom(
    0,
    1,
    2039,
    2040,
    2047,
    2048,
    2 ** 20 - 1,
    2 ** 20,
    2 ** 30 - 1,
    2 ** 30,
    2 ** 40,
    2 ** 50,
  ),
  fc.nat(3),
  fc.nat(5_000),
  fc.nat(3_000_000),
  fc.integer({ min: 0, max: 2 ** 45 }),
)
const timer = fc.nat(timers - 1)
const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 4, arbitrary: fc.record({ do: fc.constant('schedule' as const), delay }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('cancel' as const), which: fc.nat(30) }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constant('setTimer' as const), timer, delay }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('cancelTimer' as const), timer }) },
  { weight: 4, arbitrary: fc.record({ do: fc.constant('pop' as const), within: delay }) },
)

/** Applies the same steps to the wheel and to the list, and compares their results. */
function compare(steps: readonly Step[]): void {
  const wheel = new TimingWheel()
  const list = new SortedList()
  const handles: ScheduledEvent[] = []
  const made = Array.from({ length: timers }, (_, id) => wheel.addTimer(timerKind, id, 0))
  const pending = () =>
    wheel.scheduledOf(eventKind).length +
    made.filter((one) => wheel.deadlineOf(one) !== undefined).length
  const pop = (limit: number): void => {
    const event = wheel.take(limit)
    const popped = event
      ? `${event.kind === timerKind ? 'timer' : 'event'} ${event.node} at ${wheel.time}, ${pending()} pending`
      : `nothing by ${wheel.time}, ${pending()} pending`
    expect(popped).toBe(list.pop(limit))
  }
  const after = (delay: number): number => Math.min(wheel.time + delay, Number.MAX_SAFE_INTEGER)
  for (const step of steps) {
    switch (step.do) {
      case 'schedule': {
        const time = after(step.delay)
        list.schedule(time, handles.length)
        handles.push(wheel.schedule(time, eventKind, handles.length, 0, 0, undefined))
        break
      }
      case 'cancel': {
        const handle = handles[step.which]
        if (handle !== undefined) expect(wheel.cancel(handle)).toBe(list.cancel(step.which))
        break
      }
      case 'setTimer':
        wheel.setTimer(made[step.timer] as Timer, after(step.delay))
        list.setTimer(step.timer, after(step.delay))
        break
      case 'cancelTimer':
        wheel.cancelTimer(made[step.timer] as Timer)
        list.cancelTimer(step.timer)
        break
      case 'pop':
        pop(after(step.within))
    }
  }
  while (pending() > 0) pop(Number.MAX_SAFE_INTEGER)
  pop(Number.MAX_SAFE_INTEGER)
}

function popped(wheel: TimingWheel): string[] {
  const seen: string[] = []
  for (let event = wheel.take(Infinity); event; event = wheel.take(Infinity))
    seen.push(`${event.kind === timerKind ? 'timer' : String(event.payload)}@${wheel.time}`)
  return seen
}

describe('a timing wheel', () => {
  test('matches a sorted list under any sequence of schedule, cancel, arm and pop', () => {
    fc.assert(
      fc.property(fc.array(step, { maxLength: 200, size: 'max' }), (steps) => compare(steps)),
      { numRuns: 500 },
    )
  })

  test('still matches while it resizes its slots for dense and sparse events', () => {
    const random = new Random(1)
    const steps: Step[] = []
    for (const spread of [2_000, 3_000_000, 40, 2 ** 40, 5, 100_000]) {
      for (let i = 0; i < 2_000; i++) {
        steps.push({ do: 'schedule', delay: random.below(spread) })
        if (i % 8 === 0) steps.push({ do: 'cancel', which: random.below(1 + steps.length / 2) })
        if (i % 50 === 0) steps.push({ do: 'setTimer', timer: 0, delay: random.below(spread) })
        if (i >= 200) steps.push({ do: 'pop', within: spread })
      }
      for (let i = 0; i < 200; i++) steps.push({ do: 'pop', within: spread })
    }
    compare(steps)
  })

  test('returns an event as it was scheduled', () => {
    const wheel = new TimingWheel()
    const payload = { text: 'hello' }
    wheel.schedule(17, 3, 5, -7, 2_000_000_000, payload)
    const event = wheel.take(Infinity) as ScheduledEvent
    const { timeMicros: time, kind, node, a, b } = event
    expect({ time, kind, node, a, b }).toEqual({
      time: 17,
      kind: 3,
      node: 5,
      a: -7,
      b: 2_000_000_000,
    })
    expect(event.payload).toBe(payload)
  })

  test('keeps FIFO order among 10,000 simultaneous events, from the heap and from a slot', () => {
    const wheel = new TimingWheel()
    const time = 5_000_000
    const schedule = (count: number): void => {
      for (let i = 0; i < count; i++) wheel.schedule(time, 1, next++, 0, 0, 'event')
    }
    let next = 0
    schedule(4_000)
    wheel.take(time - 2_000)
    schedule(3_000)
    wheel.take(time - 2)
    schedule(3_000)
    for (let i = 0; i < 10_000; i++) {
      const node = wheel.take(Infinity)?.node
      if (node !== i || wheel.time !== time) expect.fail(`event ${node} in place ${i}`)
    }
    expect(wheel.take(Infinity)).toBeUndefined()
  })

  test('fires a rescheduled timer once, at its last deadline and in the order of its last arming', () => {
    const wheel = new TimingWheel()
    const timer = wheel.addTimer(timerKind, 0, 0)
    wheel.setTimer(timer, 10)
    wheel.schedule(50, eventKind, 0, 0, 0, 'before')
    wheel.setTimer(timer, 50)
    wheel.schedule(50, eventKind, 0, 0, 0, 'after')
    wheel.schedule(30, eventKind, 0, 0, 0, 'early')
    expect(wheel.deadlineOf(timer)).toBe(50)
    expect(popped(wheel)).toEqual(['early@30', 'before@50', 'timer@50', 'after@50'])
    expect(wheel.deadlineOf(timer)).toBeUndefined()
  })

  test('accepts an event scheduled between a reached limit and the next event after it', () => {
    const wheel = new TimingWheel()
    wheel.schedule(70_000_000, eventKind, 0, 0, 0, 'late')
    wheel.schedule(70_000_001, eventKind, 0, 0, 0, 'later')
    expect(wheel.take(60_000_000)).toBeUndefined()
    expect(wheel.time).toBe(60_000_000)
    wheel.schedule(61_000_000, eventKind, 0, 0, 0, 'new')
    expect(popped(wheel)).toEqual(['new@61000000', 'late@70000000', 'later@70000001'])
  })

  test('does not let a handle cancel another event that reuses its slot', () => {
    const wheel = new TimingWheel()
    const first = wheel.schedule(1, eventKind, 0, 0, 0, 'first')
    expect(wheel.cancel(first)).toBe(true)
    const second = wheel.schedule(1, eventKind, 0, 0, 0, 'second')
    expect(wheel.cancel(first)).toBe(false)
    expect(wheel.cancel(second)).toBe(true)
    expect(wheel.take(Infinity)).toBeUndefined()
  })

  test('rejects past times, fractions and NaN', () => {
    const wheel = new TimingWheel()
    const timer = wheel.addTimer(timerKind, 0, 0)
    wheel.take(100)
    for (const time of [99, 100.5, Number.NaN, Number.POSITIVE_INFINITY, 2 ** 53]) {
      expect(() => wheel.schedule(time, 1, 0, 0, 0, undefined)).toThrow(/integer of microseconds/)
      expect(() => wheel.setTimer(timer, time)).toThrow(/from 100 \(now\)/)
    }
    expect(wheel.take(Infinity)).toBeUndefined()
  })
})
