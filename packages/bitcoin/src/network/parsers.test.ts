import {
  Block,
  decodeHeader,
  encodeBlock,
  encodeHeader,
  fast,
  maxMoney,
} from '@quorate/bitcoin-rules'
import { DecodeError, toHex } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { decodeAddresses, encodeAddresses } from '../discovery/address-message.ts'
import { findNonce } from '../node/regtest-machine.ts'
import { SeededRandom } from '../node/seeded-random.ts'
import { formatCoins, parseCoins } from './coin-amount.ts'
import { draftGenesis, spacingOf } from './genesis.ts'
import { checkName, decodeName } from './miner-name.ts'
import { decodeNodeInfo, encodeNodeInfo } from './node-info.ts'

const random = new SeededRandom('parsers')
const below = (limit: number) => Math.floor(random.next() * limit)

test("an addr message has Bitcoin's layout", () => {
  const { payload } = encodeAddresses([{ host: '10.0.0.1', port: 8_333 }], 0x4d10_15e2)
  expect(toHex(payload)).toBe(
    '01 e215104d 0900000000000000 00000000000000000000ffff0a000001 208d'.replaceAll(' ', ''),
  )
})

test('any address survives decoding and encoding', () => {
  for (let i = 0; i < 1_000; i += 1) {
    const payload = Buffer.from(encodeAddresses([{ host: '::', port: below(65_536) }], 1).payload)
    for (let group = 0; group < 8; group += 1)
      payload.writeUInt16BE([0xffff, below(65_536)][below(6)] ?? 0, 13 + 2 * group)
    expect(toHex(encodeAddresses(decodeAddresses(payload), 1).payload)).toBe(toHex(payload))
  }
})

test('a damaged nodeinfo is refused, or its genesis block still commits to the spacing', () => {
  const draft = draftGenesis(7, 2, 1_800_000_000)
  const header = encodeHeader(draft.header)
  findNonce(header)
  const genesis = new Block(decodeHeader(header), draft.transactions)
  const fields = {
    name: 'zoë',
    port: 40_000,
    sideProof: fast.genesis.id,
    timeSeconds: 5,
    hasChain: true,
    tip: genesis.id,
    height: 9,
  }
  const { payload } = encodeNodeInfo({ genesis, ...fields })
  expect(decodeNodeInfo(payload)).toMatchObject(fields)
  expect([spacingOf(genesis), spacingOf(fast.genesis)]).toEqual([7, undefined])
  const bodyOf = (block: Block) => toHex(encodeBlock(block).subarray(80))
  for (let i = 0; i < 1_000; i += 1) {
    const damaged = Uint8Array.from(payload).with(below(payload.length), below(256))
    try {
      const read = decodeNodeInfo(damaged.subarray(0, below(4 * payload.length))).genesis
      if (spacingOf(read) !== undefined) expect(bodyOf(read)).toBe(bodyOf(genesis))
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error
    }
  }
})

test('an amount is read exactly, or refused', () => {
  for (let i = 0; i < 1_000; i += 1) {
    const unit = 10 ** below(15)
    const satoshis = (1 + below(maxMoney / unit)) * unit
    expect(parseCoins(formatCoins(satoshis))).toBe(satoshis)
  }
  for (const text of ['', '0', '-1', '1,5', '1e3', '0x10', '0.000000001', '21000001', '1.'])
    expect(() => parseCoins(text), text).toThrow('is not an amount')
})

test('a name cannot control a terminal', () => {
  expect(decodeName(Buffer.from('a\u001b[2J\n\u202eb'))).toBe('a\ufffd[2J\ufffd\ufffdb')
  for (const name of ['', ' a', 'a\tb', 'é'.repeat(17)])
    expect(() => checkName(name)).toThrow(RangeError)
  expect(() => checkName('<b>Zoë & 李</b>')).not.toThrow()
})
