import type { Block } from '@quorate/bitcoin-rules/block'
import {
  type ChainParameters,
  regtest,
  withoutHashing,
} from '@quorate/bitcoin-rules/chain-parameters'
import { decodeHeader, encodeHeader } from '@quorate/bitcoin-rules/header'
import type { VerifyScripts } from '@quorate/bitcoin-rules/script/verify-scripts'
import { finalSequence, Transaction } from '@quorate/bitcoin-rules/transaction'
import type { Outpoint, TransactionFields } from '@quorate/bitcoin-rules/transaction-fields'
import { equalBytes } from '@quorate/protocol-api'
import { describe, expect, test } from 'vitest'
import type { BlockOrder } from './mining.ts'
import { Nakamoto } from './nakamoto.ts'
import { ScriptedNetwork } from './testing/scripted-network.ts'

/** A small substitute for Script: a coin is spent by repeating its scriptPubKey. */
const verifyScripts: VerifyScripts = ({ inputs }, spentOutputs) => {
  const inputIndex = inputs.findIndex(({ unlockingScript, witness }, i) => {
    const key = witness[0] ?? unlockingScript
    return !equalBytes(key, spentOutputs[i]?.lockingScript ?? new Uint8Array(0))
  })
  return inputIndex < 0 ? undefined : { inputIndex, reason: 'EQUALVERIFY' }
}

const chain: ChainParameters = { ...withoutHashing(regtest), coinbaseMaturity: 1, verifyScripts }

class OnRealChain extends Nakamoto {
  override get chosenChain(): ChainParameters {
    return chain
  }
}

const lock = Uint8Array.of(0x51, 7)

/** Two nodes on a real chain, with some coins that are locked by `lock`. */
function realChain(blocks = 6) {
  const network = new ScriptedNetwork({ nodes: 2, classOf: () => OnRealChain })
  network.deliverAll()
  const node = network.node(0)
  const mine = (order: BlockOrder = {}): Block => {
    network.now += 600_000_000
    const header = network.work(decodeHeader(node.template({ payTo: lock, ...order })))
    node.mined(encodeHeader(header))
    network.sync(0)
    network.deliverAll()
    return network.block(header.id)
  }
  const coins: Outpoint[] = Array.from(
    { length: blocks },
    () => mine().transactions[0]?.creates[0] as Outpoint,
  )
  return { network, node, mine, coins }
}

/** Spends these coins, and leaves the fee. */
function spend(
  coins: readonly Outpoint[],
  fee: number,
  key = lock,
  fields: Partial<TransactionFields> = {},
): Transaction {
  return new Transaction({
    version: 2,
    inputs: coins.map((coin) => ({
      previousId: coin.split(':')[0] as string,
      previousIndex: Number(coin.split(':')[1]),
      unlockingScript: key,
      sequence: finalSequence,
      witness: [],
    })),
    outputs: [{ value: 5_000_000_000 - fee, lockingScript: lock }],
    lockTime: 0,
    ...fields,
  })
}

const withWitness = (transaction: Transaction, witness: Uint8Array): Transaction =>
  new Transaction({
    ...transaction,
    inputs: transaction.inputs.map((input) => ({ ...input, witness: [witness] })),
  })

describe('blocks', () => {
  test('pay to any script, and always have a witness commitment', () => {
    const { network, mine, coins } = realChain()
    const payTo = Uint8Array.of(0, 20, ...new Uint8Array(20))
    const plain = mine({ payTo })
    expect(plain.transactions[0]?.outputs[0]).toEqual({ value: 5e9, lockingScript: payTo })
    expect(plain.hasWitness).toBe(true)
    const witnessed = withWitness(spend([coins[0] as Outpoint], 10), lock)
    const block = mine({ transactions: [witnessed] })
    expect(block.transactions).toContain(witnessed)
    expect(network.tips()).toEqual([block.id])
  })

  test('contain the requested transactions in order, and leave their fees unclaimed', () => {
    const { node, mine, coins } = realChain()
    const [first, second, third] = coins as [Outpoint, Outpoint, Outpoint]
    const waiting = spend([third], 5_000)
    node.acceptTransaction(waiting)
    const asked = [spend([second], 1), spend([first], 9_000)]
    const block = mine({ transactions: asked })
    expect(block.transactions.slice(1)).toEqual(asked)
    expect(block.transactions[0]?.outputs[0]?.value).toBe(5e9)
    expect(mine().transactions.slice(1)).toEqual([waiting])
  })

  test('can be built on any other, so that a branch grows until it wins', () => {
    const { network, node, mine } = realChain()
    const { parent } = node.tip
    const before = node.tip.id
    const first = mine({ parent: parent as NonNullable<typeof parent> })
    expect(network.tips()).toEqual([before])
    const second = mine({ parent: node.entry(first.id) })
    expect(network.tips()).toEqual([second.id])
    expect(network.outputs.findLast(({ output }) => output.kind === 'mined')?.output).toMatchObject(
      {
        height: 7,
      },
    )
  })
})

