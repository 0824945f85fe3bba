import { utf8Bytes } from '@quorate/primitives/utf8'
import type { Outcome } from '@quorate/protocol-api'
import {
  type ChainStateAccess,
  chainStateOf,
  refusalReasonOf,
} from '@quorate/protocol-api/contract/chain-state'
import { Experiment, planOf } from '@quorate/simulator/experiments'
import { describe, expect, expectTypeOf, test } from 'vitest'
import type { StateRules } from '../declaration.ts'
import { defineChain } from '../define-chain.ts'
import { genesisBlock } from '../messages.ts'
import { LoneNode } from './testing/lone-node.ts'

const coin: StateRules<never, number> = {
  state: { alice: 10 },
  apply(state, transaction) {
    const [from = '', to = '', digits] = transaction.split(' ')
    const [balance, amount] = [state.get(from) ?? 0, Number(digits)]
    if (balance < amount) return `${from} has only ${balance}`
    state.set(from, balance - amount)
    state.set(to, (state.get(to) ?? 0) + amount)
    return undefined
  },
}

const chainOf = (rules: object) => defineChain({ name: 'state-under-test', ...rules })
const accessOf = ({ node }: LoneNode) =>
  chainStateOf({ node: node.constructor }) as ChainStateAccess<unknown>
const stateOf = (lone: LoneNode) =>
  Object.fromEntries(
    accessOf(lone)
      .stateAfter(lone.node, lone.node.activeChain.at(-1) ?? '')
      ?.entriesFrom('') ?? [],
  )
const reasonIn = (outcome: Outcome | undefined) => outcome && refusalReasonOf(outcome)
const reportOf = (rules: object) =>
  new Experiment(planOf({ protocol: chainOf(rules).name, until: 10 })).complete().report(0)

/** Replaces the node's chain by a longer one, whose first block has these transactions. */
function reorgTo(lone: LoneNode, texts: string[]): void {
  const height = lone.node.head.height + 1
  for (let block = genesisBlock; block.height < height; lone.deliver(block))
    block = lone.blockOn(block, block.height === 0 ? texts : [])
}

test.each<[object, string]>([
  [{ state: { a: 1 } }, 'state needs the rule apply'],
  [{ ...coin, state: new Map() }, 'state must be a plain object'],
  [{ ...coin, state: { a: 1n } }, 'the value of "a" has the BigInt 1n'],
  [{ ...coin, transactions: [] }, 'transactions must be a list of examples'],
  [{ invariants: [] }, 'invariants needs the rule apply'],
  [{ ...coin, invariants: [{ property: 'supply' }] }, 'holds'],
  [{ ...coin, invariants: [{ property: 'progress', holds: () => true }] }, 'needs another name'],
  [{ apply: async () => undefined }, 'must not be async'],
])('the declaration %o is refused', (members, message) => {
  expect(() => chainOf(members)).toThrow(message)
})

test('the type of the values follows from the genesis state, and is number by default', () => {
  defineChain({
    name: 'typed',
    state: { a: { b: '' } },
    apply: (state) => void expectTypeOf(state.get('a')).toEqualTypeOf<{ b: string } | undefined>(),
  })
  defineChain({ name: 'typed', state: {}, apply: (state) => state.set('a', 1) })
  defineChain({ name: 'typed', apply: (state) => state.set('a', 1) })
})

describe('the mempool', () => {
  test('takes a payment that spends a waiting one, and keeps no refused one', () => {
    const lone = new LoneNode(chainOf(coin))
    expect(reasonIn(lone.submit('bob carol 4'))).toBe('bob has only 0')
    for (const text of ['alice bob 6', 'bob carol 4']) expect(lone.submit(text)).toBeUndefined()
    lone.node.receive(1, { kind: 'transaction', transaction: utf8Bytes('alice bob 6 #2') })
    expect(lone.node.mempool.size).toBe(2)
    lone.makeBlock()
    expect(stateOf(lone)).toEqual({ alice: '4', bob: '2', carol: '4' })
  })

  test('puts undone transactions before those that depend on them', () => {
    const lone = new LoneNode(chainOf(coin))
    lone.submit('alice bob 6')
    lone.makeBlock()
    lone.submit('bob carol 4')
    reorgTo(lone, [])
    lone.makeBlock()
    expect(stateOf(lone)).toEqual({ alice: '4', bob: '2', carol: '4' })
  })

  test('tells the client of a double spend, and the node remembers the undone block after a restart', () => {
    const lone = new LoneNode(chainOf(coin))
    lone.submit('alice bob 6')
    lone.makeBlock()
    const undone = { id: lone.node.headId, height: 1 }
    reorgTo(lone, ['alice carol 7'])
    expect(reasonIn(lone.replies.get(0))).toBe('alice has only 3')
    lone.restart()
    expect(accessOf(lone).undoneBlockOf(lone.node, utf8Bytes('alice bob 6'))).toEqual(undone)
  })
})

