import { expect, test } from 'vitest'
import { missingClients } from '../testing/installed-client.ts'
import { eventually, someone, start } from '../testing/started.ts'
import { startBcoin } from './testing/bcoin-node.ts'

const missing = missingClients('bcoin')

test.skipIf(missing !== '')(
  `bcoin syncs 500 blocks, with witnesses before and after SegWit activation${missing}`,
  async () => {
    const regtest = await start({})
    await regtest.mine(101, await regtest.rpc<string>('getnewaddress'))
    for (const blocks of [329, 1, 90]) {
      await regtest.rpc('sendtoaddress', someone, 1)
      await regtest.mine(blocks)
    }
    const payment = await regtest.rpc('sendtoaddress', someone, 1)
    const bcoin = await startBcoin([regtest.peerAddress])
    await eventually(bcoin.pool).toEqual([payment])
    await bcoin.mine(1)
    await eventually(() => regtest.node.tip.id).toBe(bcoin.tip())
    expect(await regtest.rpc('getrawmempool')).toEqual([])
  },
)
