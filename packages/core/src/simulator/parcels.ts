import type { AnyNodeClass, Measured } from '../model/index.ts'
import type { SchemaSamples } from './schema-samples.ts'

/**
 * The kinds, sizes and hashes of messages. Many nodes get the very same object, from a broadcast or as a
 * block spreads, so the last message of each kind is remembered.
 */
export class MessageMeasures {
  readonly #type: AnyNodeClass['schema']['message']
  readonly #samples: SchemaSamples | undefined
  /** By kind. */
  readonly #latest: (Measured & { message: unknown })[]
  #lastAsked: unknown = undefined
  #lastKind = 0

  constructor(type: AnyNodeClass['schema']['message'], samples: SchemaSamples | undefined) {
    this.#type = type
    this.#samples = samples
    this.#latest = type.kinds.map(() => ({ bytes: 0, hash: 0, message: undefined }))
  }

  kindOf(message: unknown): number {
    if (message !== this.#lastAsked) {
      this.#lastKind = this.#type.kindOf(message as never)
      this.#lastAsked = message
    }
    return this.#lastKind
  }

  /** The result holds until the next call. */
  of(message: unknown): Readonly<Measured> {
    const latest = this.#latest[this.kindOf(message)] as Measured & { message: unknown }
    if (message !== latest.message) {
      this.#samples?.message(message)
      this.#type.measure(message as never, latest)
      latest.message = message
    }
    return latest
  }
}
