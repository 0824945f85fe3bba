import { EventHeap } from './event-heap.ts'
import { comesBefore, notInHeap, ScheduledEvent } from './scheduled-event.ts'

/** The number of a timer. They count from 0, in the order of adding. */
export type Timer = number

/** What an event is scheduled with. */
type EventContent = Pick<ScheduledEvent, 'kind' | 'node' | 'a' | 'b' | 'payload'>

// A timer's row: its deadline, the sequence number of its latest arming, and the time of its reminder.
const deadlineAt = 0
const armingAt = 1
const remindedAt = 2
const rowLength = 3

const never = Number.POSITIVE_INFINITY
const disarmed = -1
/** The kinds of the wheel's own events: a reminder of one timer, and one of all timers that are due in a period. */
const reminderKind = -1
const sharedReminderKind = -2
const periodMicros = 2 ** 20
const minSlots = 256
/** The wheel grows until it has so many slots for each event. */
const slotsPerEvent = 4

// About what things cost, where to pass an empty slot costs 1.
const passingEventCost = 8
const heapCost = 128

/**
 * The queue of all that is going to happen, over integer microseconds from 0 to 2^53 − 1.
 *
 * The near future is a wheel of slots, each a short sorted list (Brown, "Calendar queues", 1988). Most
 * events go there, and never move. A heap takes the rest: timers, events beyond one turn of the wheel, and
 * those whose slot is crowded. The next event is the earlier of the first of each. So the width of a slot
 * decides only the speed, and the wheel adjusts it to the run.
 *
 * Order is total: by time, then by sequence number. Every `schedule` and every `setTimer` takes the
 * next sequence number, so that events of one time come out in the order in which they were asked
 * for, and a timer that was moved counts from its latest arming.
 *
 * Moving a timer to a later time only writes its deadline. When its reminder then comes up early, it
 * gets a new one, and nobody sees it. Timers that are due in a later period share one reminder, at its
 * start. Most are moved or cancelled before that, and so never get into the heap.
 */
export class TimingWheel {
  /** The time of the event taken last, or the limit of a `take` that found none. */
  time = 0
  // What the event of the latest `pop` was scheduled with. The world uses `take`, which saves these writes.
  kind = 0
  node = 0
  a = 0
  b = 0
  payload: unknown = undefined
  nextSequence = 0
  /** No event comes before this time. It may be too early, until `lookAhead`. */
  idleUntil = Number.NEGATIVE_INFINITY
  readonly #heap = new EventHeap()
  /** Rows, not objects: the timers of a thousand nodes must fit into the processor's cache. */
  #timers = new Float64Array(2 * rowLength)
  /** By timer: what its event has, and its reminder while that is in the heap and its own. */
  readonly #timerEvents: EventContent[] = []
  readonly #ownReminders: (ScheduledEvent | undefined)[] = []
  /** The timers that share a reminder, by the number of their period. */
  readonly #sharedReminders = new Map<number, Timer[]>()
  /** The last event of each slot. A slot is a ring: after its last event comes its first. */
  #slots = emptySlots(minSlots)
  #inSlots = 0
  /** A power of two, so that multiplying by it is exact. */
  #slotsPerMicro = 1 / 8
  // Since the wheel was last adjusted: the cost that narrower slots would lower, and that wider ones would.
  #crowdedCost = 0
  #sparseCost = 0

