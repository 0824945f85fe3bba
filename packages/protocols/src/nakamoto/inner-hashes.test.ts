import { Block } from '@quorate/bitcoin-rules/block'
import { hashOf, type Identifier } from '@quorate/bitcoin-rules/identifier'
import { decodeTransaction } from '@quorate/bitcoin-rules/transaction'
import { expect, test } from 'vitest'
import { forgeBranch, forgePayment } from './testing/forged-blocks.ts'
import { ScriptedNetwork } from './testing/scripted-network.ts'

/**
 * Two concatenated hashes parse as a transaction if the first encodes one input, and the second encodes a
 * 13-byte script and no outputs.
 */
const suitsFirst = (id: Identifier) => hashOf(id)[4] === 1
const suitsSecond = (id: Identifier) => hashOf(id)[9] === 13 && hashOf(id)[27] === 0

/** Builds a valid block of two transactions whose concatenated txids parse as a transaction. */
function ambiguousBlock(network: ScriptedNetwork): Block {
  const { tip, activeChain } = network.node(0)
  const coinbase = network.block(activeChain[1] as Identifier).transactions[0]
  const coin = { id: coinbase?.id as Identifier, index: 0 }
  // A suitable value is close to this start. From any other start, the search takes about 60,000 steps.
  for (let value = 4_999_918_700; ; value -= 1) {
    const payment = forgePayment(network, 0, [coin], [{ to: 3, value }])
    if (!suitsSecond(payment.id)) continue
    for (let salt = 0; ; salt += 1) {
      const [block] = forgeBranch(network, tip, [{ transactions: [payment], miner: salt }])
      if (suitsFirst(block?.transactions[0]?.id as Identifier)) return block as Block
    }
  }
}

test('a body made of inner merkle hashes harms only its sender', () => {
  const network = new ScriptedNetwork({ nodes: 4, encoded: true })
  network.mineChain(0, 10)
  const good = ambiguousBlock(network)
  const pair = good.transactions.flatMap(({ id }) => [...hashOf(id)])
  const bad = new Block(good.header, [decodeTransaction(Uint8Array.from(pair))])
  expect(bad.merkle).toEqual(good.merkle)

  const victim = network.node(1)
  network.hand({ from: 3, to: 1, message: { kind: 'block', block: bad, padding: 0 } })
  expect(victim.marks.size).toBe(0)
  expect(victim.misbehaving).toEqual([3])
  network.hand({ from: 2, to: 1, message: { kind: 'block', block: good, padding: 0 } })
  expect(victim.tip.id).toBe(good.id)
})
