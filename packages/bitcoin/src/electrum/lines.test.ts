import fc from 'fast-check'
import { expect, test } from 'vitest'
import { linesOf } from './lines.ts'

async function* piecesOf(bytes: Uint8Array, sizes: readonly number[]) {
  let start = 0
  for (let i = 0; start < bytes.length; i += 1) {
    const size = sizes[i % sizes.length] ?? 1
    yield bytes.subarray(start, start + size)
    start += size
  }
}

async function all(lines: AsyncIterable<string>): Promise<string[]> {
  const found: string[] = []
  for await (const line of lines) found.push(line)
  return found
}

test('lines do not depend on chunk boundaries', async () => {
  const line = fc.string({ unit: 'grapheme', maxLength: 20 }).filter((text) => !text.includes('\n'))
  const sizes = fc.array(fc.integer({ min: 1, max: 9 }), { minLength: 1, maxLength: 5 })
  await fc.assert(
    fc.asyncProperty(fc.array(line, { maxLength: 8 }), sizes, async (lines, each) => {
      const bytes = Buffer.from(lines.map((text) => `${text}\n`).join(''))
      expect(await all(linesOf(piecesOf(bytes, each), 1_000))).toEqual(lines)
    }),
  )
})

test('an overlong line is rejected before its newline arrives', async () => {
  const endless = piecesOf(new Uint8Array(11).fill(65), [4])
  await expect(all(linesOf(endless, 10))).rejects.toThrow('a line has more than 10 bytes')
})
