import { noEvent } from '../simulation/causes.ts'

/** The process of events that belong to no process: faults and message losses. */
export const noProcess = -1

/** The happened-before relation between two events. */
export type EventOrder = 'before' | 'after' | 'concurrent' | 'same'

/** The causal past of an event: the events that happened before it. */
export interface CausalPast {
  /** The numbers of the events that happened before the event, in ascending order. The event itself is not included. */
  readonly events: readonly number[]
  /** The longest causal chain that ends with the event. Its length is the causal depth. */
  readonly chain: readonly number[]
  /**
   * The messages of the causal chain that has the most messages, in order. The length of this list is the event's
   * latency in message delays.
   */
  readonly messages: readonly SentMessage[]
}

/** A message, identified by the events that sent and received it. */
export interface SentMessage {
  readonly sentIn: number
  readonly receivedIn: number
}

/** The numbers of ordered and of concurrent pairs of steps. */
export interface PairCount {
  readonly steps: number
  readonly ordered: number
  readonly concurrent: number
}

/**
 * The happened-before relation over the events of a run. It is defined in Lamport, "Time, Clocks, and the Ordering of
 * Events in a Distributed System" (1978). Event `a` happened before event `b` if both are steps of one process and `a`
 * came first, or if `a` sent the message that `b` received. The relation is transitive. Two events that are not ordered
 * are concurrent: neither can have caused the other, whatever their timestamps.
 *
 * Events are numbered as in the trace, so causes come before effects.
 */
export class CausalOrder {
  /** The number of events. */
  readonly events: number
  readonly #processes: number
  /**
   * For each event: its process, the step before it in that process, and the event that sent what
   * it received.
   */
  readonly #process: Int32Array
  readonly #previous: Int32Array
  readonly #sentIn: Int32Array

  /**
   * @param processOf the process of each event, from 0, or `noProcess`
   * @param sentIn for each event that received a message, the earlier event that sent the message. For any other event,
   * `noEvent`.
   */
  constructor(processOf: ArrayLike<number>, sentIn: ArrayLike<number>) {
    this.events = processOf.length
    this.#process = Int32Array.from(processOf)
    this.#sentIn = Int32Array.from(sentIn)
    this.#previous = new Int32Array(this.events).fill(noEvent)
    const latest: number[] = []
    for (let event = 0; event < this.events; event += 1) {
      const process = this.processOf(event)
      const sending = this.sentIn(event)
      if (sending >= event) throw new RangeError(`event ${event} was sent in event ${sending}`)
      if (process === noProcess) continue
      this.#previous[event] = latest[process] ?? noEvent
      latest[process] = event
    }
    this.#processes = latest.length
  }

  /** The process that an event belongs to, or `noProcess`. */
  processOf(event: number): number {
    return this.#process[event] as number
  }

  /** The previous step of the process that this event belongs to. */
  previousOf(event: number): number {
    return this.#previous[event] as number
  }

  /** If `event` received a message, returns the event that sent the message. */
  sentIn(event: number): number {
    return this.#sentIn[event] as number
  }

  /** Compares two events. Takes time proportional to the number of events between them. */
  order(a: number, b: number): EventOrder {
    this.#mustExist(a)
    this.#mustExist(b)
    if (a === b) return 'same'
    if (a > b) return this.#isBefore(b, a) ? 'after' : 'concurrent'
    return this.#isBefore(a, b) ? 'before' : 'concurrent'
  }

