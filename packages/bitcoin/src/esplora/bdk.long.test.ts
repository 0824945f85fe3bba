import { expect, test } from 'vitest'
import { runPythonClient, withoutPythonClients } from '../testing/python-client.ts'
import { someone, start } from '../testing/started.ts'

test.skipIf(withoutPythonClients !== '')(
  `BDK syncs, pays, and follows a reorg${withoutPythonClients}`,
  async () => {
    const regtest = await start()
    const wallet = runPythonClient('bdk_wallet.py', regtest.esploraUrl)
    const ask = async <Value>(command: string) => {
      wallet.write(command)
      return await wallet.read<Value>()
    }
    // More than a page of history, at an address that the wallet must search for.
    const address = await ask<string>('address 7')
    for (let i = 0; i < 30; i += 1) await regtest.faucet(address, 10_000)
    await regtest.mine()
    expect(await ask('scan')).toEqual({ confirmed: 300_000, pending: 0 })

    const { txid, fee } = await ask<{ txid: string; fee: number }>(`pay ${someone} 295000`)
    const change = 5_000 - fee
    expect(await ask('sync')).toEqual({ confirmed: 0, pending: change })
    await regtest.mine(2)
    expect(regtest.confirmations(txid)).toBe(2)
    expect(await ask('sync')).toEqual({ confirmed: change, pending: 0 })
    await regtest.reorg(2)
    expect(await ask('sync')).toEqual({ confirmed: 0, pending: change })
    await regtest.mine()
    expect(await ask('sync')).toEqual({ confirmed: change, pending: 0 })
  },
)
