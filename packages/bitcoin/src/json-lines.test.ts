import { writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { Random } from '@quorate/primitives/random'
import { expect, test } from 'vitest'
import { readJsonLines } from './json-lines.ts'
import { newDirectory } from './testing/private-network.ts'

function reader() {
  const path = join(dirname(newDirectory()), 'keys.jsonl')
  return (text: string) => {
    writeFileSync(path, text)
    return readJsonLines(path, (line) => line)
  }
}

const records = [
  { wallet: '', kind: 'arrived', id: '1f' },
  { wallet: 'é{"wallet":"}', kind: 'noted', id: '2e', notes: { comment: '{"hex":"00"}' } },
  { wallet: 'shop', kind: 'labelled', label: '}' },
  { hex: '0200', timeSeconds: 1, height: 2, inMempool: true },
  { removed: '3d' },
]

test('a log that 0.8 continued after torn writes has every record that was written whole', () => {
  const read = reader()
  const random = new Random(1)
  for (let round = 0; round < 500; round += 1) {
    const written = Array.from({ length: 8 }, (_, index) => {
      const record = random.pick(records)
      const line = `${JSON.stringify(record)}\n`
      const isTorn = index < 7 && random.bernoulli(0.5)
      const length = random.pick([1, line.length - 1, random.below(line.length)])
      const text = isTorn ? line.slice(0, length) : line
      return { record, text, isWhole: text.length >= line.length - 1 }
    })
    expect(read(written.map(({ text }) => text).join(''))).toEqual(
      written.filter(({ isWhole }) => isWhole).map(({ record }) => record),
    )
  }
})

test.each([
  ['a record without its end', '{"wallet":"","kind":"arr\n'],
  ['other text', 'hello{"removed":"3d"}\n'],
  ['a zeroed range', '{"wallet":"","kind"\0\0\0\0{"removed":"3d"}\n'],
  ['an empty line', '\n'],
])('a log with %s is refused', (_, line) => {
  expect(() => reader()(`{"removed":"3d"}\n${line}`)).toThrow(
    /^line 2 of .* is damaged: copy the file/,
  )
})
