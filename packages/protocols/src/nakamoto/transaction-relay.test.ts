import type { Identifier } from '@quorate/bitcoin-rules/identifier'
import { encodeTransaction, type Transaction } from '@quorate/bitcoin-rules/transaction'
import { describe, expect, test } from 'vitest'
import { withWitness } from './checks/attacks/malleated-transactions.ts'
import { forgePayment } from './testing/forged-blocks.ts'
import { ScriptedNetwork } from './testing/scripted-network.ts'

describe('a payment with an added witness', () => {
  function started() {
    const network = new ScriptedNetwork({ nodes: 4, encoded: true })
    network.mineChain(0, 10)
    const first = network.block(network.node(0).activeChain[1] as Identifier).transactions[0]
    const coin = { id: first?.id as Identifier, index: 0 }
    const good = forgePayment(network, 0, [coin], [{ to: 1, value: 4_999_999_000 }])
    const bad = withWitness(good)
    expect(bad.id).toBe(good.id)
    return { network, good, bad }
  }

  test('is rejected when a client submits it, whether the original is pending or confirmed', () => {
    const { network, good, bad } = started()
    const submit = (transaction: Transaction) =>
      network.ask(2, { kind: 'submit', transaction: encodeTransaction(transaction) })
    const refused = { kind: 'refused', reason: expect.stringContaining('has a witness') }
    expect(submit(bad)).toMatchObject(refused)
    submit(good)
    network.deliverAll()
    expect(submit(bad)).toMatchObject({ kind: 'refused' })
    network.mineChain(0, 1)
    expect(submit(bad)).toMatchObject(refused)
    expect(network.node(2).payments.size).toBe(1)
  })

  test('gets its sender ignored, and does not block the original from another peer', () => {
    const { network, good, bad } = started()
    const victim = network.node(1)
    for (const from of [3, 0]) {
      const message = { kind: 'inventory', transactions: [good.id] } as const
      network.hand({ from, to: 1, message })
    }
    network.inFlight.length = 0
    network.node(0).acceptTransaction(good)
    network.hand({ from: 3, to: 1, message: { kind: 'transaction', transaction: bad } })
    expect(victim.misbehaving).toEqual([3])
    expect(victim.pool.size).toBe(0)
    network.advance(10_000_000)
    expect(victim.pool.get(good.id)?.transaction.witnessId).toBe(good.id)
    network.mineChain(1, 3)
    expect(network.node(2).tip.height).toBe(13)
  })
})
