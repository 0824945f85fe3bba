import { expect, test } from 'vitest'
import { parseCoins } from './network/coin-amount.ts'
import { NetworkClient } from './network/network-client.ts'
import { bootstrapBackdated } from './testing/backdated-network.ts'
import {
  agreed,
  fetchPage,
  mineBlocks,
  newDirectory,
  signedPayment,
  startNetwork,
  startNode,
  type TestNode,
} from './testing/private-network.ts'
import { type Answer, coin, eventually, someone } from './testing/started.ts'

const names = ['alice', 'bob']

test('every initial node can spend at once, and the first difficulty fits three default miners', async () => {
  for (const node of await startNetwork({ targetSpacingSeconds: 2 })) {
    const { balance, pace } = node.status()
    expect([balance.confirmed, pace.hashesPerBlock]).toEqual([150 * coin, 6_000])
    expect(await node.pay(someone, 49 * coin)).toMatchObject({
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
  await expect(alice.pay(someone, 60 * coin)).rejects.toThrow(
    'only 50 coins can be spent now; 250 are rewards that need 5 blocks',
  )
  await expect(alice.pay(someone, 50 * coin)).rejects.toThrow('too little for the fee')
  await expect(alice.pay(someone, 1)).rejects.toThrow('so small')
  await expect(alice.pay('bob', coin)).rejects.toThrow(RangeError)
})

test("the RPC wallet is the node's one address", async () => {
  const [alice] = await startNetwork({ names: ['alice'] })
  const id = await alice.rpc('sendtoaddress', someone, 2)
  await expect(alice.rpc('getnewaddress')).rejects.toThrow(`only the address ${alice.address}`)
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
    const parent = await alice.pay(someone, 60 * coin)
    const { id } = await alice.pay(bob.address, coin)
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
  const { id } = await alice.pay(bob.address, coin)
  mineBlocks(alice, 1)
  await agreed(alice, bob)
  alice.setOnline(false)
  alice.takeBack(id)
  mineBlocks(alice, 2)
  expect(alice.status().takeBack?.state).toBe('ahead')
  expect(alice.status().notices.map(({ kind }) => kind)).toEqual(
    expect.arrayContaining(['offline', 'take-back']),
  )
  mineBlocks(bob, 3)
  alice.setOnline(true)
  await eventually(() => alice.status().takeBack).toMatchObject({
    state: 'behind',
    ownBlocks: 2,
    otherBlocks: 4,
  })
  expect(alice.status().notices.map(({ kind }) => kind)).toEqual(['take-back'])
  alice.giveUp()
  mineBlocks(alice, 1)
  expect(alice.payment(id)).toMatchObject({ state: 'confirmed', confirmations: 5 })
})

test('a payment to two payees shows each their own part', async () => {
  const [alice, bob] = await startNetwork({ names })
  const id = await alice.rpc<string>('sendmany', '', { [someone]: 30, [bob.address]: 10 })
  await eventually(() => bob.payment(id)).toMatchObject({
    amount: 10 * coin,
    amountToOthers: 30 * coin,
  })
  expect(await (await fetch(alice.pageUrl)).text()).toMatch(
    />30 coins<.*and 10 coins to other addresses/,
  )
})

test('two nodes never draft the same transaction for two equal payments', async () => {
  const [alice, bob] = await startNetwork({ names })
  bob.setOnline(false)
  const first = await alice.pay(someone, coin)
  await new NetworkClient(bob.directory).pay(alice.directory, someone, coin)
  mineBlocks(bob, 1)
  bob.setOnline(true)
  await eventually(() => alice.payment(first.id)?.reason).toBe(
    'another payment to the same payee has spent the same coins, and pays 1 instead',
  )
})

test('after a reorg, payments beyond the limit of the mempool keep their coins and are mined', async () => {
  const [alice, bob, carol] = await startNetwork()
  await carol.stop()
  bob.setOnline(false)
  const pay = (coins: number) =>
    new NetworkClient(bob.directory).pay(carol.directory, someone, coins * coin)
  for (let i = 1; i <= 28; i += 1) {
    await pay(1)
    if (i === 20) mineBlocks(bob, 1)
  }
  mineBlocks(bob, 1)
  mineBlocks(alice, 3)
  bob.setOnline(true)
  await agreed(alice, bob)
  // The first reward is spent, and only the second is free.
  expect(bob.balance(carol.address).spendable).toBe(50 * coin)
  await expect(pay(60)).rejects.toThrow('only 50 coins')
  bob.setHashRate(10_000)
  await eventually(() => bob.balance(someone).confirmed).toBe(28 * coin)
})

test('an attack that has succeeded does not start again when its branch loses', async () => {
  const [alice, bob, carol] = await startNetwork()
  carol.setOnline(false)
  alice.takeBack((await alice.pay(bob.address, coin)).id)
  mineBlocks(alice, 1)
  await eventually(() => alice.status().takeBack?.state).toBe('succeeded')
  mineBlocks(carol, 2)
  carol.setOnline(true)
  await eventually(() => alice.status().takeBack).toBeUndefined()
})

test('the RPC wallet and the page also know of a payment that waits for room in the mempool', async () => {
  const [alice, bob] = await startNetwork({ names })
  bob.setOnline(false)
  for (let i = 0; i < 25; i += 1) await bob.pay(someone, coin)
  mineBlocks(bob, 1)
  const { id } = await bob.pay(someone, 60 * coin)
  mineBlocks(bob, 1)
  mineBlocks(alice, 3)
  bob.setOnline(true)
  await agreed(alice, bob)
  expect(await bob.rpc('getbalance')).toBe(50)
  await expect(bob.rpc('sendtoaddress', someone, 51)).rejects.toThrow('Insufficient funds')
  expect(await (await fetchPage(bob, `/tx/${id}`)).text()).toContain(
    'waits for room in the mempool',
  )
})

test.each<[string, (node: TestNode) => Promise<string>]>([
  ['the page', async (node) => (await node.pay(someone, coin)).id],
  ['sendtoaddress', (node) => node.rpc('sendtoaddress', someone, 1)],
  ['send', async (node) => (await node.rpc<Answer>('send', [{ [someone]: 1 }])).txid],
  [
    'sendrawtransaction',
    async (node) => node.rpc('sendrawtransaction', (await signedPayment(node)).hex),
  ],
  [
    'submitpackage',
    async (node) => {
      const { hex, txid } = await signedPayment(node)
      const answer = await node.rpc<{ package_msg: string }>('submitpackage', [hex])
      return answer.package_msg === 'success' ? txid : answer.package_msg
    },
  ],
])('%s reports no error for a payment that a full mempool only delays', async (_name, pay) => {
  const [alice] = await startNetwork({ names: ['alice'] })
  const { mempool } = alice.node.machine
  const { maxMempoolBytes } = mempool.policy
  Object.assign(mempool.policy, { maxMempoolBytes: 1 })
  const answer = await pay(alice).catch(String)
  expect(await alice.rpc('getrawmempool')).toEqual([])
  Object.assign(mempool.policy, { maxMempoolBytes })
  mempool.rollingFee = { rate: 0, decaysFromSeconds: undefined }
  mineBlocks(alice, 1)
  await eventually(() => alice.rpc('getrawmempool')).toHaveLength(1)
  expect(await alice.rpc('getrawmempool')).toEqual([answer])
})

test('a miner with too many rewards for one transaction learns the most that it can pay', async () => {
  const directory = newDirectory()
  await bootstrapBackdated({ directory, name: 'dave', height: 1_600 })
  const dave = await startNode({ directory })
  const refusal = await dave.pay(someone, 79_000 * coin).then(() => '', String)
  const maxAmount = parseCoins(/at most ([\d.]+) coins/.exec(refusal)?.[1] ?? '')
  await expect(dave.pay(someone, maxAmount + 1)).rejects.toThrow('at most')
  expect(await dave.pay(someone, maxAmount)).toMatchObject({ amount: maxAmount, state: 'pending' })
})
