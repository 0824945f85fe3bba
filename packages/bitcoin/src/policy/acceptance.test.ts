import type { Transaction } from '@quorate/bitcoin-rules'
import { op } from '@quorate/bitcoin-rules/script'
import { describe, expect, test } from 'vitest'
import type { RegtestNode } from '../node/regtest-node.ts'
import { anyone, padding, spend, startSpendable } from '../testing/spendable-node.ts'
import { type MempoolPolicy, policyWith } from './mempool-policy.ts'
import { testPackage } from './package-acceptance.ts'
import { rejectDetailsOf } from './rejection.ts'
import { rollingMinFeeRate } from './size-limit.ts'

const version = 3
const anchor = { value: 0, lockingScript: anyone }

function submit(node: RegtestNode, transaction: Transaction): string {
  const refused = node.submit(transaction)
  return refused === undefined ? 'accepted' : rejectDetailsOf(refused)
}

function submitPackage({ host, machine }: RegtestNode, ...transactions: Transaction[]): string {
  const { failure } = host.step(() => machine.submitPackage(transactions, 0))
  return failure === undefined ? 'accepted' : rejectDetailsOf(failure)
}

const idsOf = (...transactions: Transaction[]) => new Set(transactions.map(({ id }) => id))
const pooled = (node: RegtestNode) => new Set(node.machine.pool.keys())
const mined = (node: RegtestNode) =>
  idsOf(...(node.machine.bodyOf(node.mine({}))?.transactions.slice(1) ?? []))

describe('a single transaction', () => {
  test('must pay the minimum relay fee to the satoshi', () => {
    const { node, coin } = startSpendable()
    expect(submit(node, spend([coin()], 9))).toBe('min relay fee not met, 9 < 10')
    expect(submit(node, spend([coin()], 10))).toBe('accepted')
  })

  test('may be non-standard if the policy says so', () => {
    const extra = [{ value: 1, lockingScript: Uint8Array.of(op[1]) }]
    const { node, coin } = startSpendable({ acceptNonstandard: true })
    expect(submit(node, spend([coin()], 1_000, { version: 9, extra }))).toBe('accepted')
  })

  test('counts with its ancestors against the size limit', () => {
    const { node, coin } = startSpendable()
    const extra = [padding(60_000)]
    const parent = spend([coin()], 10_000, { extra })
    expect(submit(node, parent)).toBe('accepted')
    expect(submit(node, spend([[parent, 0]], 10_000, { extra }))).toBe(
      `too-long-mempool-chain, exceeds descendant size limit for tx ${parent.id} [limit: 101000]`,
    )
  })

  test('may be one small child past the descendant limit', () => {
    const { node, coin } = startSpendable({ maxDescendants: 2 })
    const parent = spend([coin()], 1_000, { count: 4 })
    const child = spend([[parent, 0]], 1_000)
    for (const one of [parent, child]) node.submit(one)
    expect(submit(node, spend([[child, 0]], 1_000))).toMatch('too many descendants')
    expect(submit(node, spend([[parent, 1]], 1_000))).toBe('accepted')
    expect(submit(node, spend([[parent, 2]], 1_000))).toMatch('too many descendants')
  })

  test('replaces a conflict and its child by paying for both, and for itself', () => {
    const { node, coin } = startSpendable()
    const spent = coin()
    const parent = spend([spent], 1_000)
    for (const one of [parent, spend([[parent, 0]], 1_000)]) node.submit(one)
    expect(submit(node, spend([spent], 999))).toMatch('<= old feerate 0.00010416 BTC/kvB')
    expect(submit(node, spend([spent], 1_999))).toMatch('conflicting txs; 0.00001999 < 0.00002')
    expect(submit(node, spend([spent], 2_009))).toMatch('to relay; 0.00000009 < 0.0000001')
    node.submit(spend([spent], 2_010))
    expect(pooled(node)).toEqual(idsOf(spend([spent], 2_010)))
  })
})

test('a version 3 parent has one small version 3 child, which a sibling can evict', () => {
  const { node, coin } = startSpendable()
  const parent = spend([coin()], 1_000, { version, count: 2 })
  const child = spend([[parent, 0]], 1_000, { version })
  node.submit(parent)
  expect(submit(node, spend([[parent, 0]], 1_000))).toMatch('TRUC-violation, non-version=3 tx')
  const large = spend([[parent, 0]], 1_000, { version, extra: [padding(1_000)] })
  expect(submit(node, large)).toMatch('> 1000 virtual bytes')
  node.submit(child)
  expect(submit(node, spend([[child, 0]], 1_000, { version }))).toMatch('too many ancestors')
  expect(submit(node, spend([[parent, 1]], 1_000, { version }))).toMatch(
    'insufficient fee (including sibling eviction)',
  )
  const sibling = spend([[parent, 1]], 2_000, { version })
  node.submit(sibling)
  expect(pooled(node)).toEqual(idsOf(parent, sibling))
})

