import { expect, test } from 'vitest'
import { HeaderDecoder } from './header-decoder.ts'

test('a repeated header block is decoded against the current dynamic table', () => {
  const decoder = new HeaderDecoder({ maxTableBytes: 4_096, maxHeaderBytes: 1_000 })
  const valuesOf = (block: string) =>
    decoder
      .decode(Buffer.from(block, 'latin1'))
      .map(([, value]) => value)
      .join('')
  const [newest, second] = ['\xbe', '\xbf']
  const remember = (value: string) => `\x40\x01n\x01${value}`
  const blocks = [
    remember('1'),
    newest,
    newest,
    remember('2'),
    newest,
    second,
    remember('3'),
    remember('3'),
    second,
  ]
  expect(blocks.map(valuesOf).join('')).toBe('111221333')
  valuesOf('\x20')
  expect(() => valuesOf(second)).toThrow('no field 63')
})
