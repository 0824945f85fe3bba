/** Gives the blocks of a private network to btcd, through the program in `scripts/oracles/btcd-judge`. */
import { execFileSync, spawnSync } from 'node:child_process'
import {
  Block,
  BlockHeader,
  commitmentScript,
  decodeCompact,
  encodeBlock,
  type HeaderFields,
  merkleRoot,
  satoshisPerCoin,
  Transaction,
  witnessCommitment,
} from '@quorate/bitcoin-rules'
import { describe, expect, test, vi } from 'vitest'
import type { NetworkNode } from './network-node.ts'
import { systemSeconds } from './node/node-clock.ts'
import { agreed, mineBlocks, startNetwork } from './testing/private-network.ts'

interface Report {
  readonly verdicts: string[]
  readonly head: string
  readonly disconnected: string[]
  readonly balances: Record<string, number>
}

const isInstalled = spawnSync('btcd-judge').error === undefined
/** A spacing of 1 would hide a missing factor in the retarget. */
const targetSpacingSeconds = 2
const stranger = 'bcrt1qw508d6qejxtdg4y5r3zarvary0c5xw7kygt080'
const until = (isDone: () => unknown) => vi.waitUntil(isDone, { timeout: 60_000 })

test('two nodes agree after payments, two reorgs and three retargets', async () => {
  const { alice, bob } = await payThroughReorgs()
  expect(alice.balances()).toContainEqual(
    expect.objectContaining({ address: stranger, confirmed: 123 * satoshisPerCoin }),
  )
  expect(alice.status().tip.id).toBe(bob.status().tip.id)
})

test('a node refuses a forged witness and a wrong difficulty', async () => {
  const { bob, blocks } = await mineInvalidBlocks()
  expect(blocks.map((block) => bob.node.submitBlock(block)?.core)).toEqual([
    expect.stringContaining('script-verify-flag-failed'),
    'bad-diffbits',
    'bad-diffbits',
    undefined,
  ])
  expect(bob.status().tip.id).toBe(blocks.at(-1)?.header.id)
})

describe.runIf(isInstalled)('btcd (needs btcd-judge)', { tags: 'long' }, () => {
  test('reaches the same head and balances after payments, two reorgs and three retargets', async () => {
    const { alice, bob, takenBack, lostBranch } = await payThroughReorgs()
    for (const node of [alice, bob]) {
      const { verdicts, head, balances, disconnected } = judge(node)
      expect(verdicts.filter((verdict) => verdict !== 'head' && verdict !== 'side')).toEqual([])
      expect(head).toBe(node.status().tip.id)
      expect(balances).toEqual(
        Object.fromEntries(node.balances().map(({ address, confirmed }) => [address, confirmed])),
      )
      expect(balances[stranger]).toBe(123 * satoshisPerCoin)
      expect(disconnected).toEqual(node === bob ? [takenBack, ...lostBranch] : [takenBack])
    }
  })

  test('refuses a forged witness and a wrong difficulty, as the node does', async () => {
    const { bob, blocks } = await mineInvalidBlocks()
    const { verdicts, head } = judge(bob, blocks)
    expect(verdicts.slice(-blocks.length)).toEqual([
      expect.stringMatching(/^ErrScriptValidation: /),
      expect.stringMatching(/^ErrUnexpectedDifficulty: /),
      expect.stringMatching(/^ErrUnexpectedDifficulty: /),
      'head',
    ])
    for (const block of blocks) bob.node.submitBlock(block)
    expect(bob.status().tip.id).toBe(head)
  })
})

/** Builds a chain of 110 blocks on two nodes, and checks its retargets. */
async function payThroughReorgs() {
  const { alice, bob, mineTo } = await startNodes()
  await payWithMinerThread(alice, bob)
  await mineTo(alice, 40, 6)
  const takenBack = await payAndTakeBack(alice, bob)
  await mineTo(bob, 70, 12)

  // The two branches cross a retarget, and bob's payment is only in the shorter branch.
  alice.setOnline(false)
  const minedTwice = (await bob.pay(stranger, 123 * satoshisPerCoin)).id
  mineBlocks(bob, 2)
  const lostBranch = [bob.node.tip.id, bob.node.tip.header.previous]
  mineBlocks(alice, 3)
  alice.setOnline(true)
  await agreed(alice, bob)
  await mineTo(bob, 110, 1)
  expect(alice.payment(minedTwice)?.state).toBe('confirmed')

  const targetAt = (height: number) =>
    Number(decodeCompact(bob.node.blockAt(height)!.header.bits).value)
  const factorAt = (height: number) => targetAt(height) / targetAt(height - 1)
  expect(factorAt(36)).toBeGreaterThan(1)
  expect(factorAt(72)).toBeCloseTo(4)
  expect(factorAt(108)).toBeCloseTo(0.5, 1)
  return { alice, bob, takenBack, lostBranch }
}

