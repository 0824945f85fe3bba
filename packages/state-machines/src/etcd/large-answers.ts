import type { Cost } from './cost.ts'
import type { Encoded } from './encoding-in-steps.ts'
import { Refusal } from './refusal.ts'

/** A pseudo status code: the command succeeded, and the body is a ticket for its response in `LargeAnswers`. */
export const keptAside = 255

/** The oldest answers are dropped when all together refer to more keys than this. */
const maxKeys = 1_000_000

type Encoding = () => Generator<void, Encoded>

/**
 * Holds large responses to writes. A protocol keeps every client's last result, on every replica and in
 * every snapshot, so results must be small. A large response waits here instead, and only the node that
 * the client called encodes it.
 */
export class LargeAnswers {
  /** How many there have been. Only this number is replicated state. */
  count = 0
  private readonly waiting = new Map<
    number,
    {
      readonly keys: number
      readonly encode: () => Uint8Array
      readonly encoding: Encoding | undefined
    }
  >()
  private keys = 0

  keep(encode: () => Uint8Array, { keys }: Cost, encoding?: Encoding): Refusal {
    this.count += 1
    this.waiting.set(this.count, { keys, encode, encoding })
    this.keys += keys
    this.dropWhile((ticket) => this.keys > maxKeys && ticket < this.count)
    return new Refusal(keptAside, String(this.count))
  }

  /** The same as an encoding that pauses. */
  encodingOf(ticket: number): Encoding | undefined {
    return this.waiting.get(ticket)?.encoding
  }

  dropWhile(isOld: (ticket: number) => boolean): void {
    for (const [ticket, { keys }] of this.waiting) {
      if (!isOld(ticket)) return
      this.waiting.delete(ticket)
      this.keys -= keys
    }
  }
}
