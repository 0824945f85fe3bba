import {
  Block,
  BlockHeader,
  encodeBlock,
  encodeHeader,
  maxMoney,
  meetsTarget,
  merkleRoot,
  Transaction,
  type TransactionFields,
  type TransactionOutput,
} from '@quorate/bitcoin-rules'
import { op } from '@quorate/bitcoin-rules/script'
import { toHex } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { inWitnessScriptHash } from '../../keys/output-scripts.ts'
import type { Regtest } from '../../regtest.ts'
import { type Answer, coin, someone, start } from '../../testing/started.ts'
import { inputOf } from '../../wallet/funding.ts'
import { blockFrom } from '../argument-decoding.ts'
import { transactionHex } from '../transaction-view.ts'

const anyone = Uint8Array.of(op[1])
const hexOf = (block: Block) => toHex(encodeBlock(block))
const paying = (value: number): TransactionOutput => ({ value, lockingScript: anyone })
const spending = (inputs: TransactionFields['inputs'], outputs: TransactionOutput[]) =>
  new Transaction({ version: 2, inputs, outputs, lockTime: 0 })

/** A block on top of the tip, which the node has not been given. */
async function nextBlock(regtest: Regtest, ...transactions: Transaction[]): Promise<Block> {
  const texts = transactions.map(transactionHex)
  return blockFrom((await regtest.rpc<Answer>('generateblock', 'raw(51)', texts, false)).hex)
}

/** The block with a changed coinbase or header, mined again. */
function changed(block: Block, fields: Partial<TransactionFields>, header: object = {}): Block {
  const coinbase = new Transaction({ ...(block.transactions[0] as Transaction), ...fields })
  for (let nonce = 0; ; nonce += 1) {
    const { root } = merkleRoot([coinbase.id])
    const mined = new BlockHeader({ ...block.header, merkleRoot: root, ...header, nonce })
    if (meetsTarget(mined.id, mined.bits)) return new Block(mined, [coinbase])
  }
}

test('a block whose witnesses have too many signature operations is refused', async () => {
  const regtest = await start()
  const first = await nextBlock(regtest)
  await regtest.rpc('submitblock', hexOf(first))
  await regtest.mine(100)
  const skipped = new Array<number>(199).fill(op.CHECKMULTISIG)
  const heavy = Uint8Array.of(op[0], op.IF, ...skipped, op.ENDIF, op[1])
  const funding = spending(
    [inputOf((first.transactions[0] as Transaction).id, 0)],
    Array.from({ length: 21 }, () => ({ value: 1_000, lockingScript: inWitnessScriptHash(heavy) })),
  )
  const inputs = funding.outputs.map((_, i) => ({ ...inputOf(funding.id, i), witness: [heavy] }))
  const transactions = [funding, spending(inputs, [paying(1)])]
  await expect(nextBlock(regtest, ...transactions)).rejects.toMatchObject({
    code: -25,
    message: 'TestBlockValidity failed: bad-blk-sigops',
  })
  await regtest.mine()
  await expect(regtest.rpc('reorg', 1, transactions.map(transactionHex))).rejects.toThrow(
    'the limit is 80000',
  )
  expect(regtest.height).toBe(102)
})

test('a transaction that is in a block twice spends its inputs twice', async () => {
  const regtest = await start()
  const hex = await regtest.rpc<string>('getrawtransaction', await regtest.faucet(someone, coin))
  await expect(regtest.rpc('generateblock', 'raw(51)', [hex, hex])).rejects.toThrow(
    'bad-txns-inputs-missingorspent',
  )
})

test('a block beside the tip is inconclusive, and its child is checked when it is connected', async () => {
  const regtest = await start()
  const sibling = await nextBlock(regtest)
  await regtest.mine()
  const outputs = [paying(51 * coin)]
  const greedy = changed(await nextBlock(regtest), { outputs }, { previous: sibling.id })
  const child = changed(greedy, {}, { previous: greedy.id })
  const verdicts: unknown[] = []
  for (const block of [sibling, sibling, greedy, greedy, child])
    verdicts.push(await regtest.rpc('submitblock', hexOf(block)))
  expect(verdicts).toEqual([
    'inconclusive',
    'duplicate',
    'bad-cb-amount',
    'duplicate-invalid',
    'bad-prevblk',
  ])
})

