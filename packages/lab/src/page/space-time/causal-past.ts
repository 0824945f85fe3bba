import type { Recording } from '@quorate/lab-recorder'
import { addAll } from '@quorate/protocol-api'

/** If every message is a reply to another, the causal chain goes back to the start. The recent part is enough. */
const maxMessages = 40

/** The messages in a step's causal past, back to the nearest timeout or client request. */
export function causalPast({ steps }: Recording, step: number): ReadonlySet<number> {
  const messages = new Set<number>()
  const seen = new Set<number>()
  const open = [step]
  while (open.length > 0 && messages.size < maxMessages) {
    const index = open.shift() as number
    const { received, causes = [] } = steps[index] ?? {}
    if (seen.has(index)) continue
    seen.add(index)
    if (received === undefined && index !== step) continue
    if (received !== undefined) messages.add(received)
    addAll(open, causes)
  }
  return messages
}
