import type { Transaction } from '@quorate/bitcoin-rules'
import { expect, test } from 'vitest'
import { padding, spend, startSpendable } from '../testing/spendable-node.ts'
import type { ConnectedPeer, RegtestNode } from './regtest-node.ts'

function connectPeer(node: RegtestNode) {
  const requested: string[] = []
  const peer = node.join((message) => {
    if (message.kind === 'getTransactions') requested.push(...message.transactions)
  }) as ConnectedPeer
  const send = (transaction: Transaction) => peer.receive({ kind: 'transaction', transaction })
  return { ...peer, requested, send }
}

const orphansOf = ({ machine }: RegtestNode) =>
  machine.orphanage.orphans.map(({ transaction }) => transaction.id)

test.each([
  ['pays for itself', 1_000],
  ['needs its child', 0],
])('an orphan waits for the requested parent, which %s', (_, fee) => {
  const { node, coin } = startSpendable()
  const peer = connectPeer(node)
  const parent = spend([coin()], fee, { version: 3 })
  const child = spend([[parent, 0]], 1_000, { version: 3 })
  peer.send(child)
  expect(peer.requested).toEqual([parent.id])
  peer.send(parent)
  expect([...node.machine.pool.keys()]).toEqual([parent.id, child.id])
  expect(orphansOf(node)).toEqual([])
})

test("a peer's orphans push out only its own, and go when it leaves", () => {
  const { node, coin } = startSpendable()
  const [quiet, noisy] = [connectPeer(node), connectPeer(node)]
  const orphan = () => spend([[spend([coin()], 1_000), 0]], 9_000, { extra: [padding(60_000)] })
  const [kept, first, second] = [orphan(), orphan(), orphan()]
  quiet.send(kept)
  noisy.send(first)
  noisy.send(second)
  expect(orphansOf(node)).toEqual([kept.id, second.id])
  noisy.leave()
  expect(orphansOf(node)).toEqual([kept.id])
})

test('an invalid transaction does not cost its peer the connection', () => {
  const { node, coin } = startSpendable()
  const peer = connectPeer(node)
  const [twice, valid] = [coin(), spend([coin()], 1_000)]
  peer.send(spend([twice, twice], 1_000))
  peer.send(valid)
  expect([...node.machine.pool.keys()]).toEqual([valid.id])
})
