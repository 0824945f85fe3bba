import { EventHeap } from './event-heap.ts'
import { comesBefore, notInHeap, ScheduledEvent } from './scheduled-event.ts'

/** A timer's id. Ids count from 0, in the order of creation. */
export type Timer = number

/** The data of an event. */
type EventContent = Pick<ScheduledEvent, 'kind' | 'node' | 'a'>

// A timer's row: its deadline, the sequence number of its latest arming, and the time of its reminder.
const deadlineAt = 0
const armingAt = 1
const remindedAt = 2
const rowLength = 3

const never = Number.POSITIVE_INFINITY
const disarmed = -1
/**
 * The kinds of the wheel's internal events: a reminder for one timer, and one for all timers that are due in
 * a period.
 */
const reminderKind = -1
const sharedReminderKind = -2
const periodMicros = 2 ** 20
/** More than the events of any run that needs it, and still a small integer for V8. */
const lastInTies = 2 ** 30
const minSlots = 256
/** The wheel grows until it has this many slots per event. */
const slotsPerEvent = 4

// Approximate costs, relative to skipping an empty slot.
const passingEventCost = 8
const heapCost = 128

/**
 * The event queue of the discrete-event simulation, over integer microseconds from 0 to 2^53 − 1.
 *
 * The near future is a wheel of slots, each a short sorted list (Brown, "Calendar queues", 1988). Most events
 * go there, and never move. A heap takes the rest: timers, events beyond one turn of the wheel, and events
 * whose slot is full. The next event is the earlier of the two heads. So the width of a slot affects only the
 * speed, and the wheel adapts it to the run.
 *
 * Events are totally ordered by time, then by sequence number. Every `schedule` and `setTimer` takes the next
 * sequence number, so events with the same time run in the order of scheduling, and a timer that was reset
 * counts from its latest arming.
 *
 * Postponing a timer only writes its deadline. The timer's entry in the queue, its reminder, then comes up
 * early and is silently rescheduled. Timers that are due in a later period share one reminder, at the start
 * of that period. Most are reset or cancelled before then, and never enter the heap.
 */
export class TimingWheel {
  /** The time of the last event taken, or the limit of a `take` that found none. */
  time = 0
  nextSequence = 0
  /** A lower bound on the time of the next event. `lookAhead` makes it tight. */
  idleUntil = Number.NEGATIVE_INFINITY
  /** Added to the sequence numbers of timers. */
  #timerRank = 0
  readonly #heap = new EventHeap()
  /** Rows instead of objects, so that the timers of a thousand nodes fit into the CPU cache. */
  #timers = new Float64Array(2 * rowLength)
  /** By timer: the data of its event, and its reminder while it has its own in the heap. */
  readonly #timerEvents: EventContent[] = []
  readonly #ownReminders: (ScheduledEvent | undefined)[] = []
  /** The timers that share a reminder, by the number of their period. */
  readonly #sharedReminders = new Map<number, Timer[]>()
  /** The last event of each slot. A slot is a circular list, so that event points to the first. */
  #slots = emptySlots(minSlots)
  #inSlots = 0
  /** A power of two, so that multiplying by it is exact. */
  #slotsPerMicro = 1 / 8
  // The costs since the last adjustment: one that narrower slots would lower, and one that wider slots would.
  #crowdedCost = 0
  #sparseCost = 0

  /**
   * Schedules an event.
   * @param time microseconds, not before the wheel's `time`
   * @throws RangeError for a time that is in the past or not an integer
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

  /** Inserts an event that already has its sequence number. */
  insert(event: ScheduledEvent): void {
    if (event.timeMicros < this.idleUntil) this.idleUntil = event.timeMicros
    this.#heap.add(event)
  }

  /** Moves `idleUntil` to the first event or reminder. */
  lookAhead(): void {
    const inSlots = this.#inSlots === 0 ? undefined : this.#slots[this.#firstSlot()]?.next
    this.idleUntil = Math.min(this.#heap.firstMicros, inSlots?.timeMicros ?? never)
  }

  /** Cancels an event. Returns false if it has already run or been cancelled. */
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

  /** The pending events of one kind, in any order. Scans all events. */
  scheduledOf(kind: number): ScheduledEvent[] {
    return [...this.#eventsInSlots(), ...this.#heap.events].filter((event) => event.kind === kind)
  }

  /** Creates a disarmed timer. When it fires, its event has these values. */
  addTimer(kind: number, node: number, a: number): Timer {
    const timer = this.#timerEvents.push({ kind, node, a }) - 1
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
   * @throws RangeError for a deadline that is in the past or not an integer
   */
  setTimer(timer: Timer, deadline: number): void {
    if (!(deadline >= this.time && Number.isSafeInteger(deadline))) this.#refuse(deadline)
    const timers = this.#timers
    const row = timer * rowLength
    timers[row + deadlineAt] = deadline
    timers[row + armingAt] = this.nextSequence++ + this.#timerRank
    if ((timers[row + remindedAt] as number) > deadline) this.#remind(timer, periodOf(this.time))
  }

  /** @internal The timers that are set from now on fire after all other events of their time. */
  fireTimersLast(): void {
    this.#timerRank = lastInTies
  }

  /** Disarms a timer; it need not be armed. */
  cancelTimer(timer: Timer): void {
    this.#timers[timer * rowLength + armingAt] = disarmed
  }

  /** A timer's deadline; undefined if it is not armed. */
  deadlineOf(timer: Timer): number | undefined {
    const row = timer * rowLength
    return this.#timers[row + armingAt] === disarmed ? undefined : this.#timers[row + deadlineAt]
  }

  /** The number of pending events and armed timers. Scans the whole heap. */
  get pending(): number {
    const scheduled = this.#heap.events.filter(({ kind }) => kind >= 0)
    const armed = this.#timerEvents.filter((_, timer) => this.deadlineOf(timer) !== undefined)
    return this.#inSlots + scheduled.length + armed.length
  }

  /**
   * Removes and returns the next event. If there is none up to and including `limit`, returns undefined and
   * advances the wheel's time to the limit, if that is finite.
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

  /**
   * Like `take`, for the heap alone.
   * @param firstInSlots the earliest event in the slots, if it is within the limit
   */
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

  /** Schedules a new reminder for a timer, at or before its deadline. */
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
    const { kind, node, a } = this.#timerEvents[timer] as EventContent
    return new ScheduledEvent(timeMicros, sequence, kind, node, a, 0, undefined)
  }

  #refuse(time: number): never {
    const range = `from ${this.time} (now) to 2^53 − 1`
    throw new RangeError(`time ${time}: must be an integer of microseconds ${range}`)
  }

  #slotOf(time: number): number {
    return (time * this.#slotsPerMicro) & (this.#slots.length - 1)
  }

  /** The event goes after those with the same time that are already in a slot. */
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

  /** Changes the width of the slots if one cost far outweighs the other, and adds slots if there are too few. */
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