describe('scripts decide who may spend', () => {
  test('in the mempool, with the reject reason of Bitcoin Core', () => {
    const { node, coins } = realChain()
    const [coin] = coins as [Outpoint]
    expect(node.acceptTransaction(spend([coin], 10, Uint8Array.of(1)))).toMatchObject({
      rule: 'script',
      core: 'block-script-verify-flag-failed (Script failed an OP_EQUALVERIFY operation)',
    })
    expect(node.acceptTransaction(spend([coin], 10))).toBeUndefined()
  })

  test('in a block', () => {
    const { network, node, mine, coins } = realChain()
    const before = node.tip.id
    const thief = spend([coins[0] as Outpoint], 10, Uint8Array.of(1))
    expect(() => mine({ transactions: [thief] })).not.toThrow()
    expect(network.tips()).toEqual([before])
    expect([...node.marks.values()]).toEqual(['invalid'])
  })

  test('a bad witness does not blacklist the txid: the next peer is asked', () => {
    const { network, node, coins } = realChain()
    const good = spend([coins[0] as Outpoint], 10)
    const bad = withWitness(good, Uint8Array.of(9))
    const give = (message: Parameters<Nakamoto['receive']>[1]) =>
      network.hand({ from: 1, to: 0, message })
    give({ kind: 'inventory', transactions: [good.id] })
    give({ kind: 'transaction', transaction: bad })
    expect(node.wanted.has(good.id)).toBe(true)
    expect(node.misbehaving).toEqual([])
    give({ kind: 'transaction', transaction: good })
    expect([...node.pool.keys()]).toEqual([good.id])
  })
})

describe('replacement by fee', () => {
  test('a higher fee replaces a conflict and its descendants', () => {
    const { node, coins } = realChain()
    const [coin] = coins as [Outpoint]
    const first = spend([coin], 1_000)
    const child = spend([`${first.id}:0`], 2_000)
    for (const one of [first, child]) expect(node.acceptTransaction(one)).toBeUndefined()
    const second = spend([coin], 3_100)
    expect(node.acceptTransaction(second)).toBeUndefined()
    expect([...node.pool.keys()]).toEqual([second.id])
    expect(node.spenders.size).toBe(1)
  })

  test.for<
    [string, (coins: readonly Outpoint[], first: Transaction, child: Transaction) => Transaction]
  >([
    ['insufficient fee', ([coin]) => spend([coin as Outpoint], 1_000, lock, { lockTime: 1 })],
    ['insufficient fee', ([coin]) => spend([coin as Outpoint], 2_005)],
    [
      'replacement-adds-unconfirmed',
      ([coin, , other]) =>
        spend([coin as Outpoint, `${spend([other as Outpoint], 500).id}:0`], 9_000),
    ],
    [
      'bad-txns-spends-conflicting-tx',
      ([coin], _, child) => spend([coin as Outpoint, `${child.id}:0`], 9_000),
    ],
    ['txn-same-nonwitness-data-in-mempool', (_, first) => withWitness(first, lock)],
  ])('%s', ([core, make]) => {
    const { node, coins } = realChain()
    const first = spend([coins[0] as Outpoint], 1_000)
    const child = spend([`${first.id}:0`], 2_000)
    const other = spend([coins[2] as Outpoint], 500)
    for (const one of [first, child, other]) expect(node.acceptTransaction(one)).toBeUndefined()
    expect(node.acceptTransaction(make(coins, first, child))).toMatchObject({
      kind: 'policy',
      core,
    })
    expect(node.pool.size).toBe(3)
  })
})

describe('peers that connect and disconnect', () => {
  test('the next peer in a slot is not ignored, and is sent the tip', () => {
    const { network, node, mine } = realChain()
    node.ignore(1)
    node.peerLeft(1)
    expect(node.misbehaving).toEqual([])
    node.peerJoined(1)
    network.deliverAll()
    const block = mine()
    expect(network.node(1).tip.id).toBe(block.id)
  })

  test('requests to a disconnected peer are sent to another', () => {
    const network = new ScriptedNetwork({
      nodes: 3,
      classOf: () => OnRealChain,
      parameters: { miners: 1 },
    })
    network.deliverAll()
    network.pass = ({ from, to, message }) => (to === 2 ? undefined : { from, to, message })
    network.mineChain(0, 3)
    const { header } = network.node(0).tip
    // Both peers announce the same block, and the first one that was asked for headers does not reply.
    network.pass = (envelope) => (envelope.to === 1 ? undefined : envelope)
    for (const from of [1, 0]) {
      network.hand({ from, to: 2, message: { kind: 'headers', headers: [header] } })
    }
    network.deliverAll()
    const node = network.node(2)
    expect(node.headersRequest?.peer).toBe(1)
    node.peerLeft(1)
    network.deliverAll()
    expect(node.tip.height).toBe(3)
  })
})
