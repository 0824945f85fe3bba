import { appendFileSync, cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { encodePrivateKey, keyPairOf } from '../keys/private-key.ts'
import type { Regtest, RegtestOptions } from '../regtest.ts'
import { type Answer, coin, newWallet, someone, start } from '../testing/started.ts'

type Caller = Awaited<ReturnType<typeof newWallet>>
type Entry = { readonly txid: string; readonly amount: number }

/** A node whose only wallet has these confirmed coins, as batches of `[count, satoshis]`, the oldest first. */
async function startWith(batches: [number, number][], options: RegtestOptions = {}) {
  const regtest = await start({ seed: 1, ...options })
  const miner = await newWallet(regtest, 'miner')
  const wallet = await newWallet(regtest, 'alice')
  await regtest.mine(1, await miner<string>('getnewaddress'))
  await regtest.mine(100)
  for (const [count, satoshis] of batches) {
    const outputs: object[] = []
    for (let i = 0; i < count; i += 1)
      outputs.push({ [await wallet<string>('getnewaddress')]: satoshis / coin })
    await miner('send', outputs)
    await regtest.mine()
  }
  return { regtest, miner, wallet }
}

const pay = (wallet: Caller, amount: number, feeRate?: number, address = someone) =>
  wallet<string>('sendmany', '', { [address]: amount }, 1, '', [], true, null, null, feeRate)

const inputsOf = (regtest: Regtest, id: string) => regtest.node.transaction(id)?.inputs.length

function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-wallet-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  return directory
}

describe('after a restart', () => {
  async function restart(regtest: Regtest, options: RegtestOptions) {
    await regtest.rpc('unloadwallet', 'miner', false)
    await regtest.stop()
    return await start({ seed: 1, ...options })
  }

  test('a payment is still in the mempool, and the history is the same', async () => {
    const directory = temporaryDirectory()
    const { regtest, wallet } = await startWith([[2, coin]], { directory })
    const replaced = await pay(wallet, 0.1)
    await wallet('bumpfee', replaced)
    await regtest.mine()
    await pay(wallet, 0.5)
    const strangers = await regtest.faucet(someone, 7_000)
    const history = await wallet('listtransactions')
    const after = await restart(regtest, { directory })
    expect(await after.rpc('listtransactions')).toEqual(history)
    expect(await after.rpc('gettransaction', replaced)).toMatchObject({ confirmations: -1 })
    expect(after.confirmations(strangers)).toBe(0)
    await after.mine()
    expect(after.balance(someone)).toBe(0.6 * coin + 7_000)
  })

  test('that follows a kill, an acknowledged payment is there, whatever was half written', async () => {
    const [directory, copy] = [temporaryDirectory(), temporaryDirectory()]
    const { wallet } = await startWith([[1, coin]], { directory })
    const payment = await pay(wallet, 0.5)
    cpSync(directory, copy, {
      recursive: true,
      filter: (path) => !path.includes('lock.') && !path.endsWith('/lock'),
    })
    appendFileSync(join(copy, 'regtest/transactions.jsonl'), '{"hex":"0200')
    expect((await start({ directory: copy })).confirmations(payment)).toBe(0)
  })

  test('without persistMempool, a wallet resubmits what it has not abandoned', async () => {
    const directory = temporaryDirectory()
    const { regtest, wallet } = await startWith([[2, coin]], { directory })
    const ids = [
      await pay(wallet, 0.1),
      await pay(wallet, 0.2),
      await regtest.faucet(someone, 7_000),
    ]
    const strict = await restart(regtest, { directory, policy: { minRelayFeeRate: 50_000 } })
    await strict.rpc('abandontransaction', ids[0])
    await strict.stop()
    const after = await start({ directory, persistMempool: false })
    expect(ids.map((id) => after.confirmations(id))).toEqual([undefined, 0, undefined])
  })

  test('without persistMempool, the mempool is not saved for the next start either', async () => {
    const directory = temporaryDirectory()
    const regtest = await start({ directory, persistMempool: false })
    const payment = await regtest.faucet(someone, 7_000)
    expect(await regtest.rpc('getrawmempool')).toEqual([payment])
    await regtest.stop()
    expect(await (await start({ directory })).rpc('getrawmempool')).toEqual([])
  })

  test('a payment that a revert has undone does not come back', async () => {
    const directory = temporaryDirectory()
    const { regtest, wallet } = await startWith([[1, coin]], { directory })
    const snapshot = regtest.snapshot()
    await pay(wallet, 0.1)
    await regtest.revert(snapshot)
    const after = await restart(regtest, { directory })
    expect(await after.rpc('getrawmempool')).toEqual([])
    expect(await after.rpc('listtransactions')).toHaveLength(1)
  })

  test('an old tip means an initial block download, as an empty chain does', async () => {
    const [directory, time] = [temporaryDirectory(), 1_800_000_000]
    const isDownloading = async (regtest: Regtest) =>
      (await regtest.rpc<{ initialblockdownload: boolean }>('getblockchaininfo'))
        .initialblockdownload
    const first = await start({ directory, time })
    expect(await isDownloading(first)).toBe(true)
    await first.mine()
    await first.rpc('setmocktime', time + 3 * 86_400)
    expect(await isDownloading(first)).toBe(false)
    await first.stop()
    expect(await isDownloading(await start({ directory, time: time + 3 * 86_400 }))).toBe(true)
  })
})

