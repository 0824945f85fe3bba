import { mix, mixNumber, mixText, type NodeId } from '@quorate/protocol-api'
import type { ByzantineStrategy } from './adversary.ts'
import type { Packet } from './network/packets.ts'

/** A long run forgets its older messages, so that its memory stays bounded. */
const maxRemembered = 10_000

/**
 * Notices when a Byzantine node equivocates. The simulator does not know what a message means, so two messages
 * conflict if they have the same kind and the same numbers, such as view and sequence number, and differ otherwise.
 * They must come from the two copies of twins, or from one step of any other Byzantine node.
 */
export class ConflictingMessages {
  isSeen = false
  readonly #byzantine: ReadonlyMap<NodeId, ByzantineStrategy>
  /** The first message for each sender, kind and numbers. */
  readonly #first = new Map<number, { hash: number; hostIndex: number }>()

  constructor(byzantine: ReadonlyMap<NodeId, ByzantineStrategy>) {
    this.#byzantine = byzantine
  }

  /** @param sentIn the event that sent the message */
  sent(from: NodeId, hostIndex: number, sentIn: number, { kind, message, hash }: Packet): void {
    if (this.isSeen) return
    const strategy = this.#byzantine.get(from)?.kind
    if (strategy === undefined || strategy === 'delayed') return
    const key = mixNumbers(mix(mix(strategy === 'twins' ? -1 : sentIn, from), kind), message)
    const first = this.#first.get(key)
    if (first) {
      this.isSeen = first.hash !== hash && (strategy !== 'twins' || first.hostIndex !== hostIndex)
      return
    }
    if (this.#first.size === maxRemembered) this.#first.clear()
    this.#first.set(key, { hash, hostIndex })
  }
}

/** Mixes in the numbers of a message, without those in its lists, which hold its payload and certificates. */
function mixNumbers(seed: number, value: unknown): number {
  if (typeof value === 'number') return mixNumber(seed, value)
  const isStruct =
    typeof value === 'object' &&
    value !== null &&
    !Array.isArray(value) &&
    !ArrayBuffer.isView(value)
  if (!isStruct) return seed
  // The order of the fields depends on the code that built the message, so their hashes are summed.
  let sum = 0
  for (const [name, field] of Object.entries(value)) {
    const hash = mixNumbers(0, field)
    if (hash !== 0) sum = (sum + mixText(hash, name)) | 0
  }
  return sum === 0 ? seed : mix(seed, sum)
}
