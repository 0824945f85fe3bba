import { Random } from '@quorate/primitives/random'
import { expect, test } from 'vitest'
import { PackedBytes } from './packed-bytes.ts'

test('byte strings of any length are recognized by their number', () => {
  const random = new Random(1)
  const packed = new PackedBytes()
  const all = [0, 1, 65_536, 70_000, 3, 40_000, 40_000].map((length) =>
    Uint8Array.from({ length }, () => random.below(256)),
  )
  for (const [number, bytes] of all.entries()) packed.set(number, bytes)
  for (const [number, bytes] of all.entries()) {
    expect(all.map((other) => packed.isSame(number, other))).toEqual(
      all.map((other) => other === bytes),
    )
  }
  expect(packed.isSame(99, new Uint8Array(0))).toBe(false)
})
