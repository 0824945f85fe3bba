import { chains, encodeBlock, headerBytes, testnet3 } from '@quorate/bitcoin-rules'
import {
  firstBlocks,
  ifUnpacked,
  realBlock,
  realHeaders,
} from '@quorate/bitcoin-rules/testing/reference-data'
import { ifPresent } from '@quorate/primitives/testing/outside-data'
import { toHex } from '@quorate/protocol-api'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { verifyScripts } from '../scripts.ts'
import { ChainCheck, type ChainCheckOptions } from './chain-check.ts'
import { chainDataOf, NoChainError } from './chain-data.ts'
import type { ChainReport } from './chain-report.ts'
import { withoutMask } from './stored-blocks.ts'

const none = new Uint8Array(0)

function verify(bytes: Uint8Array, options: Partial<ChainCheckOptions> = {}): ChainReport {
  const check = new ChainCheck(chainDataOf(bytes), {
    nowSeconds: Number.POSITIVE_INFINITY,
    ...options,
  })
  while (check.advance());
  return check.report
}

function flipped(bytes: Uint8Array, bit: number): Uint8Array {
  const copy = Uint8Array.from(bytes)
  copy[bit >> 3] = (copy[bit >> 3] as number) ^ (1 << (bit & 7))
  return copy
}

describe.skipIf(realHeaders === undefined)(`real headers ${ifPresent}`, () => {
  const headers = realHeaders ?? none
  const from = 822_528

  test('are valid from any starting height', () => {
    expect(verify(headers, { from })).toMatchObject({
      total: 4_033,
      verified: 4_033,
      broken: undefined,
      tip: '00000000000000000001e1885d28fef43a752607ec23602f04aa55002a693cd1',
    })
    const later = verify(headers.subarray(1_000 * headerBytes), { from: from + 1_000 })
    expect(later).toMatchObject({ verified: 3_033, broken: undefined })
  })

  test.for([0, 1, 4])('fail at the right height if any bit of header %i is flipped', (index) => {
    const few = headers.subarray(0, 5 * headerBytes)
    for (let bit = 0; bit < 8 * headerBytes; bit += 1) {
      const { broken } = verify(flipped(few, 8 * headerBytes * index + bit), { from })
      expect(broken?.height).toBe(from + index)
      expect(['previous-block', 'proof-of-work', 'target-range']).toContain(broken?.rule)
    }
  })

  test('give the same result as text, on one line or many', () => {
    const few = headers.subarray(0, 20 * headerBytes)
    const digits = toHex(few)
    const lines = digits.match(/.{160}/g)?.join('\r\n') as string
    for (const text of [digits, `${lines}\n`]) {
      expect(verify(Buffer.from(text), { from })).toEqual(verify(few, { from }))
    }
  })

  test('do not state their height, so the caller must', () => {
    expect(() => verify(headers)).toThrow(
      'the starting height is unknown: give it with --from HEIGHT',
    )
    expect(verify(headers, { from: from - 1 }).broken).toMatchObject({ rule: 'difficulty' })
  })
})

describe.skipIf(realBlock === undefined)(`a real block ${ifPresent}`, () => {
  const bytes = realBlock ?? none
  const options = { from: 830_000 }

  test('is valid, and states its height', () => {
    expect(verify(bytes)).toMatchObject({ from: 830_000, verified: 1, broken: undefined })
  })

  test('has valid signatures in the payments that spend its own outputs', () => {
    const report = verify(bytes, { verifyScripts })
    expect(report).toMatchObject({ payments: 1850, scriptsChecked: 186, broken: undefined })
  })

  test('fails the expected rule if any bit is flipped', () => {
    const inHeader = ['proof-of-work', 'target-range']
    const inBody = [
      'merkle-root',
      'witness-commitment',
      'witness-reserved-value',
      'unexpected-witness',
      'encoding',
    ]
    fc.assert(
      fc.property(fc.boolean(), fc.nat(), (isHeader, random) => {
        const bit = isHeader
          ? random % (8 * headerBytes)
          : 8 * headerBytes + (random % (8 * (bytes.length - headerBytes)))
        const { broken } = verify(flipped(bytes, bit), options)
        expect(broken?.height).toBe(830_000)
        expect(isHeader ? inHeader : inBody).toContain(broken?.rule)
      }),
      { numRuns: 8 },
    )
  })
})

