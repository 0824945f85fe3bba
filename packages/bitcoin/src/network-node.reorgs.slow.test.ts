/** Random payments, fee bumps, reorgs and restarts, compared with a list of the payments that should count. */
import type { Transaction } from '@quorate/core/bitcoin-rules'
import { Random } from '@quorate/core/model'
import { expect, test } from 'vitest'
import {
  agreed,
  joinNetwork,
  loseTo,
  mineBlocks,
  startNetwork,
  startNode,
  type TestNode,
} from './testing/private-network.ts'
import { type Answer, coin, eventually, someone } from './testing/started.ts'

/** The block rewards a stranger, so that each payment spends the change of the one before. */
function mine({ node }: TestNode, transactions: readonly Transaction[]): void {
  node.submitBlock(node.makeBlock({ transactions }))
}

function mempoolOf({ node }: TestNode): Transaction[] {
  return Array.from(node.machine.pool.values(), ({ transaction }) => transaction)
}

/** Makes a payment, and perhaps bumps it. @returns the txid of the version that counts */
async function pay(payer: TestNode, random: Random): Promise<string> {
  if (mempoolOf(payer).length >= 20) mine(payer, mempoolOf(payer))
  const { id } = payer.pay(someone, coin / 10)
  if (random.next() < 0.4) return id
  const beforeBump = mempoolOf(payer)
  const { txid } = await payer.rpc<Answer>('bumpfee', id)
  if (random.next() < 0.5) return txid
  mine(payer, beforeBump)
  return id
}

test.for([1, 2, 3])(
  'what counted before a reorg is mined after it, unless it is abandoned (seed %i)',
  async (seed) => {
    const random = new Random(seed)
    const [alice] = await startNetwork({ names: ['alice', 'bob'] })
    let payer = await joinNetwork(alice)
    alice.pay(payer.address, 45 * coin)
    mineBlocks(alice, 1)
    await agreed(alice, payer)
    payer.setOnline(false)
    const expected: string[] = []
    while (expected.length < 40) expected.push(await pay(payer, random))
    await loseTo(alice, payer)
    const [abandoned] = expected.splice(34 + Math.floor(random.next() * 6))
    await payer.rpc('abandontransaction', abandoned)
    // The first restart reads the log as it was appended, and the second as it was rewritten.
    for (let restarts = 0; restarts < seed % 3; restarts += 1) {
      await payer.stop()
      payer = await startNode({ directory: payer.directory })
    }
    mine(payer, mempoolOf(payer))
    await eventually(() => mempoolOf(payer)).not.toEqual([])
    expect(mempoolOf(payer).map(({ id }) => id)).toEqual(expected.slice(25))
    mine(payer, mempoolOf(payer))
    expect(payer.balance(someone).confirmed).toBe((expected.length * coin) / 10)
    expect(await payer.rpc('getbalance')).toBeCloseTo(45 - expected.length / 10)
  },
)
