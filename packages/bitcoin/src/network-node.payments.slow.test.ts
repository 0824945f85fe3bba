import { expect, test } from 'vitest'
import { NetworkClient } from './network/network-client.ts'
import { agreed, mineBlocks, startNetwork, startNode } from './testing/private-network.ts'
import { coin, eventually, someone } from './testing/started.ts'

const names = ['alice', 'bob']

test('every initial node can spend at once, and the first difficulty fits three default miners', async () => {
  for (const node of await startNetwork({ targetSpacingSeconds: 2 })) {
    const { balance, pace } = node.status()
    expect([balance.confirmed, pace.hashesPerBlock]).toEqual([150 * coin, 6_000])
    expect(node.pay(someone, 49 * coin)).toMatchObject({
      from: { name: node.name },
      amount: 49 * coin,
    })
  }
})

test('equal payments at the same moment all count, and survive a restart of the node that took them', async () => {
  const [alice, bob] = await startNetwork({ names })
  await alice.stop()
  const client = new NetworkClient(bob.directory)
  await Promise.all(Array.from({ length: 10 }, () => client.pay(alice.directory, someone, coin)))
  await bob.stop()
  await expect(client.status()).rejects.toThrow('is not running')
  mineBlocks(await startNode({ directory: bob.directory }), 1)
  expect((await client.balance(someone)).confirmed).toBe(10 * coin)
})

test('a refusal says what is missing', async () => {
  const [alice] = await startNetwork({ names: ['alice'] })
  expect(() => alice.pay(someone, 60 * coin)).toThrow(
    'only 50 coins can be spent now; 250 are rewards that need 5 blocks',
  )
  expect(() => alice.pay(someone, 50 * coin)).toThrow('too little for the fee')
  expect(() => alice.pay(someone, 1)).toThrow('so small')
  expect(() => alice.pay('bob', coin)).toThrow(RangeError)
})

test("the RPC wallet is the node's one address", async () => {
  const [alice] = await startNetwork({ names: ['alice'] })
  const id = await alice.rpc('sendtoaddress', someone, 2)
  expect(await alice.rpc('getnewaddress')).toBe(alice.address)
  expect(alice.ownPayments()).toMatchObject([{ id, amount: 2 * coin }])
  expect(await alice.rpc('getbalance')).toBe(alice.status().balance.spendable / coin)
})

test('an external miner gets the new difficulty at a retarget', async () => {
  const [alice] = await startNetwork({ names: ['alice'], clock: () => 4_000_000_000 })
  mineBlocks(alice, 35 - alice.node.tip.height)
  const { bits } = await alice.rpc<{ bits: string }>('getblocktemplate', { rules: ['segwit'] })
  expect(Number.parseInt(bits, 16)).not.toBe(alice.node.tip.header.bits)
  mineBlocks(alice, 1)
  expect(Number.parseInt(bits, 16)).toBe(alice.node.tip.header.bits)
})

test.each([0, 2])(
  'a payment with %i confirmations is taken back, and its parent stays',
  async (depth) => {
    const [alice, bob] = await startNetwork({ names })
    const parent = alice.pay(someone, 60 * coin)
    const { id } = alice.pay(bob.address, coin)
    await eventually(() => bob.payment(id)).toBeDefined()
    mineBlocks(bob, depth)
    await agreed(alice, bob)
    expect(() => bob.takeBack(id)).toThrow('only the payer')
    alice.takeBack(id)
    mineBlocks(alice, depth)
    expect(alice.status().takeBack).toMatchObject({
      state: 'behind',
      ownBlocks: depth,
      otherBlocks: depth,
    })
    alice.setHashRate(2_000)
    await eventually(() => alice.status().takeBack?.state).toBe('succeeded')
    expect([bob.payment(parent.id)?.state, bob.payment(id)?.state]).toEqual(['confirmed', 'undone'])
  },
)

test('an attacker who comes online too early is behind again, and can give up', async () => {
  const [alice, bob] = await startNetwork({ names })
  const { id } = alice.pay(bob.address, coin)
  mineBlocks(alice, 1)
  await agreed(alice, bob)
  alice.setOnline(false)
  alice.takeBack(id)
  mineBlocks(alice, 2)
  expect(alice.status().takeBack?.state).toBe('ahead')
  mineBlocks(bob, 3)
  alice.setOnline(true)
  await eventually(() => alice.status().takeBack).toMatchObject({
    state: 'behind',
    ownBlocks: 2,
    otherBlocks: 4,
  })
  alice.giveUp()
  mineBlocks(alice, 1)
  expect(alice.payment(id)).toMatchObject({ state: 'confirmed', confirmations: 5 })
})
