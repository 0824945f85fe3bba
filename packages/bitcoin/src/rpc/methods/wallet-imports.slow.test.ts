import { hash } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { toHex } from '@quorate/protocol-api'
import { expect, onTestFinished, test } from 'vitest'
import { withChecksum } from '../../descriptors/checksum.ts'
import { masterKeyOf } from '../../keys/extended-key.ts'
import { decodePsbt, encodePsbt } from '../../psbt/psbt.ts'
import type { Regtest } from '../../regtest.ts'
import { type Answer, coin, newWallet, someone, start } from '../../testing/started.ts'

const keyOf = (seed: number) => {
  const { privateExtendedKey: secret, publicExtendedKey: known } = masterKeyOf(
    new Uint8Array(32).fill(seed),
  )
  return { secret, known }
}
const [a, b, c] = [keyOf(1), keyOf(2), keyOf(3)]
const outputs = { [someone]: 0.999 }

/** A blank wallet that has imported this descriptor. */
async function importing(regtest: Regtest, name: string, text: string, fields = {}) {
  const call = await newWallet(regtest, name, false, true)
  const request = { desc: withChecksum(text), timestamp: 'now', ...fields }
  expect(await call('importdescriptors', [request])).toMatchObject([{ success: true }])
  return call
}

/** Pays a coin to a descriptor's only address, and confirms it. */
async function coinOf(regtest: Regtest, text: string) {
  const [address = ''] = await regtest.rpc<string[]>('deriveaddresses', withChecksum(text))
  const txid = await regtest.faucet(address, coin)
  await regtest.mine()
  return { txid, vout: 0 }
}

test.for([
  ['rawtr()', `rawtr(${a.secret})`],
  ['the key path of a tree', `tr(${a.secret},pk(${b.known}))`],
  [
    'a leaf',
    `tr(${a.known},{pk(${b.known}),{multi_a(2,${b.secret},${a.known},${c.secret}),pk(${a.known}/1)}})`,
  ],
  ['miniscript', `wsh(or_d(pk(${a.known}),pkh(${b.secret})))`],
  ['miniscript within P2SH', `sh(wsh(and_v(v:pk(${a.secret}),pk(${b.secret}))))`],
] as const)('a wallet spends %s, and pays the fee rate for its size', async ([, text]) => {
  const regtest = await start()
  const call = await importing(regtest, 'one', text)
  await coinOf(regtest, text)
  const txid = await call<string>('sendtoaddress', someone, 1, '', '', true)
  const { vsize, fees } = await regtest.rpc<{ vsize: number; fees: { base: number } }>(
    'getmempoolentry',
    txid,
  )
  expect(Math.round(fees.base * coin)).toBeGreaterThanOrEqual(vsize)
})

test('a time-locked branch is signed only if the input waits for it', async () => {
  const regtest = await start()
  const text = `wsh(or_d(pk(${a.known}),and_v(v:pk(${b.secret}),older(2))))`
  const [call, input] = [await importing(regtest, 'one', text), await coinOf(regtest, text)]
  const sign = async (sequence: number) =>
    call(
      'signrawtransactionwithwallet',
      await regtest.rpc('createrawtransaction', [{ ...input, sequence }], outputs),
    )
  expect(await sign(1)).toMatchObject({ complete: false })
  await regtest.mine()
  expect(regtest.confirmations(await regtest.send((await sign(2)).hex))).toBe(0)
})

test('sendtoaddress cannot sign for a time-locked coin, and says so as Bitcoin Core does', async () => {
  const regtest = await start()
  const text = `wsh(and_v(v:older(3),pk(${a.secret})))`
  const call = await importing(regtest, 'one', text)
  await coinOf(regtest, text)
  await expect(call('sendtoaddress', someone, 1, '', '', true)).rejects.toMatchObject({
    code: -6,
    message: expect.stringContaining('Signing transaction failed'),
  })
})

test('two wallets sign a leaf in a PSBT that also brings a preimage', async () => {
  const regtest = await start()
  const preimage = new Uint8Array(32).fill(7)
  const digest = toHex(hash('sha256', preimage, 'buffer'))
  const textOf = (one: string, other: string) =>
    `tr(${c.known},and_v(v:pk(${one}),and_v(v:pk(${other}),sha256(${digest}))))`
  const one = await importing(regtest, 'one', textOf(a.secret, b.known))
  const other = await importing(regtest, 'other', textOf(a.known, b.secret))
  const input = await coinOf(regtest, textOf(a.known, b.known))
  const half = await one('walletprocesspsbt', await regtest.rpc('createpsbt', [input], outputs))
  expect(await regtest.rpc('decodepsbt', half.psbt)).toMatchObject({
    inputs: [{ taproot_script_path_sigs: [{}], taproot_scripts: [{ leaf_ver: 0xc0 }] }],
  })
  expect(await other('walletprocesspsbt', half.psbt)).toMatchObject({ complete: false })
  const psbt = decodePsbt(half.psbt)
  psbt.inputs[0]?.set(`0b${digest}`, preimage)
  const { hex } = await other<Answer>('walletprocesspsbt', encodePsbt(psbt))
  expect(regtest.confirmations(await regtest.send(hex))).toBe(0)
})

