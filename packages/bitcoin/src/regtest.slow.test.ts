import { describe, expect, test } from 'vitest'
import { coin, someone, start } from './testing/started.ts'

describe('the same seed', () => {
  test('gives the same payments and the same blocks', async () => {
    const [one, same] = [await start(), await start()]
    expect(await one.faucet(someone, coin)).toBe(await same.faucet(someone, coin))
    expect(await one.mine(3)).toEqual(await same.mine(3))
  })
})

describe('the faucet', () => {
  test('mines its first coins on the first request', async () => {
    const regtest = await start()
    expect(regtest.height).toBe(0)
    await regtest.faucet(someone, coin)
    expect(regtest.height).toBe(101)
    expect(regtest.balance(someone)).toBe(coin)
  })

  test.for([0, -1, 0.5, Number.NaN, 100, 20_000 * coin])(
    'refuses %d satoshis, and mines nothing',
    async (amount) => {
      const regtest = await start()
      await expect(regtest.faucet(someone, amount)).rejects.toThrow(/satoshis|too small/)
      expect(regtest.height).toBe(0)
    },
  )

  test('makes many payments in a row, and leaves each payee room for descendants', async () => {
    const regtest = await start()
    for (let i = 0; i < 26; i += 1) {
      const entry = await regtest.rpc<{ ancestorcount: number }>(
        'getmempoolentry',
        await regtest.faucet(someone, coin),
      )
      expect(entry.ancestorcount).toBeLessThanOrEqual(12)
    }
    expect(regtest.balance(someone)).toBe(26 * coin)
  })
})

describe('incidents', () => {
  test('a reorg returns the payments of a block to the mempool', async () => {
    const regtest = await start()
    const payment = await regtest.faucet(someone, coin)
    await regtest.mine(2)
    const { height } = regtest
    expect(regtest.node.history.get(payment)?.block.height).toBe(height - 1)
    await regtest.reorg(2)
    expect(regtest.height).toBe(height + 1)
    expect(regtest.node.history.get(payment)).toBeUndefined()
    expect(regtest.balance(someone)).toBe(coin)
    await regtest.mine()
    expect(regtest.node.history.get(payment)?.block.height).toBe(height + 2)
  })

  test.for([0, 1, 3])('a payment with %i confirmations is reversed', async (confirmations) => {
    const regtest = await start()
    const payment = await regtest.faucet(someone, coin)
    await regtest.mine(confirmations)
    await regtest.doubleSpend(payment)
    expect(regtest.balance(someone)).toBe(0)
    expect(regtest.node.transaction(payment)).toBeUndefined()
  })

  test.for([0, 1])(
    'a payment in the middle of a chain of payments is reversed, with %i confirmations',
    async (confirmations) => {
      const regtest = await start()
      const payments: string[] = []
      for (let i = 0; i < 6; i += 1) payments.push(await regtest.faucet(someone, coin))
      await regtest.mine(confirmations)
      await regtest.rpc('doublespend', payments[1])
      expect(regtest.balance(someone)).toBe(coin)
    },
  )

  test('in a full block a child pays for its parent', async () => {
    const regtest = await start()
    await regtest.fillBlocks(1, 20)
    const txid = await regtest.faucet(await regtest.rpc('getnewaddress'), coin)
    await regtest.rpc('sendall', [someone], null, null, 200, { inputs: [{ txid, vout: 0 }] })
    await regtest.mine()
    expect(regtest.confirmations(txid)).toBe(1)
  })

  test('full blocks exclude the transactions with lower fee rates', async () => {
    const regtest = await start()
    await regtest.fillBlocks(1, 20)
    const payment = await regtest.faucet(someone, coin)
    await regtest.mine()
    expect(regtest.node.history.get(payment)).toBeUndefined()
    await regtest.mine()
    expect(regtest.node.history.get(payment)).toBeDefined()
  })

  test('a snapshot restores all state, any number of times', async () => {
    const regtest = await start()
    await regtest.faucet(someone, coin)
    const [snapshot, tip] = [regtest.snapshot(), regtest.node.tip]
    for (let i = 0; i < 2; i += 1) {
      await regtest.mine(5)
      regtest.setTime(new Date('2030-01-01'))
      await regtest.faucet(someone, coin)
      await regtest.reorg(1)
      await regtest.revert(snapshot)
      expect(regtest.node.tip).toBe(tip)
      expect(regtest.balance(someone)).toBe(coin)
      expect(regtest.node.machine.pool.size).toBe(1)
      expect(regtest.node.clock.seconds).toBe(1_767_225_600)
    }
  })

  test('nodes relay blocks even if their clocks are years apart', async () => {
    const [past, middle, present] = [
      await start({ time: 1_600_000_000 }),
      await start({}),
      await start({}),
    ]
    middle.connect(past)
    middle.connect(present)
    await past.mine()
    expect(present.node.tip.header.time).toBe(1_600_000_000)
    await present.mine()
    expect(past.height).toBe(2)
  })

  test('two nodes diverge when disconnected, and converge when reconnected', async () => {
    const [one, other] = [await start({ seed: 1 }), await start({ seed: 2 })]
    one.connect(other)
    await one.mine(3)
    expect(other.node.tip.id).toBe(one.node.tip.id)
    one.cut(other)
    await one.mine(2)
    await other.mine(3)
    expect(one.height).toBe(5)
    expect(other.height).toBe(6)
    other.connect(one)
    expect(one.node.tip.id).toBe(other.node.tip.id)
    expect(one.height).toBe(6)
    const payment = await one.faucet(someone, coin)
    expect(other.node.transaction(payment)).toBeDefined()
  })
})
