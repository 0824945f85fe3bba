import type { AnyNodeClass, Measured } from '@quorate/protocol-api'
import { noEvent } from '../causes.ts'
import type { MessageName } from '../in-flight/message-name.ts'
import type { SchemaSamples } from '../schema-samples.ts'

/** A message in flight, with its kind, size and hash. */
export interface Packet extends Readonly<Measured> {
  readonly message: unknown
  readonly kind: number
  /** If messages have names: its name, and the event that sent it. */
  readonly name: MessageName | undefined
  readonly sentIn: number
}

/**
 * Creates unnamed packets. Many nodes receive the same message object, from a broadcast or as a block
 * spreads, so the last packet of each kind is reused.
 */
export class PacketCache {
  readonly #type: AnyNodeClass['schema']['message']
  readonly #samples: SchemaSamples | undefined
  /** By kind. */
  readonly #latest: (Packet | undefined)[]

  constructor(type: AnyNodeClass['schema']['message'], samples: SchemaSamples | undefined) {
    this.#type = type
    this.#samples = samples
    this.#latest = type.kinds.map(() => undefined)
  }

  of(message: unknown): Packet {
    const kind = this.#type.kindOf(message as never)
    const latest = this.#latest[kind]
    if (latest !== undefined && latest.message === message) return latest
    this.#samples?.message(message)
    const packet = { message, kind, bytes: 0, hash: 0, name: undefined, sentIn: noEvent }
    this.#type.measure(message as never, packet)
    this.#latest[kind] = packet
    return packet
  }
}
