import { scaled } from '@quorate/primitives/testing/scaled'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { withChecksum } from '../../descriptors/checksum.ts'
import type { RpcError } from '../../rpc-error.ts'
import { type Answer, coin, someone, start, startFunded } from '../../testing/started.ts'
import { methods } from './index.ts'

// The keys of Bitcoin Core's functional tests, so that the expected results are known.
const privateKey = 'cUeKHd5orzT3mz8P9pxyREHfsWtVfgsfDjiZZBcjUBAaGk1BTj7N'
const tprv =
  'tprv8ZgxMBicQKsPd7Uf69XL1XwhmjHopUGep8GuEiJDZmbQz6o58LninorQAfcKZWARbtRtfnLcJ5MQ2AtHcQJCCRUcMRvmDUjyEmNUWwx8UbK'

test("a message signature matches Bitcoin Core's", async () => {
  const regtest = await start()
  const [address, message] = ['mpLQjfK79b7CCV4VMJWEWAj5Mpx8Up5zxB', 'This is just a test message']
  const signature =
    'INbVnW4e6PeRmsv2Qgu8NuopvrVjkcxob+sX8OcZG0SALhWybUjzMLPdAsXI46YZGb0KQTRii+wWIQzRpG/U+S0='
  await regtest.rpc('importprivkey', privateKey)
  expect(await regtest.rpc('signmessage', address, message)).toBe(signature)
  expect(await regtest.rpc('verifymessage', address, signature, message)).toBe(true)
  expect(await regtest.rpc('verifymessage', address, signature, 'another')).toBe(false)
})

