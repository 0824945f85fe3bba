import type { Micros } from '../../model/index.ts'
import { queuedKind } from '../event-queue/queued-kind.ts'
import type { ScheduledEvent } from '../event-queue/scheduled-event.ts'
import type { TimingWheel } from '../event-queue/timing-wheel.ts'
import type { Packet } from '../network/packets.ts'
import { isSameMessage, type MessageName } from './message-name.ts'

/** A message on its way to a node, where messages have names. */
interface NamedPacket extends Packet {
  readonly name: MessageName
}

/** A message that was sent and has not arrived. */
export interface MessageInFlight {
  readonly name: MessageName
  readonly arrivesMicros: Micros
  readonly content: unknown
}

/**
 * The messages on their way, for a hand to reach into. One that the network doubled, or that goes to
 * both copies of a twin, counts as one: whatever is done to it is done to all its copies.
 */
export class InFlight {
  readonly #wheel: TimingWheel

  constructor(wheel: TimingWheel) {
    this.#wheel = wheel
  }

  /** All of them, in the order of their arrival. */
  list(): MessageInFlight[] {
    return this.#packets().map(({ timeMicros, payload }) => {
      const { name, message } = payload as NamedPacket
      return { name, arrivesMicros: timeMicros, content: message }
    })
  }

  /** The names of all of them, those first that are most like this one. */
  similarTo(name: MessageName): MessageName[] {
    const likeness = ({ from, to, message }: MessageName) =>
      Number(message === name.message) + Number(from === name.from) + Number(to === name.to)
    const names = this.list().map((flight) => flight.name)
    return names.sort((left, right) => likeness(right) - likeness(left))
  }

  /** Takes a message out. Returns what it was; undefined if it is not on its way. */
  drop(name: MessageName): ScheduledEvent | undefined {
    const copies = this.#copiesOf(name)
    for (const copy of copies) this.#wheel.cancel(copy)
    return copies[0]
  }

  /**
   * Lets a message arrive at another time.
   * @param arrival the new time, given the old one
   * @returns the new time; undefined if the message is not on its way
   */
  move(name: MessageName, arrival: (planned: Micros) => Micros): Micros | undefined {
    let latest: Micros | undefined
    for (const copy of this.#copiesOf(name)) {
      this.#wheel.cancel(copy)
      latest = this.#arriveAt(arrival(copy.timeMicros), copy)
    }
    return latest
  }

  /** Lets a message arrive once more, so much later. Returns when; undefined if it is not on its way. */
  repeat(name: MessageName, laterMicros: Micros): Micros | undefined {
    let latest: Micros | undefined
    for (const copy of this.#copiesOf(name))
      latest = this.#arriveAt(copy.timeMicros + laterMicros, copy)
    return latest
  }

  #copiesOf(name: MessageName): ScheduledEvent[] {
    return this.#packets().filter(({ payload }) =>
      isSameMessage((payload as NamedPacket).name, name),
    )
  }

  #packets(): ScheduledEvent[] {
    return this.#wheel
      .scheduledOf(queuedKind.deliver)
      .filter(({ payload }) => (payload as Packet).name !== undefined)
      .sort((left, right) => left.timeMicros - right.timeMicros || left.sequence - right.sequence)
  }

  #arriveAt(micros: Micros, { node, a, b, payload }: ScheduledEvent): Micros {
    this.#wheel.schedule(micros, queuedKind.deliver, node, a, b, payload)
    return micros
  }
}
