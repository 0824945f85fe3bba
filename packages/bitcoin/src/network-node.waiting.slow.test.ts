/** Payments that a reorg has removed from the chain, and that exceed the mempool's limit of 25 ancestors. */
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { expect, test } from 'vitest'
import {
  agreed,
  joinNetwork,
  loseTo,
  mineBlocks,
  startNetwork,
  startNode,
} from './testing/private-network.ts'
import { coin, eventually, newWallet, someone } from './testing/started.ts'

/** Bob's wallet `shop` has one coin of 45, and makes a chain of payments to bob on a branch that loses. */
async function afterReorg(count: number) {
  const [alice, bob] = await startNetwork({ names: ['alice', 'bob'] })
  const { username: user, password } = new URL(bob.rpcUrl)
  const shop = await newWallet({ rpc: bob.rpc.bind(bob), url: bob.url, user, password }, 'shop')
  await alice.pay(await shop('getnewaddress'), 45 * coin)
  mineBlocks(alice, 1)
  await agreed(alice, bob)
  bob.setOnline(false)
  const ids: string[] = []
  while (ids.length < count) {
    ids.push(await shop('sendtoaddress', bob.address, 1))
    if (ids.length % 25 === 0) mineBlocks(bob, 1)
  }
  await loseTo(alice, bob)
  return { bob, shop, ids }
}

test('neither bumpfee nor sendall takes the coins of a waiting payment', async () => {
  const { bob, shop, ids } = await afterReorg(27)
  for (const method of ['bumpfee', 'psbtbumpfee']) {
    await expect(shop(method, ids[24])).rejects.toThrow('has descendants in the wallet')
    await expect(shop(method, ids[25])).rejects.toThrow('after the next block')
  }
  const [txid, vout] = bob.node.everSeen(ids[25]!)!.spends[0]!.split(':')
  const inputs = [{ txid, vout: Number(vout) }]
  await expect(shop('sendall', [someone], null, null, null, { inputs })).rejects.toThrow(
    'already spent',
  )
  mineBlocks(bob, 1)
  await eventually(() => [...bob.node.machine.pool.keys()]).toEqual(ids.slice(25))
})

test('a payment that its wallet has abandoned frees its coins, and is not sent again', async () => {
  const { bob, shop, ids } = await afterReorg(28)
  expect(bob.status().undonePayments).toEqual([])
  await shop('abandontransaction', ids[26])
  const abandoned = { reason: expect.stringContaining('has abandoned') }
  expect(bob.status().undonePayments).toMatchObject([abandoned, abandoned])
  mineBlocks(bob, 1)
  await eventually(() => [...bob.node.machine.pool.keys()]).toEqual([ids[25]])
  await bob.rpc('unloadwallet', '')
  await bob.rpc('loadwallet', '')
  expect(await shop('getbalance')).toBeCloseTo(45 - 26)
  await bob.stop()
  const restarted = await startNode({ directory: bob.directory })
  expect([...restarted.node.machine.pool.keys()]).toEqual([ids[25]])
})

test('what depends on an abandoned payment stays abandoned if that payment is mined after all', async () => {
  const { bob, shop, ids } = await afterReorg(27)
  await shop('abandontransaction', ids[25])
  mineBlocks(bob, 1)
  expect(bob.node.submit(bob.node.everSeen(ids[25]!)!)).toBeUndefined()
  mineBlocks(bob, 1)
  expect(bob.payment(ids[26]!)?.reason).toContain('has abandoned')
})

test('the change of a second wallet is not taken for a payee', async () => {
  const { bob, shop } = await afterReorg(0)
  const { txid } = await shop('send', { [someone]: 10 }, null, null, null, { change_position: 0 })
  expect(bob.payment(txid)).toMatchObject({ amount: 10 * coin, amountToOthers: 0 })
  const address = await shop('getrawchangeaddress')
  const sweep = await shop('sendall', [address])
  expect(bob.payment(sweep.txid)?.to.address).toBe(address)
})

// The larger count exceeds the 1,000 undone payments of others that a node remembers.
for (const count of [50, 1_050])
  test(`${count - 25} waiting payments keep their coins`, longUnless(count === 50), async () => {
    const [alice] = await startNetwork({ names: ['alice', 'bob'] })
    const carol = await joinNetwork(alice)
    await alice.pay(carol.address, 45 * coin)
    mineBlocks(alice, 1)
    await agreed(alice, carol)
    carol.setOnline(false)
    for (let i = 1; i <= count; i += 1) {
      await carol.pay(someone, coin / 100)
      // These blocks reward nobody here, so each payment spends the change of the one before.
      const transactions = Array.from(carol.node.machine.pool.values(), (one) => one.transaction)
      if (i % 25 === 0) carol.node.submitBlock(carol.node.makeBlock({ transactions }))
    }
    await loseTo(alice, carol)
    await expect(carol.pay(someone, coin)).rejects.toThrow(
      'payments that wait for room in the mempool',
    )
    expect(await carol.rpc('getbalance')).toBe(0)
    expect(carol.ownPayments().filter((one) => one.waitsForMempool)).toHaveLength(count - 25)
    expect(await (await fetch(carol.pageUrl)).text()).not.toContain('take-back?id=')
  })
