import type { Micros, NodeId } from '@quorate/protocol-api'
import { queuedKind } from '../event-queue/queued-kind.ts'
import type { ScheduledEvent } from '../event-queue/scheduled-event.ts'
import type { TimingWheel } from '../event-queue/timing-wheel.ts'
import type { Packet } from '../network/packets.ts'
import { isSameMessage, type MessageName } from './message-name.ts'

/** A packet in a run whose messages have names. */
interface NamedPacket extends Packet {
  readonly name: MessageName
}

/** A message that was sent and has not arrived yet. */
export interface MessageInFlight {
  readonly name: MessageName
  readonly arrivesMicros: Micros
  readonly content: unknown
}

/**
 * The messages in flight, which faults can target by name. A message that was duplicated, or that goes to
 * both copies of a twin, counts as one: an operation on it applies to all its copies.
 */
export class InFlight {
  readonly #wheel: TimingWheel

  constructor(wheel: TimingWheel) {
    this.#wheel = wheel
  }

  /** All messages in flight, in order of arrival. */
  list(): MessageInFlight[] {
    return this.#packets().map(({ timeMicros, payload }) => {
      const { name, message } = payload as NamedPacket
      return { name, arrivesMicros: timeMicros, content: message }
    })
  }

  /** The names of all messages in flight, the most similar to this one first. */
  similarTo(name: MessageName): MessageName[] {
    const likeness = ({ from, to, message }: MessageName) =>
      Number(message === name.message) + Number(from === name.from) + Number(to === name.to)
    const names = this.list().map((flight) => flight.name)
    return names.sort((left, right) => likeness(right) - likeness(left))
  }

  /** Removes a message and returns its event; undefined if it is not in flight. */
  drop(name: MessageName): ScheduledEvent | undefined {
    const copies = this.#copiesOf(name)
    for (const copy of copies) this.#wheel.cancel(copy)
    return copies[0]
  }

  /**
   * Changes a message's arrival time.
   * @param arrival maps the old time to the new one
   * @returns the new time; undefined if the message is not in flight
   */
  move(name: MessageName, arrival: (planned: Micros) => Micros): Micros | undefined {
    let latest: Micros | undefined
    for (const copy of this.#copiesOf(name)) {
      this.#wheel.cancel(copy)
      latest = this.#arriveAt(arrival(copy.timeMicros), copy)
    }
    return latest
  }

  /** Duplicates a message, with this delay. Returns the copy's arrival time; undefined if it is not in flight. */
  repeat(name: MessageName, laterMicros: Micros): Micros | undefined {
    let latest: Micros | undefined
    for (const copy of this.#copiesOf(name))
      latest = this.#arriveAt(copy.timeMicros + laterMicros, copy)
    return latest
  }

  /** @internal Removes the messages that a node has sent to itself, since they are in its memory when it crashes. */
  dropOwn(node: NodeId, hostIndex: number): void {
    for (const event of this.#wheel.scheduledOf(queuedKind.deliver))
      if (event.node === hostIndex && event.a === node) this.#wheel.cancel(event)
  }

  #copiesOf(name: MessageName): ScheduledEvent[] {
    return this.#packets().filter(({ payload }) =>
      isSameMessage((payload as NamedPacket).name, name),
    )
  }

  /** A node's messages to itself do not cross the network, so no fault can target them. */
  #packets(): ScheduledEvent[] {
    return this.#wheel
      .scheduledOf(queuedKind.deliver)
      .filter(({ payload }) => {
        const { name } = payload as Packet
        return name !== undefined && name.from !== name.to
      })
      .sort((left, right) => left.timeMicros - right.timeMicros || left.sequence - right.sequence)
  }

  #arriveAt(micros: Micros, { node, a, b, payload }: ScheduledEvent): Micros {
    this.#wheel.schedule(micros, queuedKind.deliver, node, a, b, payload)
    return micros
  }
}
