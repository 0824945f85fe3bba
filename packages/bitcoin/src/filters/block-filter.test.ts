import { hash } from 'node:crypto'
import { decodeBlock, hashOf, nullIdentifier } from '@quorate/bitcoin-rules'
import { ifPresent } from '@quorate/primitives/testing/outside-data'
import { fromHex, toHex } from '@quorate/protocol-api'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { answerFilterRequest, type FilterRequest } from '../p2p/filter-messages.ts'
import { someone, start } from '../testing/started.ts'
import { cases } from '../vectors/testing/reference-vectors.ts'
import { buildFilter, scriptsOf } from './block-filter.ts'
import { encodeSet, matchesAny } from './golomb-coded-set.ts'

type Vector = [
  height: number,
  id: string,
  block: string,
  spent: string[],
  previous: string,
  filter: string,
  header: string,
]

const vectors = cases('blockfilters.json') as readonly Vector[] | undefined

test.skipIf(vectors === undefined)(`the vectors of BIP 158 ${ifPresent}`, () => {
  for (const [, id, block, spent, previous, filter, header] of vectors ?? []) {
    const built = buildFilter(
      id,
      scriptsOf(
        decodeBlock(fromHex(block)),
        spent.map((hex) => fromHex(hex)),
      ),
      previous,
    )
    expect([toHex(built.bytes), built.header]).toEqual([filter, header])
  }
})

test('a set matches each of its items', () => {
  const items = fc.uniqueArray(fc.uint8Array({ minLength: 1 }), { selector: String, maxLength: 30 })
  fc.assert(
    fc.property(items, (all) => {
      const set = encodeSet([1, 2, 3, 4], all)
      return all.every((item) => matchesAny([1, 2, 3, 4], set, [item]))
    }),
  )
})

test('filters find payments, follow reorgs, and remain for the old branch', async () => {
  const regtest = await start()
  const scan = async (options = {}) =>
    (
      await regtest.rpc<{ relevant_blocks: string[] }>(
        'scanblocks',
        'start',
        [`addr(${someone})`],
        0,
        null,
        'basic',
        options,
      )
    ).relevant_blocks
  await regtest.faucet(someone, 1_000)
  const [first] = await regtest.mine(2)
  const filter = await regtest.rpc('getblockfilter', first)
  expect([await scan(), await scan({ filter_false_positives: true })]).toEqual([[first], [first]])
  await regtest.reorg(2)
  expect(await scan()).toEqual([])
  const blocks = await regtest.mine()
  expect(await scan()).toEqual(blocks)
  expect(await regtest.rpc('getblockfilter', first)).toEqual(filter)
  await expect(regtest.rpc('getblockfilter', first, 'extended')).rejects.toThrow(
    'Unknown filtertype',
  )
})

test('a peer gets filters that match their hashes and checkpoints, within the limits', async () => {
  const regtest = await start()
  const stop = (await regtest.mine(1_000)).at(-1) as string
  const ask = (kind: FilterRequest['kind'], startHeight: number, last = stop) =>
    answerFilterRequest(regtest.node, { kind, filterType: 0, startHeight, stop: last })?.map(
      ({ parts }) => Buffer.concat(parts.slice(2)),
    )
  const sha256d = (bytes: Uint8Array) => hash('sha256', hash('sha256', bytes, 'buffer'), 'buffer')
  const [filter, headers] = [ask('getcfilters', 1_000)?.[0], ask('getcfheaders', 1_000)?.[0]] as [
    Buffer,
    Buffer,
  ]
  const [previous, filterHash] = [headers.subarray(0, 32), headers.subarray(33)]
  expect(sha256d(filter.subarray(1))).toEqual(filterHash)
  const checkpoint = sha256d(Buffer.concat([filterHash, previous]))
  expect(ask('getcfcheckpt', 0)).toEqual([Buffer.concat([Uint8Array.of(1), checkpoint])])
  const { header } = await regtest.rpc<{ header: string }>('getblockfilter', stop)
  expect(Buffer.from(hashOf(header))).toEqual(checkpoint)
  expect(ask('getcfilters', 1)).toHaveLength(1_000)
  for (const refused of [
    ask('getcfilters', 0),
    ask('getcfheaders', 1_001),
    ask('getcfilters', 0, nullIdentifier),
  ])
    expect(refused).toBeUndefined()
})
