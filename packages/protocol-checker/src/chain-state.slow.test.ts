import { explanationLines } from '@quorate/reports/explanation/explanation-text'
import { run } from '@quorate/simulator/run/run'
import type { ChainDeclaration } from '@quorate/user-chains/declaration'
import { defineChain } from '@quorate/user-chains/define-chain'
import { describe, expect, test } from 'vitest'
import { check } from './check.ts'

type Members = Partial<ChainDeclaration<never, number>>

const payments = ['alice bob 5', 'bob alice 5', 'bob bob 5']

function coin(isMinting: boolean, members: Members = {}) {
  return defineChain({
    name: 'checked-coin',
    state: { alice: 10, bob: 0 },
    apply(state, text) {
      const [from = '', to = '', digits] = text.split(' ')
      const [amount, balance, received] = [Number(digits), state.get(from), state.get(to) ?? 0]
      if (balance === undefined || balance < amount) return 'too poor'
      state.set(from, balance - amount)
      state.set(to, (isMinting ? received : (state.get(to) ?? 0)) + amount)
      return undefined
    },
    transactions: payments,
    invariants: [
      { property: 'supply', holds: (state) => state.values().reduce((a, b) => a + b) === 10 },
    ],
    ...members,
  })
}

const withInvariant = (holds: NonNullable<Members['invariants']>[number]['holds']) =>
  coin(false, { invariants: [{ property: 'mine', holds }] })
const quick = { steps: 5_000, threads: 1 }

describe('an invariant over the state', () => {
  test('holds for a sound coin, after every block of a run with reorgs', async () => {
    const report = await run({ protocol: coin(false).name, parameters: { intervalMs: 300 } })
    expect(report.chain?.staleRate).toBeGreaterThan(0)
    const supply = report.properties.find(({ name }) => name === 'supply')
    expect(supply).toMatchObject({ held: true, examined: { count: report.chain?.blocks } })
  })

  test('is violated with the fewest transactions, in the words of the chain', async () => {
    const { explanation } = await check(coin(true), quick)
    if (!explanation) throw new Error('no explanation')
    const text = explanationLines(explanation, { columns: 1_000 }).join('\n')
    expect(explanation.property).toBe('supply')
    expect(explanation.states.join().match(/"[a-z ]+5/g)).toEqual(['"alice bob 5', '"bob bob 5'])
    expect(explanation.states.at(-1)).toMatch(/the state is: alice 5, bob 10$/)
    expect(text).not.toMatch(/childIds|mempoolChanges|arrivals|headId|activeChain|\w…\w/)
    const [, block] = /after block (\w+)/.exec(explanation.summary) ?? []
    expect(text).toContain(`finds block ${block} at height`)
  })

  test.each([{ world: 'one miner' }, { search: 'deep' as const, ...quick }])(
    'is checked by the model checker with %o',
    async (options) => {
      const chain = withInvariant((state, block) => block.height < 3 || state.get('bob') === 0)
      const { explanation, worlds } = await check(chain, options)
      expect(worlds.at(-1)?.counterexample?.property).toBe('mine')
      expect(explanation?.states.at(-1)).toMatch(/at height 3, the state is: alice 5, bob 5$/)
      expect(explanation?.steps.map(({ event }) => event).join()).toContain('"alice bob 5" (nonce ')
    },
  )

  test('is not excused by a partition', async () => {
    const faults = ['partition:0|1,2,3@0s']
    const report = await run({ protocol: coin(true).name, faults }, { shrink: false })
    expect([report.verdict, report.outside]).toEqual(['violated', undefined])
    expect(report.explanation?.summary).not.toContain('outside')
  })

  test('is checked at the genesis block', async () => {
    const { name } = withInvariant((state) => state.size === 3)
    const { because, explanation } = await run({ protocol: name })
    expect(because).toBe('mine: it is false for the genesis state: alice 10, bob 0')
    expect(explanation?.states).toEqual(['after the genesis block, the state is: alice 10, bob 0'])
  })

  test('is checked at a height that no chaos run reaches', async () => {
    const chain = withInvariant((_, block) => block.height < 210)
    expect((await check(chain, quick)).explanation?.summary).toContain('at height 210')
  })

  test.each<[(state: object) => unknown, string]>([
    [() => undefined, 'but must return true or false'],
    [(state) => Reflect.get(state, 'set'), 'an invariant can only read the state'],
  ])('that is mistaken itself is an error, and no verdict', async (holds, message) => {
    await expect(run({ protocol: withInvariant(holds as never).name })).rejects.toThrow(message)
  })
})

describe('a chain that refuses every transaction', () => {
  const refusing = () => coin(true, { transactions: ['nobody bob 5'], invariants: [] })

  test.each([quick, { world: 'one miner' }])(
    'is inconclusive in a check with %o',
    async (given) => {
      const { verdict, because } = await check(refusing(), given)
      expect([verdict, because]).toEqual(['inconclusive', expect.stringMatching(/^no transaction/)])
    },
  )

  test('has not exercised its rule if only a Byzantine node has applied a transaction', async () => {
    const scenario = {
      byzantine: ['3=silent'],
      requests: ['submit alice bob 5 at 3@3s'],
      until: 10,
    }
    const report = await run({ protocol: coin(false).name, workload: 'none', ...scenario })
    expect(report.unexercised).toEqual(['the rule apply'])
  })

  test('has not exercised its rule in a run', async () => {
    const report = await run({ protocol: refusing().name, until: 20 })
    expect(report.unexercised).toEqual(['the rule apply'])
  })
})

test('a run and a check name the transactions that were always refused', async () => {
  const chain = coin(false, { transactions: [...payments, 'bbo alice 5'], invariants: [] })
  const alwaysRefused = [{ transaction: 'bbo alice 5', reason: 'too poor' }]
  expect((await run({ protocol: chain.name })).chain?.state).toMatchObject({ alwaysRefused })
  expect((await check(chain, quick)).simulations?.transactions).toMatchObject({ alwaysRefused })
})

test('the rule gets the whole text that a simulated client draws', async () => {
  const chain = defineChain({
    name: 'tickets',
    apply: (state, seen) => state.set(seen, 1),
    transactions: ['seat #7'],
  })
  const report = await run({ protocol: chain.name, until: 10 })
  expect(report.chain?.state?.entries).toEqual([['seat #7', '1']])
})
