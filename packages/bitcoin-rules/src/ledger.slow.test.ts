import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { type Block, decodeBlock } from './block.ts'
import { checkBlock, checkBlockInContext } from './block-rules.ts'
import { mainnet, regtest, withoutHashing } from './chain-parameters.ts'
import { type Coins, totalSupply } from './coins.ts'
import { type HeaderLink, LinkedHistory } from './header-history.ts'
import { checkHeaderInContext } from './header-rules.ts'
import { type BlockUndo, connectBlock, disconnectBlock, type LedgerContext } from './ledger.ts'
import { medianTimePast } from './median-time.ts'
import { subsidyAt } from './subsidy.ts'
import { maxSupplyAt } from './testing/max-supply.ts'
import { firstBlocks, ifUnpacked } from './testing/reference-data.ts'
import { blockOf, coinbaseAt, payment, payTo, verify } from './testing/sample-blocks.ts'
import type { Transaction } from './transaction.ts'
import { uint32At } from './wire-reader.ts'

const chain = { ...withoutHashing(regtest), coinbaseMaturity: 2 }
const contextAt = (height: number): LedgerContext => ({
  parameters: chain,
  height,
  medianTimeAt: () => 0,
  signatures: verify,
})

/** Lists all coins, in an order that does not depend on insertion order. */
const sorted = (coins: Coins) => [...coins].sort(([a], [b]) => (a < b ? -1 : 1))

/** The choices that make a fuzzed block. The numbers select among the available coins. */
interface BlockChoices {
  readonly payments: readonly {
    readonly pick: number
    readonly split: number
    readonly to: number
  }[]
  readonly claim: number
}
const anyBlock: fc.Arbitrary<BlockChoices> = fc.record({
  payments: fc.array(
    fc.record({ pick: fc.nat(), split: fc.integer({ min: 0, max: 100 }), to: fc.nat(5) }),
    { maxLength: 6 },
  ),
  claim: fc.integer({ min: 0, max: 100 }),
})

/** Builds a valid block at this height from the choices. Its payments spend older coins, or each other's outputs. */
function blockBy(choices: BlockChoices, coins: Coins, height: number): Block {
  const spendable = sorted(coins)
    .filter(([, coin]) => !coin.coinbase || height - coin.height >= chain.coinbaseMaturity)
    .map(([outpoint, { value, lockingScript }]) => ({
      outpoint,
      by: ownerIn(lockingScript),
      value,
    }))
  const payments: Transaction[] = []
  let fees = 0
  for (const { pick, split, to } of choices.payments) {
    const [coin] = spendable.splice(pick % Math.max(spendable.length, 1), 1)
    if (coin === undefined) break
    const first = Math.floor((coin.value * split) / 100)
    const second = Math.floor((coin.value - first) / 2)
    const burnt = Math.min(7, coin.value - first - second)
    const transaction = payment([coin], [payTo(to, first), payTo(to + 1, second), burn(burnt)])
    payments.push(transaction)
    fees += coin.value - first - second - burnt
    const [one, two] = transaction.creates as [string, string]
    spendable.push({ outpoint: one, by: to, value: first })
    spendable.push({ outpoint: two, by: to + 1, value: second })
  }
  const reward = Math.floor(((subsidyAt(height, chain) + fees) * choices.claim) / 100)
  return blockOf([coinbaseAt(height, [payTo(height % 7, reward)], height), ...payments])
}

const ownerIn = (scriptPubKey: Uint8Array): number => scriptPubKey[1] as number
const burn = (value: number) => ({ value, lockingScript: Uint8Array.of(0x6a) })

function connect(coins: Coins, block: Block, height: number): BlockUndo {
  const result = connectBlock(coins, block, contextAt(height))
  if (result.kind === 'violation') throw new Error(result.message)
  return result.undo
}

/** Returns the UTXO set after the blocks that these choices make. */
function ledgerBy(blockChoices: readonly BlockChoices[]): { coins: Coins; height: number } {
  const coins: Coins = new Map()
  blockChoices.forEach((choices, i) => {
    connect(coins, blockBy(choices, coins, i + 1), i + 1)
  })
  return { coins, height: blockChoices.length }
}

