import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { Regtest } from '../../regtest.ts'
import { type Answer, coin, newWallet, someone, start, startFunded } from '../../testing/started.ts'

const outputs = { [someone]: 0.1 }
type Funded = Answer & { readonly fee: number }

describe('an argument that Bitcoin Core refuses', () => {
  let regtest: Regtest
  beforeAll(async () => {
    regtest = await Regtest.start({ seed: 1 })
    await regtest.faucet(await regtest.rpc('getnewaddress'), coin)
    await regtest.mine()
  })
  afterAll(() => regtest.stop())

  const funding = (options: object) => ['walletcreatefundedpsbt', [], outputs, 0, options] as const
  const paying = (rate: number) =>
    ['sendmany', '', outputs, 1, '', [], true, null, null, rate] as const
  test.for([
    [funding({ max_tx_weight: 300 }), -4, 'The inputs size exceeds the maximum weight'],
    [funding({ fee_rat: 9 }), -3, 'Unexpected key fee_rat'],
    [funding({ fee_rate: 1.0001 }), -3, 'Invalid amount'],
    [funding({ fee_rate: 1, conf_target: 2 }), -8, 'Cannot specify both'],
    [funding({ estimate_mode: 'fast' }), -8, 'Invalid estimate_mode'],
    [funding({ minconf: 2, maxconf: 1 }), -8, "maxconf can't be lower"],
    [funding({ subtractFeeFromOutputs: [1] }), -8, 'position too large: 1'],
    [funding({ add_inputs: false }), -4, 'The preselected coins total amount does not cover'],
    [funding({ input_weights: [] }), -8, 'should be specified in inputs'],
    [paying(200_000), -6, 'Fee exceeds maximum'],
    [paying(0.999), -6, 'lower than the minimum fee rate setting (1.000 sat/vB)'],
    [['send', outputs, null, null, null, { feeRate: 1 }], -8, 'Use fee_rate'],
    [['send', outputs, null, null, 1, { fee_rate: 1 }], -8, 'but not both'],
    [['createrawtransaction', [], outputs, 0, true, 4], -8, 'version out of range'],
    [['createwallet', 'locked', false, false, 'secret'], -4, 'does not encrypt wallets'],
    [['encryptwallet', 'secret'], -32601, 'does not encrypt wallets'],
    [['getbalance', '*', 0, false, true], -4, 'avoid reuse'],
    [['getnewaddress', '*'], -11, 'Invalid label name'],
    [['estimatesmartfee', 0], -8, 'Invalid conf_target'],
    [['gettxoutsetinfo', 'none', 1], -8, 'requires coinstatsindex'],
    [['rescanblockchain', 1_000], -8, 'Invalid start_height'],
  ] as const)('%j gets the code %i', async ([[method, ...given], code, message]) => {
    await expect(regtest.rpc(method, ...given)).rejects.toMatchObject({
      code,
      message: expect.stringContaining(message),
    })
  })
})

test("change is not trusted while it depends on a stranger's unconfirmed payment", async () => {
  const regtest = await start()
  await regtest.faucet(await regtest.rpc('getnewaddress'), coin)
  const { txid } = await regtest.rpc<Answer>('send', outputs, null, null, null, {
    include_unsafe: true,
  })
  expect(await regtest.rpc('gettransaction', txid)).toMatchObject({ trusted: false })
  expect(await regtest.rpc('getbalance')).toBe(0)
  await regtest.mine()
  expect(await regtest.rpc('getbalance')).toBe(0.899_998_59)
})

test("another wallet's input is funded by its solving data or its weight", async () => {
  const regtest = await start()
  const [payer, other] = [await newWallet(regtest, 'payer'), await newWallet(regtest, 'other')]
  const address = await other<string>('getnewaddress')
  const input = { txid: await regtest.faucet(address, coin), vout: 0 }
  const { pubkey } = await other('getaddressinfo', address)
  const fund = (one: object, options = {}) =>
    payer<Funded>('walletcreatefundedpsbt', [one], outputs, 0, options)
  await expect(fund(input)).rejects.toThrow('Not solvable pre-selected input')
  expect((await fund(input, { solving_data: { pubkeys: [pubkey] } })).fee).toBe(0.000_001_41)
  expect((await fund({ ...input, weight: 272 + 400 })).fee).toBe(0.000_002_41)
})