describe('coin selection', () => {
  test('skips coins that cost more than they bring', async () => {
    const { regtest, wallet } = await startWith([
      [20, 400],
      [1, 100_000],
    ])
    expect(inputsOf(regtest, await pay(wallet, 0.0009, 20))).toBe(1)
  })

  test('takes the largest coins when the oldest would be too heavy', async () => {
    const { wallet } = await startWith([
      [10, 1_000],
      [1, coin],
    ])
    const options = { max_tx_weight: 1_000 }
    const { fee } = await wallet<{ fee: number }>(
      'walletcreatefundedpsbt',
      [],
      { [someone]: 0.5 },
      0,
      options,
    )
    expect(fee).toBe(0.00000141)
  })

  test.for([
    [1, 50, 50],
    [100, 50, 75],
  ] as const)(
    'a parent at %i and a child at %i sat/vB pay %i together',
    async ([first, second, both]) => {
      const { regtest, wallet } = await startWith([[1, coin]])
      await pay(wallet, 0.1, first)
      const { fees, ancestorsize } = await regtest.rpc<{
        fees: { ancestor: number }
        ancestorsize: number
      }>('getmempoolentry', await pay(wallet, 0.1, second))
      expect((fees.ancestor * coin) / ancestorsize).toBeCloseTo(both, 0)
    },
  )

  test('pays the minimum relay fee, and refuses to be asked for less', async () => {
    const { regtest, wallet } = await startWith([[1, coin]], {
      policy: { minRelayFeeRate: 50_000 },
    })
    expect(regtest.confirmations(await pay(wallet, 0.1))).toBe(0)
    await expect(pay(wallet, 0.1, 49)).rejects.toThrow('(50.000 sat/vB)')
  })

  test('gives a version 3 transaction at most one unconfirmed parent', async () => {
    const { regtest, miner, wallet } = await startWith([])
    const send = (payer: Caller, address: string, amount: number) =>
      payer('send', { [address]: amount }, null, null, null, { include_unsafe: true }, 3)
    await regtest.faucet(await miner('getnewaddress'), 3 * coin)
    await regtest.mine()
    for (const amount of [1, 2]) await send(miner, await wallet('getnewaddress'), amount)
    await expect(send(wallet, someone, 2.5)).rejects.toMatchObject({ code: -4 })
    expect(inputsOf(regtest, (await send(wallet, someone, 1.5)).txid)).toBe(1)
  })
})

