import { describe, expect, test } from 'vitest'
import { addressTypes } from '../../keys/output-scripts.ts'
import { type Answer, coin, newWallet, someone, start, startFunded } from '../../testing/started.ts'

describe('a payment', () => {
  test('costs its size times the fee rate, and only the selected outputs pay', async () => {
    const regtest = await startFunded()
    const other = await regtest.rpc<string>('getnewaddress')
    await regtest.rpc(
      'sendmany',
      '',
      { [someone]: 1, [other]: 2 },
      0,
      '',
      [other],
      true,
      null,
      null,
      10,
    )
    // One input and three outputs of P2WPKH are 172 virtual bytes.
    expect([regtest.balance(someone), regtest.balance(other)]).toEqual([coin, 2 * coin - 1_720])
    await regtest.rpc('sendall', [someone])
    expect(await regtest.rpc('getbalance')).toBe(0)
  })

  test('is replaced by bumpfee, and the wallet lists both', async () => {
    const regtest = await startFunded()
    const old = await regtest.rpc('sendtoaddress', someone, 1)
    await expect(regtest.rpc('bumpfee', old, { fee_rate: 1 })).rejects.toMatchObject({ code: -8 })
    const bumped = await regtest.rpc<Answer>('bumpfee', old)
    expect(bumped).toMatchObject({ origfee: 0.00000141, fee: 0.00000846 })
    await regtest.mine(2)
    expect(await regtest.rpc('gettransaction', old)).toMatchObject({
      confirmations: -2,
      walletconflicts: [bumped.txid],
    })
    expect(await regtest.rpc('gettransaction', bumped.txid)).toMatchObject({
      amount: -1,
      confirmations: 2,
      walletconflicts: [old],
    })
  })

  test('has in walletconflicts only the transactions of the same wallet', async () => {
    const regtest = await start()
    const shop = await newWallet(regtest, 'shop')
    const paid = await regtest.faucet(await shop<string>('getnewaddress'), coin)
    await regtest.doubleSpend(paid)
    await regtest.mine(1)
    expect(await shop('gettransaction', paid)).toMatchObject({
      confirmations: -1,
      walletconflicts: [],
    })
  })

  test('is made, funded, signed and sent step by step', async () => {
    const regtest = await startFunded()
    const draft = await regtest.rpc(
      'createrawtransaction',
      [],
      [{ [someone]: 1 }, { data: 'cafe' }],
    )
    const funded = await regtest.rpc<Answer>('fundrawtransaction', draft, {
      changePosition: 0,
      lockUnspents: true,
    })
    await expect(regtest.rpc('fundrawtransaction', draft)).rejects.toMatchObject({
      code: -4,
      message: 'Insufficient funds',
    })
    await regtest.rpc('lockunspent', true, await regtest.rpc('listlockunspent'))
    expect(await regtest.rpc('listunspent')).toHaveLength(1)
    const { hex } = await regtest.rpc<Answer>('signrawtransactionwithwallet', funded.hex)
    expect(await regtest.rpc('getrawtransaction', await regtest.send(hex), true)).toMatchObject({
      vout: [{}, { value: 1 }, { scriptPubKey: { hex: '6a02cafe' } }],
    })
    expect(await regtest.rpc('testmempoolaccept', [hex])).toMatchObject([
      { 'reject-reason': 'txn-already-in-mempool' },
    ])
  })

  test('is listed under its label, and as removed after a reorg', async () => {
    const regtest = await start()
    const address = await regtest.rpc<string>('getnewaddress', 'shop')
    const txid = await regtest.faucet(address, coin)
    expect(await regtest.rpc('getreceivedbyaddress', address)).toBe(0)
    const [block] = await regtest.mine()
    expect(await regtest.rpc('getreceivedbylabel', 'shop')).toBe(1)
    expect(await regtest.rpc('listreceivedbyaddress')).toEqual([
      { address, amount: 1, confirmations: 1, label: 'shop', txids: [txid] },
    ])
    expect(await regtest.rpc('listtransactions', 'other')).toEqual([])
    expect(await regtest.rpc('listsinceblock', block)).toEqual({
      transactions: [],
      removed: [],
      lastblock: block,
    })
    await regtest.doubleSpend(txid)
    expect(await regtest.rpc('listsinceblock', block)).toMatchObject({
      removed: [{ txid, label: 'shop', confirmations: -2 }],
    })
  })
})