describe('connecting and disconnecting', () => {
  const anyBlocks = fc.array(anyBlock, { minLength: 1, maxLength: 12 })

  test('disconnecting restores the previous state exactly, block by block', () => {
    let spends = 0
    fc.assert(
      fc.property(anyBlocks, (blockChoices) => {
        const coins: Coins = new Map()
        const history = blockChoices.map((choices, i) => {
          const before = sorted(coins)
          const block = blockBy(choices, coins, i + 1)
          const undo = connect(coins, block, i + 1)
          spends += undo.spent.length
          return { before, block, undo }
        })
        for (const { before, block, undo } of history.toReversed()) {
          disconnectBlock(coins, block, undo)
          expect(sorted(coins)).toEqual(before)
        }
        expect(coins.size).toBe(0)
      }),
    )
    expect(spends).toBeGreaterThan(100)
  })

  test('money is conserved: the total is the amount created, less the amount burnt or unclaimed', () => {
    fc.assert(
      fc.property(anyBlocks, (blockChoices) => {
        const coins: Coins = new Map()
        let supply = 0
        blockChoices.forEach((choices, i) => {
          const block = blockBy(choices, coins, i + 1)
          const result = connectBlock(coins, block, contextAt(i + 1))
          if (result.kind === 'violation') throw new Error(result.message)
          supply += result.supplyChange
          expect(totalSupply(coins)).toBe(supply)
          expect(result.supplyChange).toBeLessThanOrEqual(subsidyAt(i + 1, chain))
          expect(result.fees).toBeGreaterThanOrEqual(0)
        })
        expect(supply).toBeLessThanOrEqual(maxSupplyAt(blockChoices.length, chain))
      }),
    )
  })

  test('an invalid block leaves the UTXO set unchanged, whatever preceded it', () => {
    const fault = fc.constantFrom('double-spend', 'coin-exists', 'coinbase-value', 'signature')
    let tried = 0
    fc.assert(
      fc.property(anyBlocks, anyBlock, fault, (blockChoices, choices, rule) => {
        const { coins, height } = ledgerBy(blockChoices)
        const before = sorted(coins)
        const good = blockBy(choices, coins, height + 1).transactions
        const [coinbase, ...payments] = good as [Transaction, ...Transaction[]]
        const last = payments.at(-1)
        const bad = {
          'double-spend': last && [...good, spendAgain(last)],
          'coin-exists': [
            ...good,
            payment([{ outpoint: `${'f'.repeat(64)}:0`, by: 1 }], [burn(0)]),
          ],
          'coinbase-value': [coinbaseAt(height + 1, [payTo(1, 1e15)]), ...payments],
          signature: last && [coinbase, ...payments.slice(0, -1), stolen(last)],
        }[rule]
        if (bad === undefined) return
        tried += 1
        const result = connectBlock(coins, blockOf(bad), contextAt(height + 1))
        expect(result).toMatchObject({ kind: 'violation', rule })
        expect(sorted(coins)).toEqual(before)
      }),
      { numRuns: 200 },
    )
    expect(tried).toBeGreaterThan(100)
  })

  test('disconnecting any block but the last is an error', () => {
    const coins: Coins = new Map()
    const block = blockBy({ payments: [], claim: 100 }, coins, 1)
    const undo = connect(coins, block, 1)
    disconnectBlock(coins, block, undo)
    expect(() => disconnectBlock(coins, block, undo)).toThrow(/^cannot undo: [0-9a-f]{64}:0 is not/)
    connect(coins, block, 1)
    const coin = { value: 1, lockingScript: new Uint8Array(0), height: 0, coinbase: false }
    const others = { ...undo, spent: [coin] }
    expect(() => disconnectBlock(coins, block, others)).toThrow('not the undo data of this block')
  })
})

/** Spends the same coin again, to burn it. */
const spendAgain = ({ spends }: Transaction): Transaction =>
  payment([{ outpoint: spends[0] as string, by: 0 }], [burn(0)])

/** The same payment, signed by a key that owns nothing. */
const stolen = ({ spends, outputs }: Transaction): Transaction =>
  payment([{ outpoint: spends[0] as string, by: 200 }], outputs)

