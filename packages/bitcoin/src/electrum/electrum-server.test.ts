import { hash } from 'node:crypto'
import { rootOfBranch } from '@quorate/bitcoin-rules/testing/root-of-branch'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { scriptOfAddress } from '../keys/address.ts'
import { scriptHashOf } from '../node/script-hash.ts'
import { Regtest } from '../regtest.ts'
import { LineClient } from './testing/line-client.ts'

const address = 'bcrt1qrp33g0q5c5txsp9arysrx4k6zdkfs4nce4xj0gdcccefvpysxf3qzf4jry'
const script = scriptHashOf(scriptOfAddress(address, 'regtest'))

describe('the Electrum protocol', () => {
  let regtest: Regtest
  let client: LineClient

  beforeAll(async () => {
    regtest = await Regtest.start({ seed: 'electrum' })
    await regtest.mine(101)
  })
  afterAll(async () => await regtest.stop())
  beforeEach(async () => {
    client = await LineClient.connect(regtest.electrumPort)
  })
  afterEach(() => client.close())

  test('client and server negotiate a version', async () => {
    expect(await client.ask('server.version', 'a client', '1.4')).toEqual(['Quorate', '1.4'])
    expect(await client.ask('server.version', 'a client', ['1.1', '1.9'])).toEqual([
      'Quorate',
      '1.4.2',
    ])
    for (const version of ['1.1', '2.0', 'x', [], {}]) {
      await expect(client.ask('server.version', 'a client', version)).rejects.toThrow(
        'unsupported protocol version',
      )
    }
  })

  test('a client is notified when a payment enters the mempool, is confirmed, and is reorged out', async () => {
    const pendingNotification = async () => (await client.next())?.params
    const status = (text: string) => hash('sha256', text)
    expect(await client.ask('blockchain.scripthash.subscribe', script)).toBeNull()

    const id = await regtest.faucet(address, 70_000)
    expect(await pendingNotification()).toEqual([script, status(`${id}:0:`)])
    expect(await client.ask('blockchain.scripthash.get_balance', script)).toEqual({
      confirmed: 0,
      unconfirmed: 70_000,
    })
    expect(await client.ask('blockchain.scripthash.get_mempool', script)).toMatchObject([
      { tx_hash: id, height: 0 },
    ])

    await regtest.mine()
    const { height } = regtest
    expect(await pendingNotification()).toEqual([script, status(`${id}:${height}:`)])
    expect(await client.ask('blockchain.scripthash.get_history', script)).toEqual([
      { tx_hash: id, height },
    ])
    expect(await client.ask('blockchain.scripthash.listunspent', script)).toMatchObject([
      { tx_hash: id, height, value: 70_000 },
    ])

    await regtest.reorg(1)
    expect(await pendingNotification()).toEqual([script, status(`${id}:0:`)])
    await regtest.doubleSpend(id)
    expect(await pendingNotification()).toEqual([script, null])
  })

  test("a transaction's Merkle proof verifies against its block header", async () => {
    const id = await regtest.faucet(address, 50_000)
    await regtest.faucet(address, 60_000)
    await regtest.mine()
    const { merkle, pos } = (await client.ask(
      'blockchain.transaction.get_merkle',
      id,
      regtest.height,
    )) as { readonly merkle: string[]; readonly pos: number }
    const header = (await client.ask('blockchain.block.header', regtest.height)) as string
    const root = Buffer.from(header.slice(72, 136), 'hex').reverse().toString('hex')
    expect(rootOfBranch(id, pos, merkle)).toBe(root)
    expect(await client.ask('blockchain.transaction.id_from_pos', regtest.height, pos)).toBe(id)
  })

  test("a header's Merkle proof verifies against a checkpoint", async () => {
    const { branch, root } = (await client.ask('blockchain.block.header', 5, 9)) as {
      readonly branch: string[]
      readonly root: string
    }
    expect(rootOfBranch(regtest.node.blockAt(5)?.id ?? '', 5, branch)).toBe(root)
    expect(await client.ask('blockchain.block.headers', 4, 2, 9)).toMatchObject({
      count: 2,
      root,
      branch,
    })
  })

  test('a burst of blocks produces one notification', async () => {
    expect(await client.ask('blockchain.headers.subscribe')).toMatchObject({
      height: regtest.height,
    })
    await regtest.mine(50)
    expect(await client.next()).toMatchObject({
      method: 'blockchain.headers.subscribe',
      params: [{ height: regtest.height }],
    })
    expect(await client.ask('server.ping')).toBeNull()
  })

  test.each([
    ['not JSON', -32700],
    ['7', -32700],
    ['{"id":1}', -32600],
    ['{"id":1,"method":"no.such"}', -32601],
    ['{"id":1,"method":"blockchain.scripthash.subscribe"}', -1],
    ['{"id":1,"method":"blockchain.scripthash.subscribe","params":{"scripthash":7}}', -3],
    ['{"id":1,"method":"blockchain.scripthash.subscribe","params":["ab"]}', -8],
    ['{"id":1,"method":"blockchain.block.header","params":[-1]}', -8],
    ['{"id":1,"method":"blockchain.block.header","params":[100,3]}', -8],
    ['{"id":1,"method":"blockchain.transaction.get","params":["ab"]}', -5],
    ['{"id":1,"method":"blockchain.transaction.broadcast","params":["00"]}', -22],
  ])('%s gets error %d, and the connection stays open', async (line, code) => {
    client.write(line)
    expect((await client.next())?.error?.code).toBe(code)
    expect(await client.ask('server.ping')).toBeNull()
  })

  test("an unterminated line closes only that client's connection", async () => {
    const other = await LineClient.connect(regtest.electrumPort)
    client.socket.on('error', () => {})
    client.socket.write(Buffer.alloc(2_100_000, 'a'))
    expect(await client.next()).toBeUndefined()
    expect(await other.ask('server.ping')).toBeNull()
    other.close()
  })

  test('subscriptions are counted, and can be cancelled', async () => {
    const scripts = Array.from({ length: 10_001 }, (_, i) => i.toString(16).padStart(64, '0'))
    const calls = scripts.map((each, id) => ({
      id,
      method: 'blockchain.scripthash.subscribe',
      params: [each],
    }))
    client.write(JSON.stringify(calls.slice(0, 10_000)))
    expect(await client.next()).toHaveLength(10_000)
    const last = scripts.at(-1) as string
    await expect(client.ask('blockchain.scripthash.subscribe', last)).rejects.toThrow(
      'a connection has at most 10000 subscriptions',
    )
    expect(await client.ask('blockchain.scripthash.unsubscribe', scripts[0])).toBe(true)
    expect(await client.ask('blockchain.scripthash.subscribe', last)).toBeNull()
  })
})
