import type { Block } from '@quorate/bitcoin-rules/block'
import type { Identifier } from '@quorate/bitcoin-rules/identifier'
import type { Transaction } from '@quorate/bitcoin-rules/transaction'
import { transactionSize } from '@quorate/bitcoin-rules/transaction'
import type { NodeId } from '@quorate/protocol-api'
import { describe, expect, test } from 'vitest'
import { forgeBranch, forgePayment } from './testing/forged-blocks.ts'
import { ScriptedNetwork } from './testing/scripted-network.ts'

const subsidy = 5_000_000_000

/** Node 0 with its own coins, and a second node that receives only what a test sends. */
function fundedNetwork(parameters?: { readonly [name: string]: number }) {
  const network = new ScriptedNetwork({ nodes: 3, parameters: { miners: 1, ...parameters } })
  network.mineChain(0, 10)
  const node = network.node(0)
  const coinbaseOf = (height: number) => ({
    id: network.block(node.activeChain[height] as Identifier).transactions[0]?.id as Identifier,
    index: 0,
  })
  /** Spends the coin of a block, leaving a fee. */
  const pay = (height: number, fee = 1_000, to: NodeId = 1) =>
    forgePayment(network, 0, [coinbaseOf(height)], [{ to, value: subsidy - fee }])
  const follow = (parent: Transaction, owner: NodeId, fee = 1_000) => {
    const value = (parent.outputs[0]?.value as number) - fee
    return forgePayment(network, owner, [{ id: parent.id, index: 0 }], [{ to: owner, value }])
  }
  const give = (...blocks: readonly Block[]) => {
    const headers = blocks.map(({ header }) => header)
    network.hand({ from: 1, to: 0, message: { kind: 'headers', headers } })
    for (const block of blocks) {
      network.hand({ from: 1, to: 0, message: { kind: 'block', block, padding: 0 } })
    }
    network.deliverAll()
  }
  const pooled = () => [...node.pool.keys()].sort()
  const idsOf = (...transactions: Transaction[]) => transactions.map(({ id }) => id).sort()
  return { network, node, pay, follow, give, pooled, idsOf, coinbaseOf }
}

describe('admission', () => {
  test('accepts a payment that is valid in the next block, and its child', () => {
    const { node, pay, follow, pooled, idsOf } = fundedNetwork()
    const first = pay(1)
    const second = follow(first, 1)
    expect(node.acceptTransaction(first)).toBeUndefined()
    expect(node.acceptTransaction(second)).toBeUndefined()
    expect(pooled()).toEqual(idsOf(first, second))
    expect(node.poolBytes).toBe(transactionSize(first) + transactionSize(second))
  })

  test('rejects a second spend of a coin, whatever its fee', () => {
    const { node, pay, pooled, idsOf } = fundedNetwork()
    const first = pay(1, 1_000)
    node.acceptTransaction(first)
    expect(node.acceptTransaction(pay(1, 9_000_000))).toMatchObject({ rule: 'double-spend' })
    expect(pooled()).toEqual(idsOf(first))
  })

  test.for<[string, string, (made: ReturnType<typeof fundedNetwork>) => Transaction]>([
    ['a nonexistent coin', 'coin-exists', ({ pay, follow }) => follow(pay(1), 1)],
    ['an immature coinbase', 'coinbase-maturity', ({ pay }) => pay(8)],
    ['more than its inputs', 'value-conserved', ({ pay }) => pay(1, -1)],
    [
      "another's coin",
      'signature',
      ({ network, coinbaseOf }) => forgePayment(network, 1, [coinbaseOf(1)], [{ to: 1, value: 1 }]),
    ],
  ])('rejects a payment that spends %s', ([, rule, make]) => {
    const made = fundedNetwork()
    expect(made.node.acceptTransaction(make(made))).toMatchObject({ rule })
    expect(made.node.pool.size).toBe(0)
  })

  test('rejects a payment with too many ancestors', () => {
    const { node, pay, follow } = fundedNetwork()
    let last = pay(1)
    for (let i = 0; i < 25; i += 1) {
      expect(node.acceptTransaction(last)).toBeUndefined()
      last = follow(last, 1)
    }
    expect(node.acceptTransaction(last)).toMatchObject({ kind: 'policy' })
  })

  test('the size limit evicts the lowest fee rate, with its descendants', () => {
    const size = transactionSize(fundedNetwork().pay(1))
    const { node, pay, follow, pooled, idsOf } = fundedNetwork({ mempoolBytes: 3 * size })
    const [cheap, fair, dear] = [pay(1, 100), pay(2, 300), pay(3, 500)]
    const child = follow(cheap, 1, 200)
    for (const transaction of [cheap, child, fair]) node.acceptTransaction(transaction)
    expect(node.acceptTransaction(dear)).toBeUndefined()
    expect(pooled()).toEqual(idsOf(fair, dear))
    expect(node.acceptTransaction(pay(4, 50))).toBeUndefined()
    expect(node.acceptTransaction(pay(5, 40))).toMatchObject({ kind: 'policy' })
    expect(node.poolBytes).toBe(3 * size)
  })
})

