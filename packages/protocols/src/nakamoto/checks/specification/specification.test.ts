import { Block, decodeBlock } from '@quorate/bitcoin-rules/block'
import { fast, mainnet, regtest } from '@quorate/bitcoin-rules/chain-parameters'
import type { Coins } from '@quorate/bitcoin-rules/coins'
import * as rules from '@quorate/bitcoin-rules/difficulty'
import { BlockHeader, decodeHeader, headerBytes } from '@quorate/bitcoin-rules/header'
import { LinkedHistory } from '@quorate/bitcoin-rules/header-history'
import { checkHeaderInContext } from '@quorate/bitcoin-rules/header-rules'
import { connectBlock } from '@quorate/bitcoin-rules/ledger'
import { merkleRoot } from '@quorate/bitcoin-rules/merkle'
import { subsidyAt } from '@quorate/bitcoin-rules/subsidy'
import {
  realBlock,
  realHeaders,
  realHeadersStart,
} from '@quorate/bitcoin-rules/testing/reference-data'
import {
  blockOf,
  coinbaseAt,
  input,
  payment,
  payTo,
} from '@quorate/bitcoin-rules/testing/sample-blocks'
import { ifPresent } from '@quorate/primitives/testing/outside-data'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { faultOfBody, merkleRootOf } from './bodies.ts'
import {
  bitsAfter,
  bitsOf,
  faultOfHeader,
  type LinkedHeader,
  medianTimeOf,
  targetOf,
  workOf,
} from './headers.ts'
import { moneyAfter, subsidyOf, sumOf } from './money.ts'

const headerAt = (time: number, bits: number, version = 4): BlockHeader =>
  new BlockHeader({ version, previous: '', merkleRoot: '', time, bits, nonce: 0 })

interface Placed {
  readonly header: BlockHeader
  readonly height: number
  readonly parent: Placed | undefined
}

function placed(time: number, bits: number, parent: Placed | undefined): Placed {
  return {
    header: headerAt(time, bits),
    height: parent === undefined ? 0 : parent.height + 1,
    parent,
  }
}

describe('headers', () => {
  /** Returns the last header of a period in which only the first and the last header exist. */
  function lastOfPeriod(firstTime: number, time: number, bits: number): LinkedHeader {
    const { header } = mainnet.genesis
    const fields = { ...header, version: 1, previous: '', merkleRoot: '', nonce: 0, bits }
    const first = { header: { ...fields, time: firstTime }, height: 0, parent: undefined }
    return { header: { ...fields, time }, height: 2_015, parent: first }
  }

  test.each([
    [1_261_130_161, 1_262_152_739, 0x1d00ffff, 0x1d00d86a],
    [1_231_006_505, 1_233_061_996, 0x1d00ffff, 0x1d00ffff],
    [1_279_008_237, 1_279_297_671, 0x1c05a3f4, 0x1c0168fd],
    [1_263_163_443, 1_269_211_443, 0x1c387f6f, 0x1d00e1fd],
  ])(
    'a period from %i to %i at %i gives the same difficulty as in Bitcoin',
    (first, last, bits, next) => {
      expect(bitsAfter(lastOfPeriod(first, last, bits), mainnet)).toBe(next)
    },
  )

  test('targets and work match the consensus rules', () => {
    fc.assert(
      fc.property(fc.bigInt({ min: 1n, max: 2n ** 255n - 1n }), (target) => {
        const bits = bitsOf(target)
        expect(bits).toBe(rules.encodeCompact(target))
        expect(targetOf(bits)).toBe(rules.decodeCompact(bits).value)
        expect(workOf(bits)).toBe(rules.workOf(bits))
      }),
    )
  })

  test('the rules and the specification agree on headers, at the boundary of every rule', () => {
    const chain = { ...fast, retargetInterval: 12, timewarpGraceSeconds: 5 }
    const edge = fc.constantFrom(-1, 0, 1)
    const steps = fc.array(fc.integer({ min: -15, max: 60 }), { minLength: 1, maxLength: 40 })
    const version = fc.constantFrom(3, 4)
    const isPastMedian = fc.boolean()
    let good = 0
    const agree = (
      times: readonly number[],
      nearMedian: boolean,
      off: number,
      bitsOff: number,
      v: number,
    ) => {
      let parent = placed(1_000, chain.genesis.header.bits, undefined)
      for (const step of times) {
        const time = Math.max(parent.header.time + step, medianTimeOf(parent) + 1)
        parent = placed(time, bitsAfter(parent, chain), parent)
      }
      const time = (nearMedian ? medianTimeOf(parent) : parent.header.time - 5) + off
      const header = headerAt(time, bitsAfter(parent, chain) + bitsOff, v)
      const height = parent.height + 1
      const history = new LinkedHistory(parent)
      const broken = checkHeaderInContext(header, history, height, chain, Number.POSITIVE_INFINITY)
      expect(faultOfHeader(header, parent, chain) === undefined).toBe(broken === undefined)
      if (broken === undefined) good += 1
    }
    const mostlyRight = fc.constantFrom(0, 0, 0, 0, 1, -1)
    fc.assert(fc.property(steps, isPastMedian, edge, mostlyRight, version, agree), {
      numRuns: 1_000,
    })
    expect(good).toBeGreaterThan(50)
  })

  test.runIf(realHeaders)(`two mainnet periods satisfy the specification ${ifPresent}`, () => {
    const bytes = realHeaders as Uint8Array
    let parent: LinkedHeader | undefined
    let checked = 0
    for (let at = 0; at < bytes.length; at += headerBytes) {
      const header = decodeHeader(bytes.subarray(at, at + headerBytes))
      const height = realHeadersStart.height + at / headerBytes
      if (parent !== undefined) {
        expect(faultOfHeader(header, parent, mainnet)).toBeUndefined()
        expect(faultOfHeader({ ...header, bits: header.bits - 1 }, parent, mainnet)).toMatch(
          /nBits/,
        )
        checked += 1
      }
      parent = { header, height, parent }
    }
    expect(checked).toBe(4_032)
  })
})

