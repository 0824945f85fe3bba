import { Random } from '@quorate/primitives/random'
import { type ChainStateAccess, chainStateOf } from '@quorate/protocol-api/contract/chain-state'
import { Experiment, planOf, type Scenario } from '@quorate/simulator/experiments'
import { describe, expect, test } from 'vitest'
import type { ChainDeclaration } from '../declaration.ts'
import { defineChain } from '../define-chain.ts'
import { genesisBlock, type SealedBlock } from '../messages.ts'
import type { StateNode } from './state-node.ts'
import { LoneNode } from './testing/lone-node.ts'

const accounts = ['a', 'b', 'c', 'd', 'e', 'f', '__proto__', 'constructor', 'm0', 'm1']
const drawPayment = (random: Random) =>
  `${random.pick(accounts)} ${random.pick(accounts)} ${1 + random.below(12)}`

/** It changes the state before it refuses, changes objects in place, deletes keys, and pays fees to the maker. */
const coin: Omit<ChainDeclaration<never, { coins: number }>, 'name'> = {
  state: { a: { coins: 60 }, b: { coins: 40 } },
  apply(state, transaction, { maker }) {
    const [from = '', to = '', amount] = transaction.split(' ')
    const add = (key: string, coins: number) => {
      if (!state.has(key)) state.set(key, { coins: 0 })
      const account = state.get(key) as { coins: number }
      account.coins += coins
      if (account.coins === 0) state.delete(key)
      return account.coins
    }
    add(`fees${maker}`, 1)
    const left = add(from, -Number(amount))
    add(to, Number(amount))
    return left < 0 ? 'too little' : undefined
  },
  reward: ({ maker, height }) => [[maker, 1 + (height % 3)]],
  applyReward(state, node, amount) {
    state.set(`m${node}`, { coins: (state.get(`m${node}`)?.coins ?? 0) + amount })
  },
  transactions: ({ random }) => drawPayment(random),
}

const signed: Pick<ChainDeclaration, 'signAtMs'> = {
  signAtMs: ({ timeMs }, { nowMs }) => Math.max(timeMs, nowMs) + 1,
}

const textsOf = ({ transactions }: Pick<SealedBlock, 'transactions'>) =>
  transactions.map((bytes) => String.fromCharCode(...bytes))

/** The same coin, written again without the node's code. Undefined if the chain is invalid. */
function replay(chain: readonly Pick<SealedBlock, 'transactions' | 'maker' | 'height'>[]) {
  const coins = new Map([
    ['a', 60],
    ['b', 40],
  ])
  const add = (key: string, amount: number) => coins.set(key, (coins.get(key) ?? 0) + amount)
  const seen = new Set<string>()
  for (const block of chain) {
    for (const text of textsOf(block)) {
      const [from = '', to = '', amount] = text.split(' ')
      if (seen.has(text) || (coins.get(from) ?? 0) < Number(amount)) return undefined
      seen.add(text)
      add(from, -Number(amount))
      add(to, Number(amount))
      add(`fees${block.maker}`, 1)
    }
    add(`m${block.maker}`, 1 + (block.height % 3))
  }
  const keys = [...coins.keys()].filter((key) => coins.get(key) !== 0).sort()
  return keys.map((key) => [key, `{"coins":${coins.get(key)}}`])
}

function chainTo(node: StateNode, id: string): SealedBlock[] {
  const chain: SealedBlock[] = []
  for (let block = node.blocks.get(id); block; block = node.blocks.get(block.parent))
    chain.unshift(block)
  return chain
}

/** Checks the state at the node's head, and that its mempool would make a valid block. */
function expectReplayedState(node: StateNode): void {
  const access = chainStateOf({ node: node.constructor }) as ChainStateAccess<unknown>
  const head = node.headId || genesisBlock.id
  const chain = chainTo(node, head)
  expect([...(access.stateAfter(node, head)?.entriesFrom('') ?? [])]).toEqual(replay(chain))
  expect(replay([...chain, nextBlockOf(node)])).toBeDefined()
}