test.for([
  ['miniscript within P2SH', `sh(wsh(and_v(v:pkh(${a.known}),pk(${b.known}))))`],
  ['a leaf', `tr(${c.known},{pk(${c.known}/1),multi_a(2,${a.known},${c.known},${b.known})})`],
  ['the key path of a tree', `tr(${b.known},pk(${c.known}))`],
  ['rawtr()', `rawtr(${b.known})`],
  ['a multisig of 20 keys', `wsh(sortedmulti(2,${a.known},${b.known}${`,${c.known}`.repeat(18)}))`],
] as const)('wallets that have only a key sign %s, and anybody finalizes it', async ([, text]) => {
  const regtest = await start()
  const empty = await regtest.rpc('createpsbt', [await coinOf(regtest, text)], outputs)
  let psbt = await regtest.rpc<string>('utxoupdatepsbt', empty, [text])
  for (const { secret } of [a, b]) {
    expect(await regtest.rpc('analyzepsbt', psbt)).toMatchObject({ next: 'signer' })
    expect(await regtest.rpc('finalizepsbt', psbt)).toMatchObject({ complete: false })
    const call = await importing(regtest, secret.slice(-8), `wpkh(${secret})`)
    psbt = (await call('walletprocesspsbt', psbt, true, 'DEFAULT', true, false)).psbt
  }
  expect(await regtest.rpc('analyzepsbt', psbt)).toMatchObject({ next: 'finalizer' })
  const { hex } = await regtest.rpc<Answer>('finalizepsbt', psbt)
  expect(regtest.confirmations(await regtest.send(hex))).toBe(0)
})

test('the second path of a multipath descriptor is for change', async () => {
  const regtest = await start()
  const text = `wpkh(${a.secret}/<0;1>/*)`
  const call = await importing(regtest, 'one', text, { active: true, range: 1 })
  expect(await regtest.rpc('deriveaddresses', withChecksum(text), 0)).toEqual([
    [await call('getnewaddress')],
    [await call('getrawchangeaddress')],
  ])
})

test('a wallet finds payments within the gap limit, and issues the address after them', async () => {
  const regtest = await start()
  const { parent_desc: desc } = await regtest.rpc<{ parent_desc: string }>(
    'getaddressinfo',
    await regtest.rpc('getnewaddress'),
  )
  const addresses = await regtest.rpc<string[]>('deriveaddresses', desc, 41)
  await regtest.faucet(addresses[40] as string, coin)
  await regtest.mine()
  expect(await regtest.rpc('getbalance')).toBe(0)
  await regtest.faucet(addresses[20] as string, coin)
  await regtest.mine()
  expect(await regtest.rpc('getbalance')).toBe(2)
  expect(await regtest.rpc('getnewaddress')).toBe(addresses[41])
})

test('keypoolrefill finds a payment beyond the gap, and a smaller keypool does not lose it', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-keypool-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const first = await start({ directory, wallet: { keypoolSize: 3 } })
  const desc = withChecksum(`wpkh(${a.secret}/*)`)
  await first.rpc('importdescriptors', [{ desc, timestamp: 'now', active: true }])
  const addresses = await first.rpc<string[]>('deriveaddresses', desc, 8)
  for (const index of [4, 7]) await first.faucet(addresses[index] as string, coin)
  await first.mine()
  expect(await first.rpc('getwalletinfo')).toMatchObject({ keypoolsize: 12, txcount: 0 })
  await first.rpc('keypoolrefill', 5)
  await first.stop()
  const second = await start({ directory, wallet: { keypoolSize: 1 } })
  expect(await second.rpc('getbalance')).toBe(2)
  expect(await second.rpc('getnewaddress')).toBe(addresses[8])
})

test('a descriptor with hardened steps is exported in a form that a watch-only wallet can derive', async () => {
  const regtest = await start()
  const call = await importing(regtest, 'one', `tr(${a.secret}/86'/1h/0/*)`, {
    active: true,
    range: 1,
  })
  const { descriptors } = await call<{ descriptors: { desc: string }[] }>('listdescriptors')
  expect(descriptors[0]?.desc).toMatch(/^tr\(\[\w{8}\/86h\/1h\]tpub\w+\/0\/\*\)#/)
  const watcher = await newWallet(regtest, 'watcher', true)
  await watcher('importdescriptors', descriptors)
  expect(await watcher('getnewaddress')).toBe(await call('getnewaddress'))
})

test('an import warns of missing private keys, and cannot shrink a range', async () => {
  const text = `wsh(multi(1,${a.secret}/*,${b.known}/*))`
  const call = await importing(await start(), 'one', text, { range: 2 })
  const requests = [3, 2].map((range) => ({ desc: withChecksum(text), timestamp: 'now', range }))
  expect(await call('importdescriptors', requests)).toMatchObject([
    { success: true, warnings: [expect.stringContaining('Not all private keys')] },
    { success: false, error: { code: -4, message: expect.stringContaining('range = [0,3]') } },
  ])
})

test("a wallet's master key gives another wallet the same descriptors", async () => {
  const regtest = await start({ seed: 1, wallet: { keypoolSize: 1 } })
  const seeded = await newWallet(regtest, 'seeded')
  const [master, ...others] = await seeded<{ xpub: string; xprv: string }[]>('gethdkeys', {
    private: true,
  })
  expect(others).toEqual([])
  await expect(seeded('createwalletdescriptor', 'bech32m')).rejects.toThrow('already exists')
  const copy = await importing(regtest, 'copy', `pk(${master?.xprv})`)
  await expect(copy('createwalletdescriptor', 'bech32m')).rejects.toThrow("specify with 'hdkey'")
  await copy('createwalletdescriptor', 'bech32m', { hdkey: master?.xpub })
  expect(await copy('getnewaddress')).toBe(await seeded('getnewaddress', '', 'bech32m'))
  expect(await copy('gethdkeys')).toEqual([
    {
      xpub: master?.xpub,
      has_private: true,
      descriptors: [false, true, true].map((active) => ({ desc: expect.any(String), active })),
    },
  ])
})