describe('a package', () => {
  test('brings a parent without fee, if the child spends its anchor', () => {
    const { node, coin } = startSpendable()
    const parent = spend([coin()], 0, { version, extra: [anchor] })
    expect(submit(node, parent)).toMatch('min relay fee not met')
    expect(submitPackage(node, parent, spend([[parent, 0]], 1_000, { version }))).toBe(
      'unspent-dust',
    )
    const child = spend([[parent, 1], coin()], 1_000, { version })
    expect(submitPackage(node, parent, child)).toBe('accepted')
    expect(mined(node)).toEqual(idsOf(parent, child))
  })

  test('does not help a version 2 parent, and a parent does not pay for its child', () => {
    const { node, coin } = startSpendable()
    const [free, paying] = [spend([coin()], 0), spend([coin()], 5_000)]
    expect(submitPackage(node, free, spend([[free, 0]], 5_000))).toBe('transaction failed')
    expect(submitPackage(node, paying, spend([[paying, 0]], 0))).toBe('transaction failed')
    expect(pooled(node)).toEqual(idsOf(paying))
  })

  test('replaces another package only if that improves the fee rate diagram', () => {
    const { node, coin } = startSpendable()
    const spent = coin()
    const pair = (count: number, fee: number, bytes: number) => {
      const parent = spend([spent], 0, { version, count })
      return [parent, spend([[parent, 0]], fee, { version, extra: [padding(bytes)] })]
    }
    expect(submitPackage(node, ...pair(1, 1_000, 1))).toBe('accepted')
    expect(submitPackage(node, ...pair(2, 1_000, 1))).toMatch('insufficient anti-DoS fees')
    expect(submitPackage(node, ...pair(2, 2_000, 800))).toMatch('does not improve feerate diagram')
    expect(submitPackage(node, ...pair(2, 2_000, 1))).toBe('accepted')
    expect(pooled(node)).toEqual(idsOf(...pair(2, 2_000, 1)))
  })

  test('must be sorted and free of conflicts', () => {
    const { node, coin } = startSpendable()
    const spent = coin()
    const parent = spend([spent], 1_000)
    const child = spend([[parent, 0]], 1_000)
    const failure = (...some: Transaction[]) =>
      testPackage(node.machine.mempool, some).failure?.core
    expect(failure(parent, child)).toBeUndefined()
    expect(failure(child, parent)).toBe('package-not-sorted')
    expect(failure(parent, parent)).toBe('package-contains-duplicates')
    expect(failure(parent, spend([spent], 2_000))).toBe('conflict-in-package')
    expect(pooled(node).size).toBe(0)
  })
})

test('a fee delta counts for acceptance and mining, and ends with the block', () => {
  const { node, coin } = startSpendable()
  const { mempool } = node.machine
  const [free, paying] = [spend([coin()], 0), spend([coin()], 1_000)]
  mempool.prioritise(free.id, 1_000)
  for (const one of [free, paying]) expect(submit(node, one)).toBe('accepted')
  mempool.prioritise(paying.id, -1_000)
  expect(mined(node)).toEqual(idsOf(free))
  expect([...mempool.feeDeltas]).toEqual([[paying.id, -1_000]])
})

test('a reorg returns a parent without fee, and its child', () => {
  const { node, coin } = startSpendable()
  const parent = spend([coin()], 0)
  const child = spend([[parent, 0]], 1_000)
  node.judge('invalidate', node.mine({ transactions: [parent, child] }).id)
  expect(pooled(node)).toEqual(idsOf(parent, child))
})

test('a full mempool evicts the lowest fee rate, and its minimum decays after a block', () => {
  const { node, coin } = startSpendable({ maxMempoolBytes: 250 })
  const [low, middle, high] = [960, 2_000, 3_000].map((fee) => spend([coin()], fee)) as [
    Transaction,
    Transaction,
    Transaction,
  ]
  for (const one of [middle, low, high]) node.submit(one)
  expect(pooled(node)).toEqual(idsOf(middle, high))
  expect(submit(node, low)).toBe('mempool min fee not met, 960 < 970')
  expect(submit(node, spend([coin()], 1_910))).toBe('mempool full')
  node.mine({})
  node.clock.set(node.clock.seconds + 3 * 3_600)
  expect(rollingMinFeeRate(node.machine.mempool)).toBe(9_998)
})

test('transactions expire after two weeks', () => {
  const { node, coin } = startSpendable()
  const [old, recent, last] = [coin(), coin(), coin()].map((one) => spend([one], 1_000)) as [
    Transaction,
    Transaction,
    Transaction,
  ]
  node.submit(old)
  node.clock.set(node.clock.seconds + 14 * 86_400)
  node.submit(recent)
  expect(pooled(node)).toEqual(idsOf(old, recent))
  node.clock.set(node.clock.seconds + 1)
  node.submit(last)
  expect(pooled(node)).toEqual(idsOf(recent, last))
})

test('changes are numbered through replacements, blocks and reverts', () => {
  const { node, coin } = startSpendable()
  const changes: unknown[] = []
  node.machine.mempool.watch(({ sequence, kind, transaction }) =>
    changes.push([sequence, kind, transaction]),
  )
  const spent = coin()
  const [first, second, third] = [
    spend([spent], 1_000),
    spend([spent], 2_000),
    spend([coin()], 1_000),
  ]
  node.submit(first)
  const snapshot = node.snapshot()
  node.submit(second)
  node.mine({})
  node.submit(third)
  node.revert(snapshot)
  expect(changes).toEqual([
    [1, 'added', first],
    [2, 'removed', first],
    [3, 'added', second],
    [5, 'added', third],
    [6, 'removed', third],
    [7, 'added', first],
  ])
  expect(mined(node)).toEqual(idsOf(first))
})

test('a policy refuses unknown settings and invalid values', () => {
  expect(() => policyWith({ maxAncestor: 1 } as Partial<MempoolPolicy>)).toThrow(
    'no setting maxAncestor',
  )
  expect(() => policyWith({ minRelayFeeRate: 0.1 })).toThrow('must be a whole number')
  expect(policyWith({ incrementalRelayFeeRate: 500 }).minRelayFeeRate).toBe(500)
})
