import fc from 'fast-check'
import { ConnectionWords } from '../connection-words.ts'
import type { Side } from '../segment-words.ts'

/** One byte in each character. */
export type Write = readonly [side: Side, bytes: string]

/**
 * The words for a segment that carries each write.
 * @param partLengths the lengths of the parts in which the program writes the bytes, in turn
 */
export function wordsOfWrites(
  writes: readonly Write[],
  partLengths: readonly number[] = [Infinity],
): string[] {
  const connection = new ConnectionWords(1)
  let count = 0
  const segments = writes.map(([side, bytes]) => {
    const parts: string[] = []
    for (let rest = bytes; rest !== ''; count += 1) {
      const length = partLengths[count % partLengths.length]!
      parts.push(btoa(rest.slice(0, length)))
      rest = rest.slice(length)
    }
    const [position = 0] = parts.map((part) => connection.wrote(side, part))
    return connection.of({ type: 'data', socket: 1, writes: parts }, side, { position })
  })
  // A diagram may ask for words in any order.
  return segments
    .toReversed()
    .map((words) =>
      Object.values(words())
        .join(': ')
        .replace(/: #1,?/, ':')
        .replace(/:$/, ''),
    )
    .toReversed()
}

export const anyPartLengths = fc.array(fc.integer({ min: 1, max: 30 }), { minLength: 1 })

/** The same writes, with a few bytes replaced. */
export function damaged(writes: readonly Write[]): fc.Arbitrary<Write[]> {
  const change = fc.tuple(fc.nat(writes.length - 1), fc.nat(), fc.nat(255))
  return fc.array(change).map((changes) => {
    const result = [...writes]
    for (const [index, offset, byte] of changes) {
      const [side, bytes] = result[index]!
      const at = offset % bytes.length
      result[index] = [side, bytes.slice(0, at) + String.fromCharCode(byte) + bytes.slice(at + 1)]
    }
    return result
  })
}