describe('removal', () => {
  test('a block removes its transactions, their conflicts, and the descendants of those', () => {
    const { network, node, pay, follow, give, pooled, idsOf } = fundedNetwork()
    const [held, conflict, other] = [pay(1), pay(2, 2_000), pay(3)]
    const child = follow(conflict, 1)
    for (const transaction of [held, conflict, child, other]) node.acceptTransaction(transaction)
    give(...forgeBranch(network, node.tip, [{ transactions: [held, pay(2, 500)] }]))
    expect(pooled()).toEqual(idsOf(other))
    expect([...node.spenders.values()]).toEqual([other.id])
  })

  test('a child stays when its parent is in a block', () => {
    const { network, node, pay, follow, give, pooled, idsOf } = fundedNetwork()
    const parent = pay(1)
    const child = follow(parent, 1)
    node.acceptTransaction(parent)
    node.acceptTransaction(child)
    give(...forgeBranch(network, node.tip, [{ transactions: [parent] }]))
    expect(pooled()).toEqual(idsOf(child))
  })
})

describe('after a reorg', () => {
  test('the transactions of the stale branch return to the mempool', () => {
    const { network, node, pay, follow, give, pooled, idsOf } = fundedNetwork()
    const parent = pay(1)
    const child = follow(parent, 1)
    const grandchild = follow(child, 1)
    const before = node.tip
    give(...forgeBranch(network, before, [{ transactions: [parent] }]))
    give(...forgeBranch(network, node.tip, [{ transactions: [child] }]))
    node.acceptTransaction(grandchild)
    give(...forgeBranch(network, before, [{ salt: 1 }, { salt: 1 }, { salt: 1 }]))
    expect(node.tip.height).toBe(before.height + 3)
    expect(pooled()).toEqual(idsOf(parent, child, grandchild))
    network.now += 10_000_000
    network.mine(0)
    expect(
      network
        .block(node.tip.id)
        .transactions.slice(1)
        .map(({ id }) => id),
    ).toEqual([parent.id, child.id, grandchild.id])
  })

  test('transactions that are in the new branch, or conflict with it, do not return', () => {
    const { network, node, pay, follow, give, pooled } = fundedNetwork()
    const [both, left, right] = [pay(1), pay(2, 1_000), pay(2, 3_000)]
    const onLeft = follow(left, 1)
    const before = node.tip
    give(...forgeBranch(network, before, [{ transactions: [both, left] }]))
    node.acceptTransaction(onLeft)
    give(...forgeBranch(network, before, [{ salt: 1, transactions: [both, right] }, { salt: 1 }]))
    expect(pooled()).toEqual([])
  })

  test('spends of a stale coinbase, or of one that is immature again, are removed', () => {
    const { network, node, pay, give, pooled, follow } = fundedNetwork()
    const before = node.tip
    // Five blocks later, the first coinbase of the stale branch is mature.
    const lost = forgeBranch(
      network,
      before,
      Array.from({ length: 6 }, () => ({})),
    )
    give(...lost)
    const coinbase = lost[0]?.transactions[0] as Transaction
    const spender = forgePayment(
      network,
      0,
      [{ id: coinbase.id, index: 0 }],
      [{ to: 1, value: subsidy }],
    )
    expect(node.acceptTransaction(spender)).toBeUndefined()
    expect(node.acceptTransaction(follow(spender, 1))).toBeUndefined()
    const stays = pay(1)
    node.acceptTransaction(stays)
    network.ask(0, { kind: 'invalidate', block: lost[0]?.id as Identifier })
    expect(pooled()).toEqual([stays.id])
    // Height 10 again: the coinbase of block 7 was mature at height 16, and is not at 11.
    network.ask(0, { kind: 'reconsider', block: lost[0]?.id as Identifier })
    const young = pay(9)
    expect(node.acceptTransaction(young)).toBeUndefined()
    network.ask(0, { kind: 'invalidate', block: lost[0]?.id as Identifier })
    expect(pooled()).toEqual([stays.id])
  })
})