test('a watch-only wallet creates a PSBT from every coin type, and the wallet with the keys signs it', async () => {
  const regtest = await start()
  const [cold, watching] = [
    await newWallet(regtest, 'cold'),
    await newWallet(regtest, 'watching', true),
  ]
  const { descriptors } = await cold<{ descriptors: object[] }>('listdescriptors')
  expect(await watching('importdescriptors', descriptors)).toEqual(Array(8).fill({ success: true }))
  for (const type of addressTypes)
    await regtest.faucet(await watching('getnewaddress', '', type), coin)
  await regtest.mine()
  await expect(watching('sendtoaddress', someone, 1)).rejects.toThrow('Private keys are disabled')
  const { psbt, fee } = await watching<Answer & { fee: number }>('walletcreatefundedpsbt', [], {
    [someone]: 3.5,
  })
  expect(await regtest.rpc('decodepsbt', psbt)).toMatchObject({
    fee,
    inputs: [
      { bip32_derivs: [{ path: 'm/44h/1h/0h/0/0' }] },
      { redeem_script: { type: 'witness_v0_keyhash' } },
      { witness_utxo: { amount: 1 } },
      { taproot_bip32_derivs: [{ path: 'm/86h/1h/0h/0/0' }] },
    ],
  })
  expect(await regtest.rpc('analyzepsbt', psbt)).toMatchObject({
    next: 'signer',
    estimated_feerate: 0.00001,
  })
  expect(await regtest.rpc('finalizepsbt', psbt)).toEqual({ psbt, complete: false })
  await regtest.send((await cold('walletprocesspsbt', psbt)).hex)
  expect(regtest.balance(someone)).toBe(3.5 * coin)
})

test.for(['legacy', 'p2sh-segwit', 'bech32'])(
  'two keys sign a %s multisig, sequentially or in parallel PSBTs',
  async (type) => {
    const regtest = await start()
    const owners = await Promise.all(
      ['one', 'other'].map(async (name) => {
        const call = await newWallet(regtest, name)
        const address = await call('getnewaddress')
        return {
          call,
          key: await call('dumpprivkey', address),
          ...(await call('getaddressinfo', address)),
        }
      }),
    )
    const { address, redeemScript, descriptor } = await regtest.rpc<Answer>(
      'createmultisig',
      2,
      owners.map(({ pubkey }) => pubkey),
      type,
    )
    const { scriptPubKey } = await regtest.rpc<Answer>('validateaddress', address)
    const coins = [
      { txid: await regtest.faucet(address, coin), vout: 0, scriptPubKey, redeemScript },
    ]
    let hex = await regtest.rpc<string>('createrawtransaction', coins, { [someone]: 0.999 })
    const psbt = await regtest.rpc('utxoupdatepsbt', await regtest.rpc('converttopsbt', hex), [
      descriptor,
    ])
    const unsigned = hex
    const halves: string[] = []
    const rawHalves: string[] = []
    for (const { call, key } of owners.toReversed()) {
      const result = await regtest.rpc<Answer>('signrawtransactionwithkey', hex, [key], coins)
      expect(result).toMatchObject({ complete: halves.length === 1 })
      hex = result.hex
      rawHalves.push(
        (await regtest.rpc<Answer>('signrawtransactionwithkey', unsigned, [key], coins)).hex,
      )
      halves.push((await call('walletprocesspsbt', psbt)).psbt)
    }
    expect(await regtest.rpc('finalizepsbt', await regtest.rpc('combinepsbt', halves))).toEqual({
      hex,
      complete: true,
    })
    expect(await regtest.rpc('combinerawtransaction', rawHalves)).toBe(hex)
    expect(regtest.confirmations(await regtest.send(hex))).toBe(0)
  },
)

test('wallets are unloaded and loaded with the errors of Bitcoin Core', async () => {
  const regtest = await start()
  const [one] = [await newWallet(regtest, 'one'), await newWallet(regtest, 'other')]
  await expect(regtest.rpc('getbalance')).rejects.toMatchObject({ code: -19 })
  await expect(regtest.rpc('loadwallet', 'none')).rejects.toMatchObject({ code: -18 })
  await expect(regtest.rpc('loadwallet', 'one')).rejects.toMatchObject({ code: -35 })
  await regtest.rpc('unloadwallet', 'one')
  await expect(one('getbalance')).rejects.toMatchObject({ code: -18 })
  await regtest.rpc('loadwallet', 'one')
  expect(await one('getbalance')).toBe(0)
})
