import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { Regtest } from '../regtest.ts'
import { DebianWallet, withoutElectrum } from './testing/debian-wallet.ts'

/** The wallet queries the server asynchronously. */
const polling = { timeout: 30_000, interval: 100 }

describe.skipIf(withoutElectrum !== '')(`Debian's Electrum${withoutElectrum}`, () => {
  let regtest: Regtest
  let wallet: DebianWallet

  beforeAll(async () => {
    regtest = await Regtest.start({ seed: 'electrum' })
    await regtest.mine(101)
    wallet = await DebianWallet.start(regtest.electrumPort)
  })
  afterAll(async () => {
    await wallet?.stop()
    await regtest.stop()
  })

  const balance = async () => await wallet.ask<object>('getbalance', {})
  const confirmations = async (txid: string) =>
    (await wallet.ask<{ readonly confirmations: number }>('get_tx_status', { txid })).confirmations

  test('receives a payment, detects its confirmation, pays, and follows a reorg', async () => {
    const address = await wallet.ask<string>('getunusedaddress', {})
    await regtest.faucet(address, 1_000_000)
    await expect.poll(balance, polling).toEqual({ confirmed: '0', unconfirmed: '0.01' })
    // The wallet checks the header's proof of work and the payment's Merkle proof.
    await regtest.mine()
    await expect.poll(balance, polling).toEqual({ confirmed: '0.01' })

    const payment = await wallet.ask<string>('payto', {
      destination: regtest.faucetAddress,
      amount: '0.004',
    })
    const id = await wallet.ask<string>('broadcast', { tx: payment })
    expect(regtest.node.machine.pool.has(id)).toBe(true)
    await regtest.mine(2)
    await expect.poll(async () => await confirmations(id), polling).toBe(2)

    await regtest.reorg(2)
    await expect.poll(async () => await confirmations(id), polling).toBe(0)
    await regtest.mine()
    await expect.poll(async () => await confirmations(id), polling).toBe(1)
  })
})
