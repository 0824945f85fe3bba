/** Which of several versions of a payment a node sends again after a reorg. */
import { decodeTransaction, type Transaction } from '@quorate/bitcoin-rules'
import { fromHex, Random } from '@quorate/protocol-api'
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
  const { id } = await payer.pay(someone, coin / 10)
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
    await alice.pay(payer.address, 45 * coin)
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

/** Mines another version of a payment, which no mempool takes. @returns its txid */
async function mineWithDust(payer: TestNode, id: string): Promise<string> {
  const { vin } = await payer.rpc<{ vin: object[] }>('getrawtransaction', id, true)
  const outputs = [{ [someone]: 49 }, { [payer.address]: '0.00000001' }]
  const draft = await payer.rpc('createrawtransaction', vin, outputs)
  const { hex } = await payer.rpc<Answer>('signrawtransactionwithwallet', draft)
  const version = decodeTransaction(fromHex(hex))
  mine(payer, [version])
  return version.id
}

test.for(['a fee bump', 'a version with dust'])(
  'abandoning %s also abandons the original',
  async (kind) => {
    const [alice, bob] = await startNetwork({ names: ['alice', 'bob'] })
    bob.setOnline(false)
    for (let i = 0; i < 25; i += 1) await bob.pay(someone, coin)
    mineBlocks(bob, 1)
    const { id } = await bob.pay(someone, 60 * coin)
    const txid =
      kind === 'a fee bump'
        ? (await bob.rpc<Answer>('bumpfee', id)).txid
        : await mineWithDust(bob, id)
    await loseTo(alice, bob)
    await eventually(() => bob.payment(id)?.state).toBe(
      kind === 'a fee bump' ? 'undone' : 'pending',
    )
    await bob.rpc('abandontransaction', txid)
    expect(await bob.rpc('gettransaction', id)).toMatchObject({ details: [{ abandoned: true }] })
  },
)

test('a version that only a block would take does not keep the original out of the mempool', async () => {
  const [alice, bob] = await startNetwork({ names: ['alice', 'bob'] })
  bob.setOnline(false)
  const { id } = await bob.pay(someone, coin)
  await mineWithDust(bob, id)
  expect(bob.payment(id)?.state).toBe('undone')
  await loseTo(alice, bob)
  await eventually(() => [...bob.node.machine.pool.keys()]).toEqual([id])
})
