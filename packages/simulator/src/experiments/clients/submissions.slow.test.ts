import { defineChain } from '@quorate/user-chains/define-chain'
import { expect, test } from 'vitest'
import { Shrinking } from '../../shrinking/shrinking.ts'
import { Experiment } from '../experiment.ts'
import { planOf } from '../plan/plan-of.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { scenarioOfFile, upgradeScenario } from '../scenario/upgrade-scenario.ts'
import { decodeTraceFile, encodeTraceFile } from '../trace-file/trace-file.ts'

/** The texts that the rule `apply` has seen. */
const seen = new Set<string>()

defineChain<never, string>({
  name: 'one-ticket',
  state: {} as { [key: string]: string },
  apply(state, transaction) {
    seen.add(transaction)
    if (transaction === 'explode' && state.has('ticket')) throw new Error('exploded')
    if (transaction.startsWith('refuse')) return transaction
    if (transaction.startsWith('store')) state.set(transaction, 'stored')
    const [, buyer] = /^(\w+) buys$/.exec(transaction) ?? []
    if (buyer === undefined) return undefined
    if (state.has('ticket')) return `${state.get('ticket')} has it`
    state.set('ticket', buyer)
    return undefined
  },
})
defineChain({ name: 'opaque-texts' })
defineChain({ name: 'one-text', state: {}, apply: () => undefined, transactions: ['hello'] })

const quiet = { protocol: 'one-ticket', workload: 'none', for: '300s' }

function run(scenario: Scenario) {
  const experiment = new Experiment(planOf(scenario)).complete()
  const outcomes = experiment.report(0).requests?.map((line) => line.replace(/^.*?@\w+: /s, ''))
  return { outcomes, submissions: experiment.submissions?.all ?? [] }
}

const includedAndFinal = expect.stringMatching(/^included in block \d+ \(\w+\), then final$/)

test.each(['partition:0|1,2,3@0s+100s', 'isolate:0@0s+100s'])(
  'after %s, the purchase on the smaller side is undone and refused',
  (fault) => {
    const requests = ['submit ann buys at 0@1s', 'submit ben buys at 1@1s']
    const { outcomes, submissions } = run({ ...quiet, faults: [fault], requests })
    expect(outcomes).toEqual([
      expect.stringMatching(
        /^included in block 1 .*, then undone by a reorg, then refused \(ben has it\)$/,
      ),
      includedAndFinal,
    ])
    const undone = submissions[0]?.events.find((event) => event.kind === 'undone')
    expect(undone?.changes).toBe('ticket "ann" → "ben"')
  },
)

test('a refusal is immediate, and the same text counts only once', () => {
  const commands = ['submit ann buys', 'submit ben buys', 'submit ann buys', 'submit#2 ann buys']
  const requests = commands.map((command, index) => `${command}@${1 + 50 * index}s`)
  const { outcomes = [] } = run({ ...quiet, requests })
  const refused = 'refused (ann has it)'
  expect(outcomes).toEqual([
    includedAndFinal,
    refused,
    `submitted before, and counts only once: ${outcomes[0]}. To make it count again, give it a new nonce, as in 'submit#2 …'.`,
    refused,
  ])
})

test.each([
  ['one-ticket', 'a at 0@1s', 'a at 0@1s', true],
  ['one-ticket', 'a at 0@1s', 'a at 1@1s', true],
  ['opaque-texts', 'a at 0@1s', 'a at 1@1s', true],
  ['one-ticket', 'a at 0@1s', 'a #2 at 0@2s', false],
  ['one-ticket', 'refuse at 0@1s', 'refuse at 0@2s', false],
  ['one-ticket', 'a at 3@1s', 'a at 0@2s', false],
])('on %s without node 3, after %j, is %j a repeat? %s', (protocol, first, second, isRepeat) => {
  const requests = [`submit ${first}`, `submit ${second}`]
  const { submissions } = run({ ...quiet, protocol, for: '3s', faults: ['crash:3@0s'], requests })
  expect(submissions.map((one) => one.isRepeat)).toEqual([false, isRepeat])
})

test('a simulated client does not use the nonce of a scripted transaction', () => {
  const scenario = { protocol: 'one-text', for: '61s' }
  const { submissions } = run({ ...scenario, requests: ['submit#2 hello@60s'] })
  expect(submissions[0]).toMatchObject({ isRepeat: false })
  const earlier = run({ ...scenario, nonceInText: true, requests: ['submit hello #2@60s'] })
  expect(earlier.submissions[0]).toMatchObject({ isRepeat: true })
})

test.for([
  { nodes: 1, network: 'bitcoin', requests: ['submit seat #5@1s', 'submit#2 seat #5@2s'] },
  { requests: ['submit seat #5@1s'] },
])('a scenario that 0.8 cannot have shrunk keeps its texts whole: %j', (settings) => {
  const scenario = { ...quiet, seed: 1, expect: { verdict: 'violated' }, ...settings } as const
  expect(upgradeScenario(scenarioOfFile(scenario))).toEqual({ version: 2, ...scenario })
})

