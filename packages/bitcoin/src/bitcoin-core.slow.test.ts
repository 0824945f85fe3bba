import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { Regtest } from './regtest.ts'
import { client, missingClients } from './testing/installed-client.ts'

/** The subset of npm's `bitcoin-core` that this test uses. */
interface CoreClient {
  command(method: string | readonly object[], ...parameters: unknown[]): Promise<unknown>
  getNewAddress(label?: string, type?: string): Promise<string>
  generateToAddress(count: number, address: string): Promise<readonly string[]>
  sendToAddress(address: string, coins: number): Promise<string>
  getBalance(): Promise<number>
  getTransaction(id: string): Promise<{ readonly confirmations: number }>
  getRawTransaction(id: string, verbose: boolean): Promise<{ readonly vout: readonly object[] }>
  getTransactionByHash(id: string, options?: object): Promise<unknown>
  getBlockByHash(id: string, options?: object): Promise<unknown>
  getBlockHeadersByHash(id: string, count: number, options?: object): Promise<unknown>
  getUnspentTransactionOutputs(outpoints: readonly object[], options?: object): Promise<unknown>
  getMemoryPoolContent(): Promise<object>
  getRawMempool(): Promise<readonly string[]>
}

const missing = missingClients('bitcoin-core')

describe.skipIf(missing !== '')(`npm's bitcoin-core${missing}`, () => {
  let regtest: Regtest
  let core: CoreClient

  beforeAll(async () => {
    regtest = await Regtest.start()
    const Client = client<new (options: object) => CoreClient>('bitcoin-core')
    core = new Client({ host: regtest.url, username: regtest.user, password: regtest.password })
  })
  afterAll(async () => await regtest.stop())

  test('mines, pays to every address type, and confirms the payments', async () => {
    const miner = await core.getNewAddress()
    await core.generateToAddress(101, miner)
    expect(await core.getBalance()).toBe(50)
    for (const type of ['legacy', 'p2sh-segwit', 'bech32', 'bech32m']) {
      // Each payment spends the previous one's output, so every signature type is exercised.
      const address = await core.getNewAddress('', type)
      const payment = await core.sendToAddress(address, 45)
      expect(await core.getRawMempool()).toEqual([payment])
      await core.generateToAddress(1, regtest.faucetAddress)
      expect((await core.getTransaction(payment)).confirmations).toBe(1)
      const { vout } = await core.getRawTransaction(payment, true)
      expect(vout[0]).toMatchObject({ value: 45, scriptPubKey: { address } })
    }
  })

  test('reads blocks, transactions and coins by REST', async () => {
    const id = await regtest.faucet(regtest.faucetAddress, 5_000)
    const genesis = regtest.node.chain.genesis.id
    const hex = await regtest.rpc<string>('getrawtransaction', id)
    expect(await core.getTransactionByHash(id, { extension: 'hex' })).toBe(`${hex}\n`)
    expect(await core.getTransactionByHash(id, { extension: 'bin' })).toEqual(
      Buffer.from(hex, 'hex'),
    )
    await expect(core.getTransactionByHash('x')).rejects.toMatchObject({
      code: 400,
      body: 'Invalid hash: x\r\n',
    })
    expect(await core.getBlockByHash(genesis)).toMatchObject({ height: 0, tx: [{ size: 204 }] })
    expect(await core.getBlockHeadersByHash(genesis, 3, { extension: 'bin' })).toHaveLength(240)
    expect(Object.keys(await core.getMemoryPoolContent())).toEqual([id])
    const outpoints = [
      { id, index: 9 },
      { id, index: 0 },
    ]
    expect(await core.getUnspentTransactionOutputs(outpoints)).toMatchObject({
      bitmap: '01',
      utxos: [{ value: 0.00005 }],
    })
    expect(await core.getUnspentTransactionOutputs(outpoints, { extension: 'hex' })).toContain(
      '01020100000000ffffff7f8813',
    )
  })

  test('supports every method that `help` lists, but for those that are newer than it', async () => {
    const known = Object.keys(client<object>('bitcoin-core/src/methods')).map((name) =>
      name.toLowerCase(),
    )
    const listed = (await regtest.rpc<string>('help')).match(/^\w+/gm)
    expect(listed?.filter((name) => !known.includes(name))).toEqual([
      'getdescriptoractivity',
      'sendmsgtopeer',
    ])
  })

  test('errors keep their codes, in a batch too', async () => {
    await expect(core.command('getblockhash', 9_999)).rejects.toMatchObject({ code: -8 })
    await expect(core.sendToAddress('nobody', 1)).rejects.toMatchObject({ code: -5 })
    await expect(core.sendToAddress(regtest.faucetAddress, 1_000_000)).rejects.toMatchObject({
      code: -6,
    })
    const batch = [{ method: 'getblockcount' }, { method: 'getnothing' }]
    expect(await core.command(batch)).toEqual([
      regtest.height,
      expect.objectContaining({ code: -32_601 }),
    ])
  })
})