describe('the history', () => {
  test('gives a child the signal and the conflicts of its parent', async () => {
    const { regtest, wallet } = await startWith([])
    const parent = await regtest.faucet(await wallet('getnewaddress'), coin)
    const options = { inputs: [{ txid: parent, vout: 0 }], replaceable: false }
    const { txid } = await wallet('send', { [someone]: 0.5 }, null, null, null, options)
    expect(await wallet('gettransaction', txid)).toMatchObject({ 'bip125-replaceable': 'yes' })
    await regtest.doubleSpend(parent)
    await regtest.mine(6)
    for (const id of [parent, txid])
      expect(await wallet('gettransaction', id)).toMatchObject({ confirmations: -6 })
    await expect(wallet('abandontransaction', txid)).rejects.toMatchObject({ code: -5 })
  })

  test('shows a payment from an orphaned reward as abandoned', async () => {
    const { regtest, miner } = await startWith([])
    const payment = await pay(miner, 1)
    await regtest.rpc('invalidateblock', regtest.node.blockAt(1)?.id)
    expect(await miner('gettransaction', payment)).toMatchObject({ details: [{ abandoned: true }] })
  })

  test('keeps the order of arrival through blocks, replacements and reorgs', async () => {
    const { regtest, miner, wallet } = await startWith([[2, coin]])
    const ids = [
      await pay(wallet, 0.1, 1, await miner('getnewaddress')),
      await pay(wallet, 0.2, 50, await miner('getnewaddress')),
    ]
    await regtest.mine()
    ids.push(await pay(wallet, 0.3))
    ids.push((await wallet('bumpfee', ids[2])).txid)
    await regtest.mine()
    await regtest.reorg(2)
    const page = async (count: number, skip: number) =>
      (await wallet<Entry[]>('listtransactions', '*', count, skip)).map(({ txid }) => txid)
    expect([...(await page(2, 2)), ...(await page(2, 0))]).toEqual(ids)
  })

  test('includes what an imported address has received earlier', async () => {
    const { regtest } = await startWith([])
    const id = await regtest.faucet(someone, coin)
    await regtest.mine()
    const watcher = await newWallet(regtest, 'watcher', true)
    const { descriptor } = await regtest.rpc<Answer>('getdescriptorinfo', `addr(${someone})`)
    await watcher('importdescriptors', [{ desc: descriptor, timestamp: 1_700_000_000 }])
    expect(await watcher('listtransactions')).toMatchObject([{ txid: id }])
    expect(await watcher('listdescriptors')).toMatchObject({
      descriptors: [{ timestamp: 1_700_000_000 }],
    })
    const draft = await regtest.rpc('createrawtransaction', [], { [someone]: 1 })
    expect(await watcher('simulaterawtransaction', [draft])).toEqual({ balance_change: 1 })
  })

  test('is polled without reading its older transactions', async () => {
    const { regtest, miner } = await startWith([])
    const blocks = await regtest.mine(500, await miner<string>('getnewaddress'))
    await miner('listtransactions')
    const lookups = vi.spyOn(regtest.node.history, 'get')
    expect(await miner('listtransactions')).toHaveLength(10)
    const since = await miner<{ transactions: Entry[] }>('listsinceblock', blocks.at(-2))
    expect(since.transactions).toHaveLength(1)
    expect(lookups.mock.calls.length).toBeLessThan(200)
  })
})

describe('raw signing', () => {
  test.for([
    ['bech32', 2, 17],
    ['p2sh-segwit', 17, 20],
  ] as const)('spends a %s multisig of %i of %i keys', async ([type, needed, count]) => {
    const regtest = await start()
    const keys = Array.from({ length: count }, (_, i) => keyPairOf(new Uint8Array(32).fill(i + 1)))
    const publicKeys = keys.map(({ publicKey }) => Buffer.from(publicKey).toString('hex'))
    const { address, redeemScript } = await regtest.rpc<Answer>(
      'createmultisig',
      needed,
      publicKeys,
      type,
    )
    const { scriptPubKey } = await regtest.rpc<Answer>('validateaddress', address)
    const input = { txid: await regtest.faucet(address, coin), vout: 0 }
    const draft = await regtest.rpc('createrawtransaction', [input], { [someone]: 0.999 })
    const sign = (script: string) =>
      regtest.rpc<Answer>(
        'signrawtransactionwithkey',
        draft,
        keys.slice(-needed).map(encodePrivateKey),
        [{ ...input, scriptPubKey, witnessScript: script }],
      )
    await expect(sign('52')).rejects.toMatchObject({ code: -8 })
    expect(regtest.confirmations(await regtest.send((await sign(redeemScript)).hex))).toBe(0)
  })

  test('reports every input that it could not sign', async () => {
    const { regtest, wallet } = await startWith([[1, coin]])
    const [own] = await wallet<{ txid: string; vout: number }[]>('listunspent')
    const foreign = { txid: await regtest.faucet(someone, coin), vout: 0 }
    const inputs = [
      { txid: '11'.repeat(32), vout: 0 },
      { txid: own?.txid, vout: own?.vout },
      foreign,
    ]
    const draft = await regtest.rpc('createrawtransaction', inputs, { [someone]: 1 })
    expect(await wallet('signrawtransactionwithwallet', draft)).toMatchObject({
      errors: [{ ...inputs[0], error: 'Input not found or already spent' }, foreign],
    })
  })
})

test('malformed signatures, keys and REST options are refused with the reason', async () => {
  const regtest = await start()
  const address = await regtest.rpc('getnewaddress', '', 'legacy')
  await expect(regtest.rpc('verifymessage', address, 'not_base64', 'hi')).rejects.toMatchObject({
    code: -3,
  })
  await expect(regtest.rpc('getdescriptorinfo', 'wpkh(zz)')).rejects.toThrow(
    'neither a hex public key',
  )
  const get = (query: string) => fetch(`${regtest.url}/rest/mempool/contents.json?${query}`)
  expect(await (await get('verbose=false&mempool_sequence=true')).json()).toEqual({
    txids: [],
    mempool_sequence: 1,
  })
  expect([(await get('mempool_sequence=true')).status, (await get('verbose=0')).status]).toEqual([
    400, 400,
  ])
})