describe('blocks that repeat a txid', () => {
  const coinbase = coinbaseAt(1, [payTo(1, 7), payTo(2, 5)])
  const first = blockOf([coinbase])
  const second = blockOf([coinbase], { nonce: 1 })

  test('are rejected while any output of the first transaction is unspent', () => {
    const coins: Coins = new Map()
    connect(coins, first, 1)
    const result = connectBlock(coins, second, contextAt(2))
    expect(result).toMatchObject({ kind: 'violation', rule: 'unspent-overwrite' })
    coins.clear()
    expect(connectBlock(coins, second, contextAt(2)).kind).toBe('connected')
  })

  test('were accepted twice in 2010: the older coins are overwritten, and restored on disconnection', () => {
    const coins: Coins = new Map()
    connect(coins, first, 1)
    const before = sorted(coins)
    const parameters = { ...chain, overwriteExceptions: [second.id] }
    const result = connectBlock(coins, second, { ...contextAt(2), parameters })
    if (result.kind === 'violation') throw new Error(result.message)
    expect(result.supplyChange).toBe(0)
    expect(totalSupply(coins)).toBe(12)
    expect([...coins.values()].map((coin) => coin.height)).toEqual([2, 2])
    disconnectBlock(coins, second, result.undo)
    expect(sorted(coins)).toEqual(before)
  })

  test('are allowed on mainnet only in the two known cases', () => {
    expect(mainnet.overwriteExceptions).toEqual([
      '00000000000a4d0a398161ffc163c503763b1f4360639393e0e4c8e300e0caec',
      '00000000000743f190a18c5577a3c2d2a1f610ae9601ac046a38084ccb7cd721',
    ])
  })
})

describe.skipIf(firstBlocks === undefined)(`the first blocks of mainnet ${ifUnpacked}`, () => {
  const blocks: Block[] = []
  for (let at = 0, bytes = firstBlocks ?? new Uint8Array(0); at < bytes.length; ) {
    expect(uint32At(bytes, at)).toBe(mainnet.magic)
    const length = uint32At(bytes, at + 4)
    blocks.push(decodeBlock(bytes.subarray(at + 8, at + 8 + length)))
    at += 8 + length
  }

  test('are valid from the genesis block on, and conserve money', () => {
    const coins: Coins = new Map()
    let tip: HeaderLink = { header: mainnet.genesis.header, height: 0, parent: undefined }
    const undos: BlockUndo[] = []
    let payments = 0
    for (const [i, block] of blocks.entries()) {
      const height = i + 1
      const history = new LinkedHistory(tip)
      const median = medianTimePast(history, height - 1)
      expect(block.header.previous).toBe(tip.header.id)
      expect(checkBlock(block, mainnet)).toBeUndefined()
      expect(
        checkHeaderInContext(block.header, history, height, mainnet, 1_300_000_000),
      ).toBeUndefined()
      expect(checkBlockInContext(block, height, median, mainnet)).toBeUndefined()
      const result = connectBlock(coins, block, {
        parameters: mainnet,
        height,
        medianTimeAt: (at) => medianTimePast(history, at),
        signatures: 'skip',
      })
      if (result.kind === 'violation') throw new Error(result.message)
      payments += block.transactions.length - 1
      undos.push(result.undo)
      tip = { header: block.header, height, parent: tip }
    }
    expect(blocks.length).toBeGreaterThanOrEqual(255)
    expect(payments).toBeGreaterThan(5)
    expect(totalSupply(coins)).toBe(50e8 * blocks.length)
    // The genesis block's coins were never spendable.
    expect(coins.has(`${mainnet.genesis.transactions[0]?.id}:0`)).toBe(false)

    for (const [i, block] of [...blocks.entries()].toReversed()) {
      disconnectBlock(coins, block, undos[i] as BlockUndo)
    }
    expect(coins.size).toBe(0)
  })

  test('cannot be connected if the coins that they spend are missing', () => {
    const block = blocks[169] as Block
    const result = connectBlock(new Map(), block, {
      parameters: mainnet,
      height: 170,
      medianTimeAt: () => 0,
      signatures: 'skip',
    })
    expect(result).toMatchObject({ kind: 'violation', rule: 'coin-exists' })
  })
})
