import { createHash } from 'node:crypto'
import { BlockHeader, mainnet, workOf } from '@quorate/bitcoin-rules'
import { expect, test } from 'vitest'
import { headerOf, isMined, mine } from './pictures/mining.ts'
import {
  chainOf,
  changedDigits,
  difficulties,
  type Entry,
  hashOfText,
  lastGenesisTries,
  minedEntries,
  payments,
} from './proof-of-work.tsx'

test('the hash is SHA-256, and one letter changes nearly all of its digits', () => {
  expect(hashOfText('Grüße')).toBe(createHash('sha256').update('Grüße').digest('hex'))
  expect(
    changedDigits(hashOfText('A pays B 5 coins'), hashOfText('A pays B 6 coins')),
  ).toBeGreaterThan(54)
})

test.for(difficulties)(
  'a block with %d zeros takes a power of sixteen tries, and cannot be stolen',
  (zeros) => {
    const mined = mine(headerOf(mainnet.genesis.header.id, payments, zeros))
    expect(mined.id.slice(0, zeros)).toBe('0'.repeat(zeros))
    expect(Number(workOf(mined.bits)) / 16 ** zeros).toBeCloseTo(1, 3)
    expect(mined.nonce).toBeLessThan(2 * 16 ** zeros)
    expect(isMined(headerOf(mined.previous, ['A pays C 5 coins'], zeros, mined.nonce))).toBe(false)
  },
)

test('the last tries lead to Bitcoin’s first block, which needed eight zeros', () => {
  const { header } = mainnet.genesis
  const mined = mine(new BlockHeader({ ...header, nonce: header.nonce - lastGenesisTries }))
  expect(mined.id).toBe('000000000019d6689c085ae165831e934ff763ae46a2a6c172b3f1b60a8ce26f')
  expect(Number(workOf(mined.bits)) / 16 ** 8).toBeCloseTo(1, 3)
  expect([mined.nonce > 2e9, new Date(1_000 * mined.time).toISOString().slice(0, 10)]).toEqual([
    true,
    '2009-01-03',
  ])
})

test('a changed payment invalidates its block and all later ones, until each is mined again', () => {
  const entries = minedEntries()
  const validities = [chainOf(entries).map(isMined)]
  entries[0] = { ...(entries[0] as Entry), amount: '50' }
  for (const [i, entry] of entries.entries()) {
    validities.push(chainOf(entries).map(isMined))
    entries[i] = { ...entry, nonce: mine(chainOf(entries)[i] as BlockHeader).nonce }
  }
  expect(validities).toEqual([
    [true, true, true],
    [false, false, false],
    [true, false, false],
    [true, true, false],
  ])
})
