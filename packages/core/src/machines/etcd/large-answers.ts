import type { Cost } from './cost.ts'
import { Refusal } from './refusal.ts'

/** In place of a status code: the command was done, and the text is the ticket for its answer. */
export const keptAside = 255

/** The oldest answers are dropped when all together refer to more keys than this. */
const maxKeys = 1_000_000

/**
 * Large answers to writes. A protocol keeps the last result of every client, on every replica and in every
 * snapshot, so results must be small. A large answer waits here, and only the node that its client asked encodes it.
 */
export class LargeAnswers {
  /** How many there have been. Only this number is replicated state. */
  count = 0
  private readonly waiting = new Map<
    number,
    { readonly keys: number; readonly encode: () => Uint8Array }
  >()
  private keys = 0

  keep(encode: () => Uint8Array, { keys }: Cost): Refusal {
    this.count += 1
    this.waiting.set(this.count, { keys, encode })
    this.keys += keys
    this.dropWhile(() => this.keys > maxKeys)
    return new Refusal(keptAside, String(this.count))
  }

  /** Undefined if the answer was dropped, or a snapshot took the place of its command. */
  encoderOf(ticket: number): (() => Uint8Array) | undefined {
    return this.waiting.get(ticket)?.encode
  }

  dropWhile(isOld: (ticket: number) => boolean): void {
    for (const [ticket, { keys }] of this.waiting) {
      if (!isOld(ticket)) return
      this.waiting.delete(ticket)
      this.keys -= keys
    }
  }
}
