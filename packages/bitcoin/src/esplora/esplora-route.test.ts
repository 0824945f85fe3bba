import { hash } from 'node:crypto'
import type { Transaction } from '@quorate/bitcoin-rules'
import { rootOfBranch } from '@quorate/bitcoin-rules/testing/root-of-branch'
import { fromHex } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { addressOf } from '../keys/address.ts'
import type { Regtest } from '../regtest.ts'
import { scriptFrom } from '../rpc/argument-decoding.ts'
import { transactionHex } from '../rpc/transaction-view.ts'
import { anyone, spend } from '../testing/spendable-node.ts'
import { type Answer, someone, start, startFunded } from '../testing/started.ts'
import { scriptAsm } from './script-asm.ts'

async function text(regtest: Regtest, path: string, body?: string): Promise<string> {
  const response = await fetch(
    `${regtest.esploraUrl}/${path}`,
    body ? { method: 'POST', body } : {},
  )
  return (response.ok ? '' : `${response.status} `) + (await response.text())
}

async function json<Value>(regtest: Regtest, path: string): Promise<Value> {
  return JSON.parse(await text(regtest, path))
}

test('a payment moves from the mempool to a block, and back in a reorg', async () => {
  const regtest = await start()
  const txid = await regtest.faucet(someone, 7_000)
  const pending = { txid, vout: 0, value: 7_000, status: { confirmed: false } }
  expect(await json(regtest, `address/${someone}/utxo`)).toEqual([pending])
  expect(await json(regtest, 'mempool/txids')).toEqual([txid])
  const [block = ''] = await regtest.mine()
  const { header } = regtest.node.tip
  const status = { confirmed: true, block_height: 102, block_hash: block, block_time: header.time }
  const shown = await json<{ vin: { txid: string }[]; vout: object[] }>(regtest, `tx/${txid}`)
  expect(shown).toMatchObject({ txid, status, vin: [{ prevout: { value: 50e8 } }] })
  expect(shown.vout[0]).toEqual({
    scriptpubkey: '0014751e76e8199196d454941c45d1b3a323f1433bd6',
    scriptpubkey_asm: 'OP_0 OP_PUSHBYTES_20 751e76e8199196d454941c45d1b3a323f1433bd6',
    scriptpubkey_type: 'v0_p2wpkh',
    scriptpubkey_address: someone,
    value: 7_000,
  })
  const parent = shown.vin[0]?.txid
  expect(await json(regtest, `tx/${parent}/outspends`)).toEqual([
    { spent: true, txid, vin: 0, status },
  ])
  const { merkle, pos } = await json<{ merkle: string[]; pos: number }>(
    regtest,
    `tx/${txid}/merkle-proof`,
  )
  expect(rootOfBranch(txid, pos, merkle)).toBe(header.merkleRoot)
  const proof = await text(regtest, `tx/${txid}/merkleblock-proof`)
  expect(await regtest.rpc('verifytxoutproof', proof)).toEqual([txid])
  expect(await json(regtest, `block/${block}/txs`)).toMatchObject([
    { fee: 0, vin: [{ is_coinbase: true, prevout: null, vout: 0xffff_ffff }] },
    { txid },
  ])

  await regtest.reorg(1)
  expect(await json(regtest, `block/${block}/status`)).toMatchObject({ in_best_chain: false })
  expect(await json(regtest, `address/${someone}/utxo`)).toEqual([pending])
  expect(await json(regtest, `address/${someone}`)).toMatchObject({
    chain_stats: { tx_count: 0, funded_txo_sum: 0 },
    mempool_stats: { tx_count: 1, funded_txo_sum: 7_000, spent_txo_count: 0 },
  })
})

test('blocks and histories come in pages, newest first', async () => {
  const regtest = await start()
  const blocks = await regtest.mine(30, someone)
  const ids = async (path: string) =>
    (await json<Partial<Answer & { id: string }>[]>(regtest, path)).map(
      ({ id, txid }) => id ?? txid,
    )
  expect(await ids('blocks')).toEqual(blocks.slice(-10).reverse())
  expect(await ids('blocks/1')).toEqual([blocks[0], await text(regtest, 'block-height/0')])
  const history = `scripthash/${hash('sha256', scriptFrom(someone))}/txs`
  const first = await ids(history)
  const second = await ids(`${history}/chain/${first.at(-1)}`)
  expect([first.length, second.length]).toEqual([25, 5])
  expect(second.at(-1)).toBe(await text(regtest, `block/${blocks[0]}/txid/0`))
  expect(await ids(`${history}/chain/${second.at(-1)}`)).toEqual([])
})

test('a broadcast returns the txid, or the code and reason of Bitcoin Core', async () => {
  const regtest = await startFunded()
  const { hex, txid } = await regtest.rpc<Answer>('send', { [someone]: 1 }, null, null, null, {
    add_to_wallet: false,
  })
  expect(await text(regtest, 'tx', hex)).toBe(txid)
  await regtest.mine()
  expect(await text(regtest, 'tx', hex)).toMatch(/^400 sendrawtransaction RPC error: {"code":-27,/)
})

test('a package takes a parent without a fee into the mempool', async () => {
  const regtest = await start()
  const funding = regtest.node.transaction(
    await regtest.faucet(addressOf(anyone, 'regtest') as string, 9_000),
  )
  await regtest.mine()
  const parent = spend([[funding as Transaction, 0]], 0, { version: 3 })
  const child = spend([[parent, 0]], 1_000, { version: 3 })
  expect(await text(regtest, 'tx', transactionHex(parent))).toContain('min relay fee not met')
  const answer = await text(
    regtest,
    'txs/package',
    JSON.stringify([parent, child].map(transactionHex)),
  )
  expect(JSON.parse(answer)).toMatchObject({ package_msg: 'success' })
  expect(await json(regtest, 'mempool/txids')).toEqual([parent.id, child.id])
})

test.for([
  [`tx/${'0'.repeat(64)}`, '404 Transaction not found'],
  ['tx/xyz/hex', '400 Invalid hex string'],
  ['block-height/1', '404 Block not found'],
  ['block-height/-1', '400 Invalid number'],
  ['address/1BoatSLRHtKNngkdXEeobR76b53LETtpyT/utxo', '400 '],
  ['assets', '404 endpoint does not exist'],
] as const)('%s gets %s', async ([path, expected]) => {
  expect(await text(await start(), path)).toMatch(new RegExp(`^${expected}`))
})

test.for([
  [
    '76a90201028888ac',
    'OP_DUP OP_HASH160 OP_PUSHBYTES_2 0102 OP_EQUALVERIFY OP_EQUALVERIFY OP_CHECKSIG',
  ],
  ['4f52b1b2bb', 'OP_PUSHNUM_NEG1 OP_PUSHNUM_2 OP_CLTV OP_CSV OP_RETURN_187'],
  ['6a4c01ff05', 'OP_RETURN OP_PUSHDATA1 ff <push past end>'],
] as const)('the script %s is disassembled', ([hex, expected]) => {
  expect(scriptAsm(fromHex(hex))).toBe(expected)
})