test('a comment follows its payment through a fee bump, and the replaced payment can be abandoned', async () => {
  const regtest = await startFunded()
  const first = await regtest.rpc<string>('sendtoaddress', someone, 1, 'rent', 'Alice')
  const { txid } = await regtest.rpc<Answer>('bumpfee', first, { replaceable: false })
  expect(await regtest.rpc('gettransaction', txid)).toMatchObject({
    comment: 'rent',
    to: 'Alice',
    replaces_txid: first,
    'bip125-replaceable': 'no',
  })
  await expect(regtest.rpc('abandontransaction', txid)).rejects.toThrow('not eligible')
  await regtest.rpc('abandontransaction', first)
  expect(await regtest.rpc('gettransaction', first)).toMatchObject({
    replaced_by_txid: txid,
    details: [{ abandoned: true }],
  })
})

test('sendall with send_max leaves the coins that cost more than they are worth', async () => {
  const regtest = await start()
  const address = await regtest.rpc<string>('getnewaddress', 'savings')
  for (const value of [600, coin]) await regtest.faucet(address, value)
  await regtest.mine()
  const options = { send_max: true, add_to_wallet: false, locktime: 7 }
  const { hex } = await regtest.rpc<Answer>('sendall', [someone], null, null, 10, options)
  expect(await regtest.rpc('decoderawtransaction', hex)).toMatchObject({ locktime: 7, vin: [{}] })
  expect(await regtest.rpc('simulaterawtransaction', [hex])).toEqual({ balance_change: -1 })
  expect(await regtest.rpc('listreceivedbylabel')).toEqual([
    { amount: 1.000_006, confirmations: 1, label: 'savings' },
  ])
})

test('two wallets sign the PSBT that joins their payments', async () => {
  const regtest = await start()
  const owners = [await newWallet(regtest, 'one'), await newWallet(regtest, 'other')]
  for (const call of owners) await regtest.faucet(await call('getnewaddress'), coin)
  await regtest.mine()
  const parts = await Promise.all(
    owners.map(async (call) => (await call('walletcreatefundedpsbt', [], outputs)).psbt),
  )
  await expect(regtest.rpc('joinpsbts', [parts[0], parts[0]])).rejects.toThrow(
    'exists in multiple PSBTs',
  )
  let psbt = await regtest.rpc<string>('joinpsbts', parts)
  expect(await regtest.rpc('analyzepsbt', psbt)).toMatchObject({
    inputs: [{ missing: { signatures: [expect.any(String)] } }, {}],
  })
  for (const call of owners) psbt = (await call('walletprocesspsbt', psbt)).psbt
  await regtest.send((await regtest.rpc<Answer>('finalizepsbt', psbt)).hex)
  expect(regtest.balance(someone)).toBe(0.2 * coin)
})

test("a wallet follows the node's settings", async () => {
  const wallet = {
    addressType: 'p2sh-segwit',
    changeType: 'legacy',
    replaceable: false,
    maxFee: 1_000,
    feeRate: 2_000,
  } as const
  const regtest = await start({ seed: 1, wallet })
  const address = await regtest.rpc<string>('getnewaddress')
  expect(await regtest.rpc('getaddressinfo', address)).toMatchObject({
    embedded: { witness_version: 0 },
  })
  await regtest.faucet(address, coin)
  await regtest.mine()
  await expect(regtest.rpc('send', outputs, null, null, 10)).rejects.toThrow('Fee exceeds maximum')
  const { txid } = await regtest.rpc<Answer>('send', outputs)
  expect(await regtest.rpc('gettransaction', txid)).toMatchObject({
    fee: -0.000_003_34,
    'bip125-replaceable': 'no',
  })
  expect(await regtest.rpc('listaddressgroupings')).toEqual([
    [
      [address, 0, ''],
      [expect.stringMatching(/^[mn]/), 0.899_996_66],
    ],
  ])
})

test('send locks a payment to the tip, unless it is given a lock time', async () => {
  const regtest = await startFunded()
  const lockTimeWith = async (options: object) => {
    const { txid } = await regtest.rpc<Answer>('send', { [someone]: 1 }, null, null, null, options)
    return regtest.node.transaction(txid)?.lockTime
  }
  expect([await lockTimeWith({}), await lockTimeWith({ locktime: 0 })]).toEqual([regtest.height, 0])
})
