import { type CheckWorld, machine, natural, union } from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol'
import { assertHeld } from 'quorate/assert-held'
import { expect, test } from 'vitest'
import { check } from './check.ts'

type Choice = (host: { random(): number }) => number

/** Each node votes when it starts and on each timeout. All votes other than 0 must be the same. */
function voting(
  choices: { start?: Choice; timeout?: Choice; delay?: Choice },
  world?: Partial<CheckWorld>,
) {
  class Voter extends machine({
    state: { vote: natural },
    message: union({}),
    record: union({}),
    command: union({}),
    timers: ['vote'],
    parameters: {},
  }) {
    start(): void {
      this.vote = choices.start?.(this.host) ?? 0
      this.host.setTimer('vote', 1_000)
    }
    timeout(): void {
      this.vote = choices.timeout?.(this.host) ?? (this.vote || 1)
      this.host.setTimer('vote', 1_000 * (choices.delay?.(this.host) ?? 1))
    }
    receive(): void {}
    propose(): void {}
    apply(): void {}
  }
  const broken = (nodes: ReadonlyMap<number, Voter>) => {
    const votes = new Set([...nodes.values()].flatMap(({ vote }) => vote || []))
    return votes.size > 1 ? { nodes: [], message: 'the votes differ' } : undefined
  }
  return defineProtocol({
    name: 'voting',
    family: 'crash',
    shape: 'none',
    crashes: 'stop',
    node: Voter,
    invariants: [{ property: 'unanimity', broken }],
    worlds: [{ name: 'three votes', nodes: 3, bounds: { timeouts: 3 }, ...world }],
  })
}

const seldomTwo: Choice = (host) => (host.random() < 0.99 ? 1 : 2)

test.each([{ steps: 0 }, { search: 'deep' }] as const)(
  'a bug at the top of the range is found and drawn: %o',
  async (options) => {
    const report = await check(voting({ timeout: seldomTwo }), options)
    expect(() => assertHeld(report)).toThrow(/the votes differ.*drawing 0\.999999/s)
  },
)

test('the deep search varies what nodes draw when they start', async () => {
  const report = await check(voting({ start: seldomTwo }), { search: 'deep' })
  expect(() => assertHeld(report)).toThrow('the votes differ')
})

test('a report has the values that were drawn, and says that others are not covered', async () => {
  const report = await check(voting({ timeout: seldomTwo }, { draws: [0.5, 0.1] }), { steps: 0 })
  expect(report).toMatchObject({ verdict: 'held', draws: [0.1, 0.5] })
  expect(report.leftOut).toContain('values of host.random() other than 0.1 and 0.5')
  expect((await check(voting({}), { steps: 0 })).draws).toEqual([])
})

test.each(['still', 'deadlines', 'global'] as const)(
  'timer jitter adds no state with the clock %s',
  async (clock) => {
    const { uniqueStates } = await check(voting({}, { clock }), { steps: 0 })
    const jittered = await check(voting({ delay: seldomTwo }, { clock }), { steps: 0 })
    expect(jittered).toMatchObject({ uniqueStates, draws: [0, 0.999999] })
  },
)

test('a step that draws until it gets a low value has few outcomes', async () => {
  const timeout: Choice = (host) => (host.random() < 0.5 ? 1 : timeout(host))
  expect((await check(voting({ timeout }), { steps: 0 })).verdict).toBe('held')
})

/** Only one item of the list leads to a different vote, so its neighbours and both ends of the range look alike. */
const oneItem =
  (item: number, length: number): Choice =>
  (host) =>
    Math.floor(host.random() * length) === item ? 2 : 1

test.each([3, 4, 7, 15, 16])('every item of a list of %i is tried', async (length) => {
  for (let item = 0; item < length; item += 1) {
    const report = await check(voting({ timeout: oneItem(item, length) }), { steps: 0 })
    expect(report.verdict, `item ${item}`).toBe('violated')
  }
})

test('the deep search tries every item too', async () => {
  const report = await check(voting({ timeout: oneItem(2, 4) }), { search: 'deep' })
  expect(() => assertHeld(report)).toThrow(/the votes differ.*drawing 0\.53125/s)
})

test('an item is tried even if it matters only after a later draw', async () => {
  const timeout: Choice = (host) => {
    const vote = oneItem(2, 5)(host)
    return host.random() < 0.5 ? 1 : vote
  }
  expect((await check(voting({ timeout }), { steps: 0 })).verdict).toBe('violated')
})

test('a report names the longest list whose items were all tried', async () => {
  const report = await check(voting({ timeout: oneItem(1, 100) }), { steps: 0 })
  expect(report.leftOut).toContain(
    'values of host.random() other than 0 and 0.999999, except in a choice from a list of at most 16 items',
  )
})

test('a continuous value gets only both ends of the range', async () => {
  const timeout: Choice = (host) => Math.floor(host.random() * 1_000_000)
  const report = await check(voting({ timeout }), { steps: 0 })
  expect(report).toMatchObject({ verdict: 'held', draws: [0, 0.999999] })
})
