import { describe, expect, test } from 'vitest'
import { isFinal, isOldEnough } from './lock-time.ts'
import { input } from './testing/sample-blocks.ts'
import { finalSequence } from './transaction.ts'
import type { TransactionFields } from './transaction-fields.ts'

const coin = `${'1'.repeat(64)}:0`
const locked = (lockTime: number, sequence = 0): TransactionFields => ({
  version: 2,
  inputs: [input(coin, { sequence })],
  outputs: [],
  lockTime,
})

describe('a lock time', () => {
  test('below 500,000,000 is the last height at which the transaction may not be in a block', () => {
    expect(isFinal(locked(100), 100, 2_000_000_000)).toBe(false)
    expect(isFinal(locked(100), 101, 0)).toBe(true)
    expect(isFinal(locked(499_999_999), 499_999_999, 2_000_000_000)).toBe(false)
  })

  test('from 500,000,000 on is the last such second', () => {
    expect(isFinal(locked(500_000_000), 600_000_000, 500_000_000)).toBe(false)
    expect(isFinal(locked(500_000_000), 1, 500_000_001)).toBe(true)
  })

  test('has no effect if it is zero or all inputs are final', () => {
    expect(isFinal(locked(0), 0, 0)).toBe(true)
    expect(isFinal(locked(100, finalSequence), 1, 0)).toBe(true)
    expect(isFinal(locked(100, finalSequence - 1), 1, 0)).toBe(false)
  })
})

describe('a sequence number', () => {
  // The median time grows by ten seconds per block.
  const medianTimeAt = (height: number): number => 10 * height
  const oldEnough = (sequence: number, coinHeight: number, height: number): boolean =>
    isOldEnough(input(coin, { sequence }), coinHeight, height, medianTimeAt)

  test('requires that many blocks on top of the coin', () => {
    expect(oldEnough(5, 100, 104)).toBe(false)
    expect(oldEnough(5, 100, 105)).toBe(true)
    expect(oldEnough(0, 100, 100)).toBe(true)
  })

  test('with bit 22 requires that many units of 512 seconds since the block before the coin', () => {
    // The median of block 99 is 990; two units later it is 2,014.
    expect(oldEnough(0x0040_0002, 100, 202)).toBe(false)
    expect(oldEnough(0x0040_0002, 100, 203)).toBe(true)
    expect(oldEnough(0x0040_0000, 0, 1)).toBe(true)
  })

  test('uses only its lowest 16 bits as the value', () => {
    expect(oldEnough(0x0001_0005, 100, 105)).toBe(true)
    expect(oldEnough(0x0000_ffff, 100, 65_634)).toBe(false)
    expect(oldEnough(0x0000_ffff, 100, 65_635)).toBe(true)
  })

  test('is disabled by its highest bit', () => {
    expect(oldEnough(0x8000_ffff, 100, 100)).toBe(true)
    expect(oldEnough(finalSequence, 100, 100)).toBe(true)
  })
})