  /**
   * Adds an event.
   * @param time microseconds, not before `time`
   * @throws RangeError for a time that is past or no integer
   */
  schedule(
    time: number,
    kind: number,
    node: number,
    a: number,
    b: number,
    payload: unknown,
  ): ScheduledEvent {
    if (!(time >= this.time && Number.isSafeInteger(time))) this.#refuse(time)
    const event = new ScheduledEvent(time, this.nextSequence++, kind, node, a, b, payload)
    if (time < this.idleUntil) this.idleUntil = time
    this.#put(event)
    if (this.#crowdedCost + this.#sparseCost > 64 * this.#slots.length) this.#adjust()
    return event
  }

  /** Adds an event that has its sequence number already. */
  insert(event: ScheduledEvent): void {
    if (event.timeMicros < this.idleUntil) this.idleUntil = event.timeMicros
    this.#heap.add(event)
  }

  /** Moves `idleUntil` to the first event or reminder. */
  lookAhead(): void {
    const inSlots = this.#inSlots === 0 ? undefined : this.#slots[this.#firstSlot()]?.next
    this.idleUntil = Math.min(this.#heap.firstMicros, inSlots?.timeMicros ?? never)
  }

  /** Takes an event out. False if it has happened already, or was cancelled. */
  cancel(event: ScheduledEvent): boolean {
    if (event.heapIndex !== notInHeap) this.#heap.delete(event)
    else if (event.next === undefined) return false
    else {
      const slot = this.#slotOf(event.timeMicros)
      let before = event
      while (before.next !== event) before = before.next as ScheduledEvent
      if (this.#slots[slot] === event) this.#slots[slot] = before
      this.#unlink(event, before, slot)
    }
    return true
  }

  /** The events of a kind that are still to come, in any order. It goes through all that there are. */
  scheduledOf(kind: number): ScheduledEvent[] {
    return [...this.#eventsInSlots(), ...this.#heap.events].filter((event) => event.kind === kind)
  }

  /** Makes a timer, disarmed. When it fires, its event has these values. */
  addTimer(kind: number, node: number, a: number, b = 0, payload?: unknown): Timer {
    const timer = this.#timerEvents.push({ kind, node, a, b, payload }) - 1
    const row = timer * rowLength
    if (row === this.#timers.length) {
      const timers = new Float64Array(8 * row)
      timers.set(this.#timers)
      this.#timers = timers
    }
    this.#timers[row + armingAt] = disarmed
    this.#timers[row + remindedAt] = never
    this.#ownReminders.push(undefined)
    return timer
  }

  /**
   * Arms a timer, or moves its deadline.
   * @param deadline microseconds, not before `time`
   * @throws RangeError for a deadline that is past or no integer
   */
  setTimer(timer: Timer, deadline: number): void {
    if (!(deadline >= this.time && Number.isSafeInteger(deadline))) this.#refuse(deadline)
    const timers = this.#timers
    const row = timer * rowLength
    timers[row + deadlineAt] = deadline
    timers[row + armingAt] = this.nextSequence++
    if ((timers[row + remindedAt] as number) > deadline) this.#remind(timer, periodOf(this.time))
  }

  /** Disarms a timer; it need not be armed. */
  cancelTimer(timer: Timer): void {
    this.#timers[timer * rowLength + armingAt] = disarmed
  }

  /** When a timer is going to fire, or undefined while it is not armed. */
  deadlineOf(timer: Timer): number | undefined {
    const row = timer * rowLength
    return this.#timers[row + armingAt] === disarmed ? undefined : this.#timers[row + deadlineAt]
  }

  /** How many scheduled events and armed timers are still to come. It goes through the whole heap. */
  get pending(): number {
    const scheduled = this.#heap.events.filter(({ kind }) => kind >= 0)
    const armed = this.#timerEvents.filter((_, timer) => this.deadlineOf(timer) !== undefined)
    return this.#inSlots + scheduled.length + armed.length
  }

  /** Like `take`, and also shows the event in `kind`, `node`, `a`, `b` and `payload`. */
  pop(limit: number = Number.POSITIVE_INFINITY): ScheduledEvent | undefined {
    const event = this.take(limit)
    if (event === undefined) return undefined
    const { kind, node, a, b, payload } = event
    Object.assign(this, { kind, node, a, b, payload })
    return event
  }

  /**
   * Takes out the next event. Undefined if there is none up to and including `limit`; then the wheel's
   * time is the limit, if finite.
   */
  take(limit: number): ScheduledEvent | undefined {
    if (this.#inSlots === 0) return this.#popHeap(limit, undefined)
    const slot = this.#firstSlot()
    const last = this.#slots[slot] as ScheduledEvent
    const first = last.next as ScheduledEvent
    const { timeMicros } = first
    if (timeMicros > limit) return this.#popHeap(limit, undefined)
    const earlier = timeMicros < this.#heap.firstMicros ? undefined : this.#popHeap(limit, first)
    if (earlier !== undefined) return earlier
    this.time = timeMicros
    this.#unlink(first, last, slot)
    return first
  }

  /** The same for the heap alone. @param firstInSlots the first event of the slots, if that is within the limit */
  #popHeap(limit: number, firstInSlots: ScheduledEvent | undefined): ScheduledEvent | undefined {
    const heap = this.#heap
    while (heap.events.length > 0 && heap.firstMicros <= limit) {
      const first = heap.events[0] as ScheduledEvent
      if (firstInSlots !== undefined && comesBefore(firstInSlots, first)) break
      heap.delete(first)
      const event = first.kind < 0 ? this.#reminded(first) : first
      if (event === undefined) continue
      this.time = event.timeMicros
      return event
    }
    if (firstInSlots === undefined && limit > this.time && Number.isFinite(limit)) this.time = limit
    return undefined
  }

  #firstSlot(): number {
    const slots = this.#slots
    const mask = slots.length - 1
    const start = this.#slotOf(this.time)
    let slot = start
    while (slots[slot] === undefined) slot = (slot + 1) & mask
    this.#sparseCost += (slot - start) & mask
    return slot
  }

  /** Gives a timer a new reminder, which comes up at its deadline or earlier. */
  #remind(timer: Timer, periodNow: number): void {
    const timers = this.#timers
    const row = timer * rowLength
    const own = this.#ownReminders[timer]
    if (own !== undefined) {
      this.cancel(own)
      this.#ownReminders[timer] = undefined
    }
    const deadline = timers[row + deadlineAt] as number
    const arming = timers[row + armingAt] as number
    const period = periodOf(deadline)
    if (arming === disarmed) timers[row + remindedAt] = never
    else if (period > periodNow) {
      timers[row + remindedAt] = period * periodMicros
      ;(this.#sharedReminders.get(period) ?? this.#addSharedReminder(period)).push(timer)
    } else {
      const reminder = new ScheduledEvent(deadline, arming, reminderKind, 0, timer, 0, undefined)
      timers[row + remindedAt] = deadline
      this.#ownReminders[timer] = reminder
      this.insert(reminder)
    }
  }

  /** It comes before all other events of its time. */
  #addSharedReminder(period: number): Timer[] {
    const timers: Timer[] = []
    this.#sharedReminders.set(period, timers)
    this.insert(new ScheduledEvent(period * periodMicros, -1, sharedReminderKind, 0, 0, 0, timers))
    return timers
  }

  /** Returns the event of the timer that fires now, if one does. */
  #reminded(reminder: ScheduledEvent): ScheduledEvent | undefined {
    const { timeMicros, sequence, a: timer } = reminder
    const period = periodOf(timeMicros)
    if (reminder.kind === sharedReminderKind) {
      this.#sharedReminders.delete(period)
      for (const one of reminder.payload as Timer[])
        if (this.#timers[one * rowLength + remindedAt] === timeMicros) this.#remind(one, period)
      return undefined
    }
    const fires = this.#timers[timer * rowLength + armingAt] === sequence
    if (fires) this.cancelTimer(timer)
    this.#remind(timer, period)
    if (!fires) return undefined
    const { kind, node, a, b, payload } = this.#timerEvents[timer] as EventContent
    return new ScheduledEvent(timeMicros, sequence, kind, node, a, b, payload)
  }

  #refuse(time: number): never {
    const range = `from ${this.time} (now) to 2^53 − 1`
    throw new RangeError(`time ${time}: must be an integer of microseconds ${range}`)
  }

  #slotOf(time: number): number {
    return (time * this.#slotsPerMicro) & (this.#slots.length - 1)
  }

  /** The event comes after those of its time that are in a slot already. */
  #put(event: ScheduledEvent): void {
    const slots = this.#slots
    const { timeMicros } = event
    if ((timeMicros - this.time) * this.#slotsPerMicro >= slots.length - 1) {
      this.#sparseCost += heapCost
      return this.#heap.add(event)
    }
    const slot = this.#slotOf(timeMicros)
    const last = slots[slot]
    if (last === undefined) event.next = event
    else if (timeMicros < last.timeMicros) return this.#putWithin(event, last)
    else linkAfter(last, event)
    this.#inSlots++
    slots[slot] = event
  }

  #putWithin(event: ScheduledEvent, last: ScheduledEvent): void {
    let before = last
    let cost = passingEventCost
    for (
      ;
      cost < heapCost && (before.next as ScheduledEvent).timeMicros <= event.timeMicros;
      cost += passingEventCost
    )
      before = before.next as ScheduledEvent
    this.#crowdedCost += cost
    if (cost >= heapCost) return this.#heap.add(event)
    this.#inSlots++
    linkAfter(before, event)
  }