/** Returns three invalid blocks and a valid one, each of which would extend bob's chain. */
async function mineInvalidBlocks() {
  const { alice, bob, mineTo } = await startNodes()
  await mineTo(alice, 35, 4)
  alice.setOnline(false)
  await alice.pay(stranger, satoshisPerCoin)
  mineBlocks(alice, 1)
  const { header, transactions } = alice.node.machine.bodyOf(alice.node.tip)!
  const [coinbase, payment] = transactions as [Transaction, Transaction]
  // The thief redirects the coins, and keeps the witness of the real payment.
  const theft = new Transaction({
    ...payment,
    outputs: payment.outputs.map(({ value }) => ({
      value,
      lockingScript: payment.outputs[0]!.lockingScript,
    })),
  })
  const blocks = [
    mineBlock(header, coinbase, theft),
    mineBlock({ ...header, bits: bob.node.tip.header.bits }, coinbase, payment),
    mineBlock({ ...header, bits: header.bits + 1 }, coinbase, payment),
    // This block shows that nothing else is wrong with the other blocks.
    mineBlock(header, coinbase, payment),
  ]
  return { bob, blocks }
}

/** Gives btcd all blocks of a node in the order of their arrival, and then the further blocks. */
function judge({ node }: NetworkNode, further: readonly Block[] = []): Report {
  const [genesis, ...blocks] = [node.chain.genesis, ...node.machine.blocks, ...further].map(
    (block) => Buffer.from(encodeBlock(block)).toString('hex'),
  )
  const input = JSON.stringify({ targetSpacingSeconds, genesis, blocks })
  return JSON.parse(execFileSync('btcd-judge', { input, encoding: 'utf8' }))
}

/** Starts two nodes whose clock `mineTo` sets, so that the test decides the retargets. */
async function startNodes() {
  let seconds: number | undefined
  const clock = () => seconds ?? systemSeconds()
  const [alice, bob] = await startNetwork({ names: ['alice', 'bob'], targetSpacingSeconds, clock })
  const mineTo = async (miner: NetworkNode, height: number, spacingSeconds: number) => {
    while (miner.node.tip.height < height) {
      seconds = clock() + spacingSeconds
      mineBlocks(miner, 1)
    }
    await agreed(alice, bob)
  }
  return { alice, bob, mineTo }
}

async function payWithMinerThread(payer: NetworkNode, miner: NetworkNode): Promise<void> {
  // The second payment can spend the change of the first.
  const ids: string[] = []
  for (const coins of [5, 7]) ids.push((await payer.pay(miner.address, coins * satoshisPerCoin)).id)
  await until(() => ids.every((id) => miner.payment(id)))
  miner.setHashRate(10_000)
  await until(() => ids.every((id) => miner.payment(id)?.state === 'confirmed'))
  miner.setHashRate(0)
  await agreed(payer, miner)
}

/** Returns the hash of the block that had the payment. */
async function payAndTakeBack(payer: NetworkNode, payee: NetworkNode): Promise<string> {
  const { id } = await payer.pay(payee.address, 20 * satoshisPerCoin)
  await until(() => payee.payment(id))
  mineBlocks(payee, 1)
  const block = payee.node.tip.id
  await agreed(payer, payee)
  payer.takeBack(id)
  mineBlocks(payer, 2)
  await agreed(payer, payee)
  expect(payee.payment(id)?.state).toBe('undone')
  payer.giveUp()
  return block
}

/** Mines a block with a correct witness commitment, Merkle root and proof of work, without checking the payment. */
function mineBlock(fields: HeaderFields, coinbase: Transaction, payment: Transaction): Block {
  const draft = new Block(new BlockHeader(fields), [coinbase, payment])
  const lockingScript = commitmentScript(witnessCommitment(draft, coinbase.inputs[0]!.witness[0]!))
  const outputs = [coinbase.outputs[0]!, { value: 0, lockingScript }]
  const transactions = [new Transaction({ ...coinbase, outputs }), payment]
  const { root } = merkleRoot(transactions.map(({ id }) => id))
  const target = decodeCompact(fields.bits).value
  for (let nonce = 0; ; nonce += 1) {
    const header = new BlockHeader({ ...fields, merkleRoot: root, nonce })
    if (BigInt(`0x${header.id}`) <= target) return new Block(header, transactions)
  }
}