describe.skipIf(firstBlocks === undefined)(`the first blocks ${ifUnpacked}`, () => {
  const bytes = firstBlocks ?? none
  /** The offset of each block, after its magic and its size. */
  const offsets: number[] = []
  for (let at = 0; at < bytes.length; at += 8 + Buffer.from(bytes).readUInt32LE(at + 4)) {
    offsets.push(at + 8)
  }
  const blockAt = (height: number) =>
    bytes.subarray((offsets[height - 1] as number) - 8, (offsets[height] ?? bytes.length + 8) - 8)

  test('obey every rule, including the UTXO rules and scripts', () => {
    const report = verify(bytes, { verifyScripts })
    expect(report).toMatchObject({
      from: 1,
      verified: offsets.length,
      payments: 7,
      scriptsChecked: 7,
      broken: undefined,
    })
    expect(report.money?.satoshis).toBe(50e8 * offsets.length)
  })

  test('fail the expected rule if any bit is flipped', () => {
    fc.assert(
      fc.property(fc.integer({ min: 32, max: 8 * bytes.length - 1 }), (bit) => {
        const block = offsets.findLastIndex((at) => at - 8 <= bit >> 3)
        const offset = (bit >> 3) - (offsets[block] as number)
        const { broken } = verify(flipped(bytes, bit))
        const rules =
          offset < 0
            ? ['encoding']
            : offset < headerBytes
              ? ['proof-of-work', 'target-range']
              : ['merkle-root', 'encoding']
        expect(rules).toContain(broken?.rule)
        expect(Math.abs((broken?.height as number) - block - 1)).toBeLessThanOrEqual(
          offset < 0 ? 1 : 0,
        )
      }),
      { numRuns: 60 },
    )
  })

  test('may come in any order, mixed with other blocks', () => {
    const [first, second, third, other] = [1, 2, 3, 200].map(blockAt) as [
      Uint8Array,
      Uint8Array,
      Uint8Array,
      Uint8Array,
    ]
    const report = verify(Buffer.concat([third, first, other, second, new Uint8Array(1_000)]))
    expect(report).toMatchObject({ from: 1, total: 3, verified: 3, others: 1, broken: undefined })
    const damaged = flipped(other, 8 * 50)
    expect(verify(Buffer.concat([first, second, damaged])).broken).toMatchObject({
      rule: 'proof-of-work',
      height: 3,
    })
  })

  test("are read through Bitcoin Core's XOR obfuscation", () => {
    const key = Uint8Array.of(1, 2, 3, 4, 5, 6, 7, 255)
    expect(withoutMask(withoutMask(bytes, key), key)).toEqual(bytes)
    expect(withoutMask(bytes, new Uint8Array(8))).toBe(bytes)
  })

  test('must match the given network and starting height', () => {
    expect(() => verify(bytes, { chain: testnet3 })).toThrow('it belongs to mainnet, not testnet3')
    expect(() => verify(bytes, { from: 2 })).toThrow('it begins with block 1 of mainnet, not with')
  })
})

test.each(chains.map((chain) => [chain.name, chain] as const))(
  '%s is detected from its first block',
  (_, chain) => {
    const { genesis } = chain
    const report = verify(Buffer.from(toHex(encodeBlock(genesis))))
    expect(report).toMatchObject({ chain, from: 0, kind: 'blocks', verified: 1, broken: undefined })
  },
)

test('input that is not a chain is rejected', () => {
  for (const text of ['', 'abc', 'abcd', 'x'.repeat(800), '00'.repeat(79)]) {
    expect(() => chainDataOf(Buffer.from(text)), text).toThrow(NoChainError)
  }
  fc.assert(
    fc.property(fc.uint8Array({ minLength: 1, maxLength: 500 }), (bytes) => {
      if (bytes.length === headerBytes || bytes.length === 2 * headerBytes) return
      expect(() => chainDataOf(bytes)).toThrow(NoChainError)
    }),
  )
})