describe('a descriptor', () => {
  test('derives the same addresses as Bitcoin Core, also from its public key', async () => {
    const regtest = await start()
    const address = 'bcrt1qjqmxmkpmxt80xz4y3746zgt0q3u3ferr34acd5'
    expect(await regtest.rpc('deriveaddresses', `wpkh(${tprv}/1/1/0)#t6wfjs64`)).toEqual([address])
    const { descriptor: desc } = await regtest.rpc<Answer>(
      'getdescriptorinfo',
      `wpkh(${tprv}/1/1/*)`,
    )
    expect(desc).toMatch(/^wpkh\(tpubD6NzVbkrYhZ4/)
    await regtest.mine(2, address)
    expect(await regtest.rpc('scantxoutset', 'start', [{ desc, range: 2 }])).toMatchObject({
      total_amount: 100,
    })
  })

  test('combo() gives a wallet the coins of every script of one key', async () => {
    const regtest = await start()
    const desc = withChecksum(`combo(${privateKey})`)
    const addresses = await regtest.rpc<string[]>('deriveaddresses', desc)
    expect(addresses.map((address) => address[0])).toEqual(['m', 'b', '2'])
    for (const address of addresses) await regtest.mine(1, address)
    await regtest.rpc('generatetodescriptor', 1, `pk(${privateKey})`)
    await regtest.rpc('importdescriptors', [{ desc, timestamp: 'now' }])
    expect(await regtest.rpc('getbalances')).toMatchObject({ mine: { immature: 200 } })
  })

  test.for([
    ['raw(51)', 'Missing checksum'],
    ['raw(51)#00000000', 'does not match'],
    [`wsh(wpkh(${tprv}))`, 'Can only have wpkh()'],
    [`sh(multi(2,${tprv}))`, 'threshold'],
    [`pkh(${tprv}/2147483648)`, 'out of range'],
    [`pkh(x${tprv.slice(1)})`, 'main network'],
    ['pkh(KwDiBf89QgGbjEhKnhXJuH7LrciVrZi3qYjgd9M7rFU73sVHnoWn)', 'main network'],
  ] as const)('is refused with the reason: %#', async ([text, reason]) => {
    const checked = text.startsWith('raw') ? text : withChecksum(text)
    await expect((await start()).rpc('deriveaddresses', checked)).rejects.toMatchObject({
      code: -5,
      message: expect.stringContaining(reason),
    })
  })
})

test('a block matches its template and statistics, and proves any of its transactions', async () => {
  const regtest = await startFunded()
  const ids: string[] = []
  for (const rate of [10, 3, 2, 1])
    ids.push((await regtest.rpc<Answer>('send', { [someone]: 1 }, null, null, rate)).txid)
  const template = await regtest.rpc<{ default_witness_commitment: string }>('getblocktemplate', {
    rules: ['segwit'],
  })
  expect(template).toMatchObject({
    coinbasevalue: 50 * coin + 16 * 141,
    transactions: [[], [1], [2], [3]].map((depends) => ({ depends })),
  })
  const waiting = regtest.rpc('waitfornewblock')
  const [hash] = await regtest.mine()
  expect(await waiting).toEqual({ hash, height: 102 })
  expect(await regtest.rpc('getblock', hash, 0)).toContain(template.default_witness_commitment)
  expect(await regtest.rpc('getblockstats', 102)).toMatchObject({
    txs: 5,
    swtxs: 4,
    minfee: 141,
    medianfee: 352,
    avgfeerate: 4,
    maxfeerate: 10,
  })
  expect(await regtest.rpc('getchaintxstats', 2)).toMatchObject({
    txcount: 107,
    window_tx_count: 6,
  })
  await fc.assert(
    fc.asyncProperty(fc.subarray(ids, { minLength: 1 }), async (some) => {
      const proof = await regtest.rpc<string>('gettxoutproof', some)
      expect(await regtest.rpc('verifytxoutproof', proof)).toEqual(some)
      expect(
        await regtest.rpc('verifytxoutproof', `${proof.slice(0, 170)}00000000${proof.slice(178)}`),
      ).toEqual([])
    }),
    { numRuns: 20 },
  )
})

test('given arbitrary arguments, every method returns a result or an argument error', async () => {
  const regtest = await startFunded()
  const txid = await regtest.rpc<string>('sendtoaddress', someone, 1)
  const { psbt, hex } = await regtest.rpc<Answer>('send', { [someone]: 1 }, null, null, 1, {
    psbt: true,
  })
  const text = fc.constantFrom(
    someone,
    txid,
    hex,
    psbt,
    privateKey,
    regtest.node.tip.id,
    withChecksum(`wsh(multi(1,${tprv}))`),
  )
  const changed = fc
    .tuple(text, fc.nat(300), fc.constantFrom('', '0', 'f', ')'))
    .map(([whole, index, put]) => whole.slice(0, index) + put + whole.slice(index + 1))
  const plain = fc.oneof(
    text,
    changed,
    fc.constantFrom(null, true, '', -1, 0, 1, 0.5, 1e30, {}, { txid, vout: 0 }, { [someone]: 1 }),
  )
  // These methods dial, block, stop the node, or unload the wallet that the others need.
  const names = Object.keys(methods).filter(
    (name) => !/^(addnode|stop|waitfor|fillblocks|(create|unload)wallet)/.test(name),
  )
  const values = fc.array(fc.oneof(plain, plain, fc.array(plain, { maxLength: 2 })), {
    maxLength: 3,
  })
  await fc.assert(
    fc.asyncProperty(fc.constantFrom(...names), values, async (name, args) => {
      const taken = args.slice(0, methods[name]?.parameters.length)
      const complaint = await regtest.rpc(name, ...taken).then(
        () => '',
        ({ message }: RpcError) => message,
      )
      expect(complaint).not.toMatch(
        /undefined|Cannot read|is not a function|not iterable|array length|call stack/,
      )
    }),
    { numRuns: scaled(1_000) },
  )
})

test('getrpcinfo lists the calls that have not returned', async () => {
  const regtest = await start()
  const waiting = regtest.rpc('waitforblockheight', 1)
  expect(await regtest.rpc('getrpcinfo')).toMatchObject({
    active_commands: [{ method: 'waitforblockheight' }, { method: 'getrpcinfo' }],
  })
  await regtest.mine()
  await waiting
  expect(await regtest.rpc('getrpcinfo')).toMatchObject({
    active_commands: [{ method: 'getrpcinfo' }],
  })
})