describe('bodies', () => {
  test('the merkle root matches the consensus rules, for any number of transactions', () => {
    const ids = Array.from({ length: 20 }, (_, i) => coinbaseAt(i, []).id)
    for (let count = 0; count <= ids.length; count += 1) {
      expect(merkleRootOf(ids.slice(0, count))).toBe(merkleRoot(ids.slice(0, count)).root)
    }
  })

  test.runIf(realBlock)(`a mainnet block matches only its own merkle root ${ifPresent}`, () => {
    const { header, transactions } = decodeBlock(realBlock as Uint8Array)
    expect(merkleRootOf(transactions.map(({ id }) => id))).toBe(header.merkleRoot)
    const fewer = new Block(header, transactions.slice(1))
    expect(faultOfBody(fewer, 830_000, header.time, mainnet)).toMatch(/merkle root/)
  })

  test('pushed heights are read back correctly', () => {
    for (const height of [1, 16, 17, 127, 128, 255, 256, 32_768, 830_000]) {
      const right = blockOf([coinbaseAt(height, [payTo(1, 1)])])
      expect(faultOfBody(right, height, 0, fast)).toBeUndefined()
      expect(faultOfBody(right, height + 1, 0, fast)).toMatch(/begin with the height/)
    }
  })
})

describe('money', () => {
  test.each([fast, regtest, mainnet])(
    'the subsidy of $name matches the consensus rules',
    (chain) => {
      for (let halvings = 0; halvings < 70; halvings += 1) {
        for (const offset of [-1, 0, 1]) {
          const height = Math.max(0, halvings * chain.halvingInterval + offset)
          expect(subsidyOf(height, chain)).toBe(subsidyAt(height, chain))
        }
      }
    },
  )

  test('the rules and the specification agree on money, at the boundary of every rule', () => {
    const height = 100
    const { lockingScript } = payTo(1, 0)
    const edge = fc.constantFrom(-1, 0, 0, 0, 1)
    const spend = fc.record({
      age: fc.constantFrom(1, 4, 5, 6),
      coinbase: fc.boolean(),
      excess: edge,
      sequence: fc.constantFrom(0xffffffff, 0, 5, 0x400001),
      twice: fc.constantFrom(false, false, false, true),
    })
    let good = 0
    const property = fc.property(fc.array(spend, { maxLength: 3 }), edge, (spends, excess) => {
      const coins: Coins = new Map()
      const payments = spends.flatMap(({ age, coinbase, excess: more, sequence, twice }, i) => {
        const outpoint = `${String(i).repeat(64)}:0`
        coins.set(outpoint, { value: 1_000, lockingScript, height: height - age, coinbase })
        const pay = (to: number) =>
          payment([{ outpoint, by: 1 }], [payTo(to, 1_000 + more)], {
            inputs: [input(outpoint, { sequence })],
          })
        return twice ? [pay(2), pay(3)] : [pay(2)]
      })
      let fees = 0
      for (const { outputs } of payments) fees += 1_000 - (outputs[0]?.value ?? 0)
      const block = blockOf([
        coinbaseAt(height, [payTo(9, fast.initialSubsidy + fees + excess)]),
        ...payments,
      ])
      const medianTimeAt = (at: number) => 100 * at
      const own = moneyAfter(new Map(coins), block, height, medianTimeAt, fast)
      const context = { parameters: fast, height, medianTimeAt, signatures: 'skip' } as const
      const connected = connectBlock(coins, block, context)
      expect(typeof own === 'string').toBe(connected.kind === 'violation')
      if (connected.kind === 'violation') return
      good += 1
      expect(sumOf(coins)).toBe(1_000 * spends.length + connected.supplyChange)
    })
    fc.assert(property, { numRuns: 1_000 })
    expect(good).toBeGreaterThan(50)
  })

  test('coins that are created and spent in one block affect only the fee', () => {
    const first = coinbaseAt(10, [payTo(1, fast.initialSubsidy + 300)])
    const old = `${'a'.repeat(64)}:0`
    const coins = new Map([[old, { value: 1_000, height: 1, coinbase: true }]])
    const parent = payment([{ outpoint: old, by: 1 }], [payTo(2, 900)])
    const child = payment([{ outpoint: `${parent.id}:0`, by: 2 }], [payTo(3, 700)])
    const change = moneyAfter(coins, blockOf([first, parent, child]), 10, () => 0, fast)
    if (typeof change === 'string') throw new Error(change)
    expect([...change.spent.keys()]).toEqual([old])
    expect([...change.created.keys()]).toEqual([`${first.id}:0`, `${child.id}:0`])
    expect(moneyAfter(coins, blockOf([first, parent]), 10, () => 0, fast)).toMatch(
      /200 satoshis more/,
    )
    expect(moneyAfter(coins, blockOf([first, child, parent]), 10, () => 0, fast)).toMatch(/no coin/)
    expect(moneyAfter(coins, blockOf([first, parent, child]), 5, () => 0, fast)).toMatch(
      /immature coinbase/,
    )
  })
})