  #unlink(event: ScheduledEvent, before: ScheduledEvent, slot: number): void {
    this.#inSlots--
    if (before === event) this.#slots[slot] = undefined
    else before.next = event.next
    event.next = undefined
  }

  /** Slot by slot, and in order within each. */
  #eventsInSlots(): ScheduledEvent[] {
    const events: ScheduledEvent[] = []
    for (const last of this.#slots) {
      for (
        let event = last?.next;
        event !== undefined;
        event = event === last ? undefined : event.next
      )
        events.push(event)
    }
    return events
  }

  /** Changes the width of the slots where one cost far outweighs the other, and their number if they are few. */
  #adjust(): void {
    let factor = 1
    if (this.#crowdedCost > 4 * this.#sparseCost) factor = 2
    else if (this.#sparseCost > 4 * this.#crowdedCost) factor = 1 / 2
    let slots = this.#slots.length
    while (slots < slotsPerEvent * (this.#inSlots + this.#heap.events.length)) slots *= 2
    if (factor !== 1 || slots !== this.#slots.length) {
      const events = this.#eventsInSlots()
      this.#slots = emptySlots(slots)
      this.#inSlots = 0
      this.#slotsPerMicro *= factor
      for (const event of events) {
        event.next = undefined
        this.#put(event)
      }
    }
    this.#crowdedCost = 0
    this.#sparseCost = 0
  }
}

function periodOf(micros: number): number {
  return Math.floor(micros / periodMicros)
}

function linkAfter(before: ScheduledEvent, event: ScheduledEvent): void {
  event.next = before.next
  before.next = event
}

function emptySlots(count: number): (ScheduledEvent | undefined)[] {
  return new Array<undefined>(count).fill(undefined)
}
