import { type Examined, examined } from '@quorate/protocol-api/contract/verdict'

/**
 * The evidence of a property that compares nodes: what only one of them has output was compared with nothing.
 * @param reached by node, how many entries or blocks it has output
 */
export function compared(reached: readonly number[], one: string, many?: string): Examined {
  const descending = reached.filter((count) => count > 0).sort((left, right) => right - left)
  const { count, text } = examined(descending[1] ?? 0, one, many)
  if (count > 0) return { count, text: `${text}, compared on ${descending.length} nodes` }
  return { count, text: descending.length === 0 ? text : `${text} on a second node` }
}
