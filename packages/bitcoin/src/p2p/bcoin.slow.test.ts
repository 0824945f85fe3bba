import { describe, expect, test } from 'vitest'
import { missingClients } from '../testing/installed-client.ts'
import { coin, eventually, someone, start } from '../testing/started.ts'
import { startBcoin } from './testing/bcoin-node.ts'

const missing = missingClients('bcoin')

describe.skipIf(missing !== '')(`bcoin${missing}`, () => {
  test.for(['bcoin', 'this node'])(
    'blocks and payments are relayed both ways when %s dials',
    async (who) => {
      const regtest = await start({})
      const ours = await regtest.faucet(someone, coin)
      // A second payment, which is sent only to bcoin.
      const snapshot = regtest.snapshot()
      const theirs = await regtest.faucet(someone, coin)
      const hex = await regtest.rpc<string>('getrawtransaction', theirs)
      await regtest.revert(snapshot)

      const bcoin = await startBcoin(who === 'bcoin' ? [regtest.peerAddress] : [])
      if (who !== 'bcoin') regtest.connect(bcoin.address)
      await eventually(bcoin.pool).toEqual([ours])
      expect(bcoin.tip()).toBe(regtest.node.tip.id)
      await bcoin.send(hex)
      await eventually(() => regtest.balance(someone)).toBe(2 * coin)
      await bcoin.mine(20)
      await eventually(() => regtest.node.tip.id).toBe(bcoin.tip())
      expect(regtest.confirmations(theirs)).toBe(20)
      expect(bcoin.acceptsProof(await regtest.rpc('gettxoutproof', [theirs]))).toBe(true)
      await regtest.reorg(3)
      await eventually(bcoin.tip).toBe(regtest.node.tip.id)

      const third = await start({ connect: [bcoin.address] })
      await eventually(() => third.node.tip.id).toBe(regtest.node.tip.id)
    },
  )

  test.for([
    [5, 6],
    [6, 5],
  ] as const)('chains of %i and %i blocks converge on the same tip', async ([here, there]) => {
    const [regtest, bcoin] = [await start({}), await startBcoin()]
    await regtest.mine(here)
    await bcoin.mine(there)
    const best = here > there ? regtest.node.tip.id : bcoin.tip()
    regtest.connect(bcoin.address)
    await eventually(() => [regtest.node.tip.id, bcoin.tip()]).toEqual([best, best])
  })
})
