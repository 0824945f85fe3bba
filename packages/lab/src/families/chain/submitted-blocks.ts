import type { Recording } from '@quorate/lab-recorder'
import type { Micros } from '@quorate/protocol-api'
import type { BlockAt, ChainAt } from './chain-at.ts'

/** The number of the reader's transactions in each block that has any. The block of the latest transaction is first. */
export function submittedBlocksOf(
  { submissions = [] }: Recording,
  { blocks }: ChainAt,
  micros: Micros,
): Map<BlockAt, number> {
  const byName = new Map(blocks.map((block) => [`${block.height} ${block.name}`, block]))
  // Every node reports the same block, and a repeated transaction is in that block only once.
  const texts = new Map<BlockAt, Set<string>>()
  for (const { text, nonce, events } of submissions.toReversed())
    for (const event of events) {
      if (event.kind !== 'included' || event.atMicros > micros) continue
      const block = byName.get(`${event.height} ${event.name}`)
      if (block) texts.set(block, (texts.get(block) ?? new Set<string>()).add(`${nonce} ${text}`))
    }
  return new Map([...texts].map(([block, { size }]) => [block, size]))
}
