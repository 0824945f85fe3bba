// Real processes against a plain replay of their blocks, which shares no code with the node.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type StateReading, TransactionRefusedError } from '@quorate/cluster'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { scaled } from '@quorate/primitives/testing/scaled'
import { type Protocol, Random } from '@quorate/protocol-api'
import type { TextWithNonce } from '@quorate/protocol-api/contract/transaction-nonce'
import { defineChain } from '@quorate/user-chains/define-chain'
import type { SealedBlock } from '@quorate/user-chains/messages'
import { expect, test } from 'vitest'
import { ChainProcesses } from '../testing/chain-processes.ts'

const rounds = 2
const accounts = ['ann', 'bob', 'eve', 'miner0', 'miner1', '__proto__']

/** Its rule `apply` changes the state before it refuses, changes a value in place, and deletes keys. */
const chainFile = `import { defineChain } from 'quorate'
function add(state, key, amount) {
  const sum = (state.get(key) ?? 0) + amount
  if (sum === 0) state.delete(key)
  else state.set(key, sum)
  return sum
}
export default defineChain({
  name: 'market', intervalMs: 100,
  state: { ann: 30, bob: 20, sales: [] },
  apply(state, text, { height, maker }) {
    const [, who, verb, rest] = /^(\\S+) (\\S+) (.*)$/.exec(text)
    add(state, 'miner' + maker, 1)
    if (add(state, who, -1) < 0) return 'no coin for the fee'
    if (verb === 'pays') {
      const [to, amount] = rest.split(' ')
      if (add(state, who, -Number(amount)) < 0) return 'too little'
      add(state, to, Number(amount))
    } else {
      if (state.has(rest)) return 'sold'
      state.set(rest, who)
      state.get('sales').push(height)
    }
  },
  reward: ({ maker, height }) => [[maker, 1 + (height % 3)]],
  applyReward(state, node, amount) {
    if (add(state, 'minted', amount) <= 40) add(state, 'miner' + node, amount)
  },
})`

function replay(chain: readonly SealedBlock[]): Map<string, unknown> {
  const coins = new Map(Object.entries({ ann: 30, bob: 20 }))
  const add = (key: string, amount: number) => coins.set(key, (coins.get(key) ?? 0) + amount)
  const owners = new Map<string, string>()
  const sales: number[] = []
  for (const { transactions, height, maker } of chain) {
    for (const bytes of transactions) {
      const words = Buffer.from(bytes).toString().split(' ')
      if (words.at(-1)?.startsWith('#')) words.pop()
      const [who = '', verb, ...rest] = words
      const amount = verb === 'pays' ? Number(rest[1]) : 0
      add(`miner${maker}`, 1)
      add(who, -1 - amount)
      expect(coins.get(who)).toBeGreaterThanOrEqual(0)
      if (verb === 'pays') add(rest[0] as string, amount)
      else {
        expect(owners.has(rest.join(' '))).toBe(false)
        owners.set(rest.join(' '), who)
        sales.push(height)
      }
    }
    add('minted', 1 + (height % 3))
    if ((coins.get('minted') as number) <= 40) add(`miner${maker}`, 1 + (height % 3))
  }
  const balances = [...coins].filter(([, amount]) => amount !== 0)
  return new Map<string, unknown>([...balances, ...owners, ['sales', sales]])
}

/** There are few different texts, so some are submitted twice, and some conflict across a partition. */
function drawTransaction(random: Random): TextWithNonce {
  const who = random.pick(['ann', 'bob', random.pick(accounts)])
  const text = random.bernoulli(0.5)
    ? `${who} pays ${random.pick(accounts)} ${1 + random.below(15)}`
    : `${who} buys ${random.pick(['seat', 'box'])} #${5 + random.below(4)}`
  return { text, nonce: random.pick([undefined, 7, 1]) }
}

/** Reads a node's whole state after each transaction, in partitions, after kills, and after each heal. */
async function readingsOf(processes: ChainProcesses, random: Random): Promise<StateReading[]> {
  const { nodes, clients } = processes
  const readings: StateReading[] = []
  const read = async (node: number) => {
    const reading = await clients[node]?.readState('', { prefix: true })
    readings.push(reading as StateReading)
    return reading?.block.id
  }
  const submitOn = async (node: number, transactions: readonly TextWithNonce[]) => {
    for (const { text, nonce } of transactions) {
      await clients[node]?.submit(text, { nonce }).catch((error: unknown) => {
        if (!(error instanceof TransactionRefusedError)) throw error
      })
      await read(node)
    }
  }
  const draw = () => Array.from({ length: 3 }, () => drawTransaction(random))
  for (let round = 0; round < rounds; round += 1) {
    const [isolated, victim] = [random.pick(nodes), random.pick(nodes)]
    await processes.setLinks(isolated, 'cut')
    await Promise.all(nodes.map((node) => submitOn(node, draw())))
    await processes.kill(victim)
    await processes.startNode(victim)
    await submitOn(victim, draw())
    await processes.setLinks(isolated, 'heal')
    const heads = async () => new Set(await Promise.all(nodes.map(read))).size
    await expect.poll(heads, { timeout: 120_000, interval: 50 }).toBe(1)
  }
  return readings
}

const firstSeed = 1_000 * Number(process.env.QUORATE_TEST_SEED ?? 1)

test.each(Array.from({ length: scaled(1) }, (_, i) => firstSeed + i))(
  'after partitions, reorgs and kills, each state is that of a plain replay (seed %d)',
  async (seed) => {
    const folder = temporaryFolder()
    writeFileSync(join(folder, 'chain.mjs'), chainFile)
    const format = defineChain({ name: 'market', intervalMs: 100, apply() {} })
    const processes = await ChainProcesses.start(folder, format as Protocol)
    const readings = await readingsOf(processes, new Random(seed))
    await processes.stop()

    const blocks = await processes.storedBlocks()
    const chainTo = (id: string): SealedBlock[] => {
      const block = blocks.get(id)
      return block ? [...chainTo(block.parent), block] : []
    }
    // A kill can lose a head that the node had not written yet.
    const stored = readings.filter(({ block }) => chainTo(block.id).length === block.height)
    expect(stored.length).toBeGreaterThan(readings.length / 2)
    for (const { block, entries } of stored)
      expect(new Map(entries.map(({ key, value }) => [key, value]))).toEqual(
        replay(chainTo(block.id)),
      )

    const winner = chainTo(stored.at(-1)?.block.id as string)
    const texts = winner.flatMap(({ transactions }) => transactions.map((one) => one.join()))
    expect(new Set(texts).size).toBe(texts.length)
    expect(texts.length).toBeGreaterThan(0)
    const undone = stored.filter(({ block }) => winner[block.height - 1]?.id !== block.id)
    expect(undone.length).toBeGreaterThan(0)
  },
)