function nextBlockOf({ mempool, host }: StateNode) {
  const waiting = [...mempool.values()].sort((left, right) => left.arrival - right.arrival)
  return {
    transactions: waiting.map(({ transaction }) => transaction),
    maker: host.self,
    height: 0,
  }
}

describe.each([
  ['mined', {}],
  ['signed', signed],
])('a node of a %s chain', (_, kind) => {
  test('accepts exactly what a replay from genesis accepts, and has the same state', () => {
    const protocol = defineChain({ name: 'replayed-coin', ...coin, ...kind })
    const seen = { reorgs: 0, stored: 0, rejected: 0, admitted: 0, refused: 0 }
    for (let seed = 1; seed <= 12; seed += 1) {
      const [random, lone] = [new Random(seed), new LoneNode(protocol)]
      const draw = () => `${drawPayment(random)} #${random.below(2)}`
      for (let step = 0; step < 200; step += 1) {
        const before = lone.node.head
        const action = random.below(20)
        if (action === 0) lone.restart()
        else if (action < 3) lone.makeBlock()
        else if (action < 10) seen[submitOne(lone, draw()) ? 'admitted' : 'refused'] += 1
        else seen[deliverOne(lone, random, draw) ? 'stored' : 'rejected'] += 1
        if (action > 0 && !before.leadsTo(lone.node.head)) seen.reorgs += 1
        expectReplayedState(lone.node)
      }
    }
    for (const count of Object.values(seen)) expect(count).toBeGreaterThan(20)
  })
})

function submitOne(lone: LoneNode, text: string): boolean {
  const chain = [...chainTo(lone.node, lone.node.headId), nextBlockOf(lone.node)]
  const next = chain.at(-1) as SealedBlock
  const transactions = [...next.transactions, Uint8Array.from(text, (one) => one.charCodeAt(0))]
  const isValid =
    chain.flatMap(textsOf).includes(text) ||
    replay(chain.with(-1, { ...next, transactions })) !== undefined
  expect(lone.submit(text)?.kind !== 'refused', text).toBe(isValid)
  return isValid
}

/** The block extends one of the latest blocks, and may repeat a transaction of any branch. */
function deliverOne(lone: LoneNode, random: Random, draw: () => string): boolean {
  const blocks = [genesisBlock, ...lone.node.blocks.values()]
  const parent = random.pick(blocks.slice(-4))
  const known = [draw(), ...blocks.slice(-8).flatMap(textsOf)]
  const texts = Array.from({ length: random.below(3) }, () =>
    random.bernoulli(0.3) ? random.pick(known) : draw(),
  )
  const block = lone.blockOn(parent, random.bernoulli(0.05) ? [...texts, ...texts] : texts)
  const isValid = replay([...chainTo(lone.node, parent.id), block]) !== undefined
  expect(lone.deliver(block), texts.join()).toBe(isValid)
  return isValid
}

test.each<[string, Partial<Scenario>]>([
  [
    'crashes and a partition',
    { faults: ['crash:1@100s+50s', 'partition:0,1|2,3@200s+100s', 'crash:2@320s+5s'] },
  ],
  ['a selfish miner', { byzantine: ['0=cheating'], hashPower: [40, 20, 20, 20] }],
  ['a node that corrupts its messages', { byzantine: ['0=corrupting'] }],
])('simulated nodes have the state of a replay despite %s', (_, settings) => {
  const { name } = defineChain({ name: 'replayed-coin', ...coin, final: () => undefined })
  const experiment = new Experiment(
    planOf({ protocol: name, clients: 6, until: 60, ...settings }),
  ).complete()
  for (const node of experiment.world.correct().values())
    expectReplayedState(node as unknown as StateNode)
  const { verdict, properties } = experiment.report(0)
  expect(verdict).toBe('held')
  expect(properties.find((one) => one.name === 'progress')?.examined?.text).toMatch(
    /^\d+ receipts and \d+ refused transactions$/,
  )
})
