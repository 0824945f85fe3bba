import { textPieces } from '@quorate/jobs/input/text-stream'
import { UsageError } from '@quorate/primitives/usage-error'

/**
 * Reads the commit order that a database reported.
 * @throws UsageError unless the file has a JSON object from indexes to numbers
 */
export async function readTransactionOrder(path: string): Promise<Map<number, number>> {
  let text = ''
  for await (const piece of textPieces(path)) text += piece
  const invalid = new UsageError(
    `${path}: expected a JSON object from the index of each completion to its position in the commit order, such as {"3": 1, "5": 2}`,
  )
  let parsed: unknown
  try {
    parsed = JSON.parse(text.trim())
  } catch {
    throw invalid
  }
  if (typeof parsed !== 'object' || parsed === null || Array.isArray(parsed)) throw invalid
  const order = new Map<number, number>()
  for (const [index, position] of Object.entries(parsed)) {
    if (!/^\d+$/.test(index) || typeof position !== 'number') throw invalid
    order.set(Number(index), position)
  }
  return order
}
