import { addAll } from '@quorate/core/model'
import type { Recording } from '@quorate/core/recording'

/** Where every message answers another, the past has no end. The nearest part is enough. */
const mostMessages = 40

/**
 * The messages that a step rests on: those that led to it, back to where a node last acted by itself, because
 * its time was up or a client asked.
 */
export function causalPast({ steps }: Recording, step: number): ReadonlySet<number> {
  const messages = new Set<number>()
  const seen = new Set<number>()
  const open = [step]
  while (open.length > 0 && messages.size < mostMessages) {
    const place = open.shift() as number
    const { received, because = [] } = steps[place] ?? {}
    if (seen.has(place)) continue
    seen.add(place)
    if (received === undefined && place !== step) continue
    if (received !== undefined) messages.add(received)
    addAll(open, because)
  }
  return messages
}