test.each([
  ['one-ticket', 'submit seat #5', false],
  ['opaque-texts', 'submit seat #5', true],
  ['opaque-texts', 'submit seat', false],
])('on %s, is %j a repeat of seat with the nonce 5? %s', (protocol, command, isRepeat) => {
  const requests = ['submit#5 seat@1s', `${command}@2s`]
  expect(run({ ...quiet, protocol, for: '3s', requests }).submissions[1]).toMatchObject({
    isRepeat,
  })
})

test('a new trace keeps a text that ends like a nonce whole', () => {
  const scenario = { ...quiet, for: '2s', requests: ['submit seat #5@1s'] }
  const { trace } = new Experiment(planOf(scenario), { recordTrace: true }).complete().world
  const recorded = decodeTraceFile(encodeTraceFile(scenario, trace, true))
  expect(recorded.scenario).toEqual({ version: 2, ...scenario })
})

test('a shrunk run lists drawn texts with their nonces, and is not read as one of version 0.8', () => {
  const { name: protocol } = defineChain({
    name: 'one-seat',
    apply: (state, text) => state.set(text, (state.get(text) ?? 0) + 1),
    transactions: ['seat #5'],
    invariants: [{ property: 'sold twice', holds: (state) => (state.get('seat #5') ?? 0) < 2 }],
  })
  const shrunk = (scenario: Scenario) =>
    new Shrinking(scenario).finish().result?.scenario as Scenario
  const listed = expect.stringMatching(/^submit#\d+ seat #5 at 0@/)
  expect(shrunk({ protocol }).requests).toEqual([listed, listed])
  const requests = ['submit seat #5@1s', 'submit#2 seat #5@2s']
  const read = scenarioOfFile(shrunk({ ...quiet, protocol, requests }))
  expect(new Experiment(planOf(read)).complete().report(0).verdict).toBe('violated')
})

test('control characters in a text, a reason or a key are escaped', () => {
  const requests = ['submit refuse\n\u001b[2J@1s', 'submit store\n\u001b[2J@1s']
  const plan = planOf({ ...quiet, faults: ['isolate:0@0s+100s'], requests })
  const experiment = new Experiment(plan).complete()
  const lines = experiment.report(0).requests ?? []
  expect(lines[0]).toContain('refused (refuse\\n\\u001b[2J)')
  expect(lines.join()).not.toMatch(/\p{Cc}/u)
  const undone = experiment.submissions?.all[1]?.events.find((event) => event.kind === 'undone')
  expect(undone?.changes).toBe('"store\\n\\u001b[2J" "stored" → absent')
})

test.each([
  ' two  spaces ',
  'Meet at 5',
  'a@b',
  'two\nlines',
  'é 🪙',
  'seat #7',
  'seat #7 #0',
  '#2 a',
])('the rule gets the text %j unchanged', (text) => {
  run({ ...quiet, for: '2s', requests: [`submit ${text} at 1@1s`] })
  expect(seen).toContain(text)
})

test('a node that is down misses a transaction, and one that crashes loses it to the others', () => {
  const requests = ['submit a at 0@1s', 'submit b at 0@3s']
  const { outcomes } = run({ ...quiet, faults: ['crash:0@2s'], requests })
  expect(outcomes).toEqual([
    'lost from the mempool in a crash, but on the chain of nodes 1, 2 and 3',
    'not received, because the node was down',
  ])
})

test.each(['opaque-texts', 'praos', 'gasper', 'snowman'])('%s takes a transaction', (protocol) => {
  const scenario = { protocol, nodes: 4, until: 8, requests: ['submit hello at 1@100ms'] }
  expect(run(scenario).outcomes?.[0]).toMatch(/^included in block/)
})

test('a transaction does not change the run before its time', () => {
  const hashOf = (requests: string[]) => {
    const plan = planOf({ protocol: 'one-ticket', for: '200s', requests })
    return new Experiment(plan).complete().world.trace.hash
  }
  expect(hashOf(['submit late at 1@201s'])).toBe(hashOf([]))
})

test('shrinking keeps only the transactions that a violation needs', () => {
  const requests = ['submit a at 1@1s', 'submit ann buys at 3@2s', 'submit explode at 3@30s']
  const shrinking = new Shrinking({ ...quiet, requests })
  while (!shrinking.advance(100_000));
  expect(shrinking.result?.scenario).toMatchObject({
    nodes: 1,
    requests: [
      expect.stringMatching(/^submit ann buys at 0@/),
      expect.stringMatching(/^submit explode at 0@/),
    ],
  })
})

test.each([
  [{ requests: ['ann buys@1s'] }, "takes only transactions: expected a value like 'submit "],
  [{ requests: ['submit at 0@1s'] }, 'the transaction is missing'],
  [{ requests: ['submit#0 a@1s'] }, "the nonce is '0': it must be a whole number from 1"],
  [{ requests: ['submit#1.5 a@1s'] }, "the nonce is '1.5'"],
  [{ requests: ['submit meet at noon@1s'] }, "If 'at noon' is a part of the text, add 'at 0'"],
  [{ commands: ['0>0:submit@1s'] }, "as in --request 'submit alice pays bob 5 at 0@3s'"],
  [{ protocol: 'nakamoto', requests: ['submit a@1s'] }, 'takes no text as a transaction'],
])('%j is refused with advice', (settings, message) => {
  expect(() => planOf({ ...quiet, ...settings })).toThrow(message)
})
