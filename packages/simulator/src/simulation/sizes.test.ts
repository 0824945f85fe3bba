import { Random } from '@quorate/primitives/random'
import { encodeCommand } from '@quorate/state-machines/key-value-command'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseBandwidth, parseRequestSize } from './sizes.ts'
import { DrawnCommands } from './workload/drawn-commands.ts'
import { defaultKeyValueSettings } from './workload/key-value-settings.ts'

test.each([
  ['512', 512],
  ['512 B', 512],
  ['4kB', 4_000],
  ['４ ｋＢ', 4_000],
  ['4 000', 4_000],
  ['1.5KiB', 1_536],
  ['1MiB', 1_048_576],
])('the size %s is %i bytes', (text, bytes) => {
  expect(parseRequestSize(text)).toBe(bytes)
})

test.each(['15B', '2MB', '4GB', '1GiB', '1TB', '1TiB'])('the size %s is out of range', (text) => {
  expect(() => parseRequestSize(text)).toThrow(`'${text}' is out of range: write 16B to 1MiB`)
})

test.each([
  ['100Mbit', 1e8],
  ['100 Mbit/s', 1e8],
  ['100mbps', 1e8],
  ['100Mb/s', 1e8],
  ['2.5Gbps', 2.5e9],
  ['12.5MB/s', 1e8],
  ['64kbit', 64_000],
])('the bandwidth %s is %i bits per second', (text, bitsPerSecond) => {
  expect(parseBandwidth(text)).toBe(bitsPerSecond)
})

test.each(['100', '100M', '100MB', '100mb/s', '0Mbit', '-1Gbit', 'fast'])(
  'the bandwidth %s is refused rather than guessed at',
  (text) => {
    expect(() => parseBandwidth(text)).toThrow(RangeError)
  },
)

test('any text gives a number in range, or a RangeError', () => {
  const texts = fc.oneof(
    fc.string(),
    fc.stringMatching(/^\d{1,400}(\.\d+)? ?[kMG]?(i?B|bit|B\/s)$/),
  )
  fc.assert(
    fc.property(texts, fc.constantFrom(parseBandwidth, parseRequestSize), (text, parse) => {
      try {
        const value = parse(text)
        return Number.isInteger(value) && value >= 16
      } catch (error) {
        return error instanceof RangeError
      }
    }),
  )
})

test('a write has the given size, to within a byte of its length prefix', () => {
  fc.assert(
    fc.property(fc.integer({ min: 16, max: 20_000 }), (requestBytes) => {
      const commands = new DrawnCommands({ ...defaultKeyValueSettings, readShare: 0, requestBytes })
      const { length } = encodeCommand(commands.draw(new Random(1)).command)
      return length === requestBytes || length === requestBytes - 1
    }),
  )
})