describe('a rule that fails', () => {
  const cycle: unknown[] = []
  cycle.push(cycle)
  test.each<[string, NonNullable<StateRules['apply']>]>([
    ['has NaN', (state) => state.set('b', Number.NaN)],
    ['has undefined', (state) => state.set('b', { c: undefined })],
    ['more than 64 levels', (state) => state.set('b', cycle)],
    ['holds only finite numbers', (state) => state.set('b', new Map())],
    ['must be a string', (state) => state.set(1 as never, 1)],
    ['surrogate pair', (state) => state.set('😀'.slice(1), 1)],
    ["read a key with state.get('alice')", (state) => (state as never as { alice: string }).alice],
    ['it returned false', () => false as never],
    ['JSON', (_, text) => JSON.parse(text)],
  ])('refuses the transaction on a real node, and is a violation in a run: %s', (message, rule) => {
    const apply: StateRules['apply'] = (state, text, context) => {
      state.set('a', 1)
      return rule(state, text, context)
    }
    const lone = new LoneNode(chainOf({ apply }))
    expect(reasonIn(lone.submit('x'))).toContain(message)
    expect(lone.deliver(lone.blockOn(genesisBlock, ['x']))).toBe(false)
    expect(lone.warnings.at(-1)).toMatch(
      /^rejected block \w+ at height 1 from node 1: its transaction "x" is refused/,
    )
    lone.makeBlock()
    expect(stateOf(lone)).toEqual({})
    expect(reportOf({ apply }).properties.find(({ witness }) => witness)).toMatchObject({
      name: 'assertion',
      witness: { message: expect.stringContaining(message) },
    })
  })

  test('pays no reward, and the chain goes on', () => {
    const applyReward: StateRules['applyReward'] = (state) => state.set('a', 1 / 0)
    const lone = new LoneNode(chainOf({ ...coin, applyReward }))
    lone.makeBlock()
    expect([lone.node.head.height, stateOf(lone)]).toEqual([1, { alice: '10' }])
    expect(lone.warnings).toEqual([
      expect.stringContaining('the rule applyReward failed at height 1'),
    ])
  })
})

test('bytes that are not UTF-8 are refused, and a stored object has no inherited names', () => {
  const apply: StateRules<never, { [name: string]: number }>['apply'] = (state, name) => {
    const counts = state.get('counts') ?? {}
    counts[name] = (counts[name] ?? 0) + 1
  }
  const lone = new LoneNode(chainOf({ state: { counts: {} }, apply }))
  expect(reasonIn(lone.submit(Uint8Array.of(0xff)))).toBe('it is not text in UTF-8')
  for (const text of ['__proto__', 'constructor', '__proto__ #2']) lone.submit(text)
  lone.makeBlock()
  expect(stateOf(lone)).toEqual({ counts: '{"__proto__":2,"constructor":1}' })
})

test('a node whose stored chain the new rules refuse says what to do', () => {
  const lone = new LoneNode(chainOf(coin))
  reorgTo(lone, ['alice bob 6'])
  expect(() => lone.restart(chainOf({ ...coin, state: {} }))).toThrow(
    'start with an empty data directory',
  )
})

test('refusals alone are no evidence for progress', () => {
  const progress = reportOf({ apply: () => 'no' }).properties.find(
    ({ name }) => name === 'progress',
  )
  expect(progress?.examined).toEqual({
    count: 0,
    text: expect.stringContaining('member transactions'),
  })
})

test("the model checker's worlds get a transaction that is valid at genesis", () => {
  const { worlds } = chainOf({ ...coin, transactions: ['b c 1', 'c d 1', 'd b 1', 'alice b 1'] })
  expect(worlds?.[0]?.commands?.[0]).toMatchObject({ submit: 'alice b 1', nonce: 1 })
  expect(chainOf({ apply: () => 'no' }).worlds?.[0]?.commands).toEqual([])
})

test('a block calls the rules only for its own transactions, even on a deep side branch', () => {
  const calls: string[] = []
  const lone = new LoneNode(chainOf({ apply: (_: unknown, text: string) => void calls.push(text) }))
  // `defineChain` has tried the rule too.
  calls.length = 0
  const blocks = [genesisBlock]
  for (const parent of Array.from({ length: 300 }, (_, height) => height).concat(150)) {
    const block = lone.blockOn(blocks[parent] ?? genesisBlock, [`${blocks.length}`])
    blocks.push(block)
    lone.deliver(block)
  }
  expect(calls).toHaveLength(301)
})

test('a rule that is not pure refuses the transaction on a real node, and is a violation in a run', () => {
  let serial = 0
  const rules: StateRules<never, number> = { apply: (state, name) => state.set(name, ++serial) }
  expect(reasonIn(new LoneNode(chainOf(rules)).submit('a'))).toContain(
    'two calls with the same state',
  )
  expect(reportOf(rules).verdict).toBe('violated')
})

test.each<[(state: object) => unknown, string]>([
  [(state) => Reflect.set(state, 'bob', 1), "write a key with state.set('bob', …)"],
  [(state) => Reflect.get(state, 'values'), 'the state has no method values'],
])('a rule that takes the state for an object or a Map is told what to do', (apply, advice) => {
  expect(reasonIn(new LoneNode(chainOf({ apply })).submit('a'))).toContain(advice)
})