test('a coinbase with a witness commitment gets its reserved value', async () => {
  const regtest = await start()
  await regtest.mine(432)
  const block = await nextBlock(regtest)
  const { inputs } = block.transactions[0] as Transaction
  const bare = changed(block, { inputs: inputs.map((input) => ({ ...input, witness: [] })) })
  expect(hexOf(bare)).not.toBe(hexOf(block))
  expect(await regtest.rpc('submitblock', hexOf(bare))).toBeNull()
  expect(await regtest.rpc('getblock', block.id, 0)).toBe(hexOf(block))
})

test.for([
  [null, {}, {}],
  ['bad-txns-vout-negative', { outputs: [paying(-1)] }, {}],
  ['bad-txns-vout-toolarge', { outputs: [paying(maxMoney + 1)] }, {}],
  ['bad-txns-txouttotal-toolarge', { outputs: [paying(maxMoney), paying(1)] }, {}],
  ['bad-cb-amount', { outputs: [paying(51 * coin)] }, {}],
  ['bad-version(0x00000001)', {}, { version: 1 }],
  ['time-too-old', {}, { time: 1 }],
] as const)(
  'a proposal and a submission both get the verdict %s',
  async ([verdict, fields, header]) => {
    const regtest = await start()
    const data = hexOf(changed(await nextBlock(regtest), fields, header))
    expect(await regtest.rpc('getblocktemplate', { mode: 'proposal', data })).toBe(verdict)
    expect(regtest.height).toBe(0)
    expect(await regtest.rpc('submitblock', data)).toBe(verdict)
  },
)

test('a header is stored before its block, but not before its parent', async () => {
  const regtest = await start()
  const block = await nextBlock(regtest)
  const submit = ({ header }: Block) => regtest.rpc('submitheader', toHex(encodeHeader(header)))
  await expect(submit(changed(block, {}, { previous: block.id }))).rejects.toMatchObject({
    code: -25,
    message: `Must submit previous header (${block.id}) first`,
  })
  await submit(block)
  expect(await regtest.rpc('getchaintips')).toMatchObject([
    { status: 'headers-only' },
    { height: 0 },
  ])
  expect(await regtest.rpc('submitblock', hexOf(block))).toBeNull()
})

test('a long poll for a template ends with the next block', async () => {
  const regtest = await start()
  const rules = ['segwit']
  const { longpollid } = await regtest.rpc<{ longpollid: string }>('getblocktemplate', { rules })
  const polled = regtest.rpc('getblocktemplate', { rules, longpollid })
  await regtest.mine()
  expect(await polled).toMatchObject({ height: 2 })
})

test('mining ends when maxtries nonces have failed', async () => {
  const regtest = await start()
  const mined = await regtest.rpc<string[]>('generatetodescriptor', 100, 'raw(51)', 5)
  expect(mined.length).toBeLessThan(100)
  expect(regtest.height).toBe(mined.length)
})

test('preciousblock breaks a tie, and never chooses less work', async () => {
  const regtest = await start()
  const [first, second] = [await nextBlock(regtest), await nextBlock(regtest)]
  for (const block of [first, second]) await regtest.rpc('submitblock', hexOf(block))
  const tipAfter = async ({ id }: Block) => {
    await regtest.rpc('preciousblock', id)
    return regtest.node.tip.id
  }
  expect([await tipAfter(second), await tipAfter(first)]).toEqual([second.id, first.id])
  const [next] = await regtest.mine()
  expect(await tipAfter(second)).toBe(next)
})

test('after invalidateblock and reconsiderblock, a tie goes to the block that came first', async () => {
  const regtest = await start()
  const [first = ''] = await regtest.mine()
  await regtest.rpc('invalidateblock', first)
  const [second] = await regtest.mine()
  await regtest.rpc('reconsiderblock', first)
  expect(regtest.node.tip.id).toBe(first)
  await regtest.rpc('preciousblock', second)
  await regtest.rpc('invalidateblock', ...(await regtest.mine()))
  expect(regtest.node.tip.id).toBe(first)
})