  /** Whether a, which has the lower number, happened before b. */
  #isBefore(a: number, b: number): boolean {
    return this.#pastSince(a, b)[0] === 1
  }

  /** For each event from `first` to b: 1 if it is in b's past or is b, else 0. */
  #pastSince(first: number, b: number): Uint8Array {
    const isPast = new Uint8Array(b - first + 1)
    isPast[b - first] = 1
    for (let event = b; event > first; event -= 1) {
      if (isPast[event - first] === 0) continue
      const previous = this.previousOf(event)
      const sending = this.sentIn(event)
      if (previous >= first) isPast[previous - first] = 1
      if (sending >= first) isPast[sending - first] = 1
    }
    return isPast
  }

  /**
   * Returns the events that happened before `event`.
   * @throws RangeError for an event that does not exist
   */
  past(event: number): CausalPast {
    this.#mustExist(event)
    const isPast = this.#pastSince(0, event)
    const events: number[] = []
    const longest = new LongestChains(event + 1)
    const byMessages = new LongestChains(event + 1)
    for (let at = 0; at <= event; at += 1) {
      if (isPast[at] === 0) continue
      if (at !== event) events.push(at)
      const previous = this.previousOf(at)
      const sending = this.sentIn(at)
      if (previous !== noEvent) longest.extend(at, previous, 1)
      if (sending !== noEvent) longest.extend(at, sending, 1)
      if (previous !== noEvent) byMessages.extend(at, previous, 0)
      if (sending !== noEvent) byMessages.extend(at, sending, 1)
    }
    return { events, chain: longest.to(event), messages: this.#messagesOf(byMessages.to(event)) }
  }

  /** The messages of a chain of events, each of which leads to the next. */
  #messagesOf(chain: readonly number[]): SentMessage[] {
    const messages: SentMessage[] = []
    for (const [i, receivedIn] of chain.entries()) {
      const sentIn = chain[i - 1]
      if (sentIn !== undefined && this.sentIn(receivedIn) === sentIn)
        messages.push({ sentIn, receivedIn })
    }
    return messages
  }

  /**
   * Finds the causal chain from `a` to `b` with the fewest messages, and returns those messages. The list is empty if
   * both events are steps of one process.
   * @returns undefined unless `a` happened before `b`
   */
  messagesBetween(a: number, b: number): readonly SentMessage[] | undefined {
    if (this.order(a, b) !== 'before') return undefined
    // For each event, the number of messages on a chain from it to b. Effects come after causes,
    // so a backward pass knows each number by the time it needs it.
    const messages = new Int32Array(b - a + 1).fill(-1)
    const next = new Int32Array(b - a + 1).fill(noEvent)
    messages[b - a] = 0
    const lead = (event: number, to: number, count: number): void => {
      if (event < a) return
      const known = messages[event - a] as number
      if (known >= 0 && known <= count) return
      messages[event - a] = count
      next[event - a] = to
    }
    for (let event = b; event > a; event -= 1) {
      const count = messages[event - a] as number
      if (count < 0) continue
      lead(this.previousOf(event), event, count)
      lead(this.sentIn(event), event, count + 1)
    }
    const chain: number[] = []
    for (let event = a; event !== noEvent; event = next[event - a] as number) chain.push(event)
    return this.#messagesOf(chain)
  }

  /**
   * Counts the ordered and the concurrent pairs of steps, using vector clocks. The time is proportional to steps ×
   * processes. The memory is proportional to the number of messages in flight at once.
   */
  pairs(): PairCount {
    const lastReceipt = this.#lastReceipts()
    const clocks = Array.from({ length: this.#processes }, () => new Int32Array(this.#processes))
    const onTheirWay = new Map<number, Int32Array>()
    let steps = 0
    let ordered = 0
    for (let event = 0; event < this.events; event += 1) {
      const process = this.processOf(event)
      if (process === noProcess) continue
      const clock = clocks[process] as Int32Array
      const sending = this.sentIn(event)
      const carried = onTheirWay.get(sending)
      if (carried) raise(clock, carried)
      if (lastReceipt[sending] === event) onTheirWay.delete(sending)
      for (const count of clock) ordered += count
      clock[process] = (clock[process] as number) + 1
      steps += 1
      if (lastReceipt[event] !== noEvent) onTheirWay.set(event, clock.slice())
    }
    return { steps, ordered, concurrent: (steps * steps - steps) / 2 - ordered }
  }

  /** For each event, the last one that receives what it sent. */
  #lastReceipts(): Int32Array {
    const last = new Int32Array(this.events).fill(noEvent)
    for (let event = 0; event < this.events; event += 1) {
      const sending = this.sentIn(event)
      if (sending !== noEvent && this.processOf(event) !== noProcess) last[sending] = event
    }
    return last
  }

  #mustExist(event: number): void {
    if (Number.isInteger(event) && event >= 0 && event < this.events) return
    throw new RangeError(`no event ${event}: the run has ${this.events}`)
  }
}

/** The heaviest chain to each event. Events are added in causal order. */
class LongestChains {
  readonly #weights: Int32Array
  readonly #before: Int32Array

  constructor(events: number) {
    this.#weights = new Int32Array(events)
    this.#before = new Int32Array(events).fill(noEvent)
  }

  /**
   * A chain to `event` may lead through `before`. It weighs `weight` more than the chain to
   * `before`.
   */
  extend(event: number, before: number, weight: number): void {
    const through = (this.#weights[before] as number) + weight
    if (this.#before[event] !== noEvent && through <= (this.#weights[event] as number)) return
    this.#weights[event] = through
    this.#before[event] = before
  }

  to(event: number): number[] {
    const chain: number[] = []
    for (let at = event; at !== noEvent; at = this.#before[at] as number) chain.push(at)
    return chain.reverse()
  }
}

function raise(clock: Int32Array, other: Int32Array): void {
  for (let process = 0; process < clock.length; process += 1) {
    const count = other[process] as number
    if (count > (clock[process] as number)) clock[process] = count
  }
}
