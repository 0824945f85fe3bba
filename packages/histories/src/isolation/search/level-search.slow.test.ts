import { Random } from '@quorate/primitives/random'
import { scaled } from '@quorate/primitives/testing/scaled'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { TransactionEvent } from '../event-recorder.ts'
import { type AnomalyCase, transactionModels } from '../report.ts'
import { type DefinedModel, definitions, hasExecution } from '../testing/executions.ts'
import { concurrent, sequential, session } from '../testing/notation.ts'
import { simulatedHistory } from '../testing/simulated-database.ts'
import {
  eventsOf,
  replicatedHistory,
  type SmallHistory,
  smallHistory,
} from '../testing/small-histories.ts'
import { checkTransactions, type TransactionOptions } from '../transaction-checker.ts'

const runs = scaled(40)
const models = Object.keys(definitions) as DefinedModel[]

const check = (events: Iterable<TransactionEvent>, model: string, options?: TransactionOptions) =>
  checkTransactions(events, { consistencyModels: [model], ...options })

/** The history of some of the transactions, whose reads leave out the writes of the others. */
function partOf(history: SmallHistory, names: readonly string[]): SmallHistory {
  const kept = history.transactions.filter(({ completed }) => names.includes(`T${completed}`))
  const values = kept.flatMap(({ operations }) => operations.map(({ written }) => written))
  const transactions = kept.map((transaction) => ({
    ...transaction,
    operations: transaction.operations.flatMap((operation) => {
      const last = operation.seen.at(-1)
      if (history.model === 'list-append' || last === undefined) {
        return { ...operation, seen: operation.seen.filter((value) => values.includes(value)) }
      }
      return values.includes(last) ? operation : []
    }),
  }))
  return { model: history.model, transactions }
}

const isClosed = ({ cycle }: AnomalyCase) =>
  cycle.length > 1 && cycle.every(({ from }, i) => cycle.at(i - 1)?.to === from)

/** What is wrong with the report on a history, by the definition of the model. */
function faultOf(history: SmallHistory, model: DefinedModel, holds: boolean): string | undefined {
  const report = check(eventsOf(history), model, { model: history.model })
  const hasType = (type: string) => report.anomalies.some((anomaly) => anomaly.type === type)
  if (!report.isComplete) {
    const isExcused =
      model === 'update-atomic' ||
      report.reason?.startsWith('no ') ||
      (model.endsWith('uncommitted') && hasType('incompatible-order'))
    return isExcused ? undefined : 'incomplete'
  }
  if ((report.verdict === 'held') !== holds) return holds ? 'false alarm' : 'miss'
  const anomaly = report.anomalies.find((one) => one.isForbidden && one.examples[0]?.cases)
  const { transactions, cases } = anomaly?.examples[0] ?? {}
  if (transactions === undefined || cases === undefined) return undefined
  const names = transactions.map(({ name }) => name)
  if (hasExecution(partOf(history, names), model)) return 'the example is no violation'
  return cases.length > 0 && cases.every(isClosed) ? undefined : 'a case is no cycle'
}

describe.each(transactionModels)('random histories of %s', (kind) => {
  test.each([
    ['snapshots', (random: Random) => smallHistory(random, kind, random.bernoulli(0.3))],
    ['replicas', (random: Random) => replicatedHistory(random, kind)],
  ])(
    'that were read from %s get the verdict of a search of all executions, at every level',
    (_, generate) => {
      const random = new Random(fc.readConfigureGlobal().seed ?? 1)
      const patterns = new Set<string>()
      for (let run = 0; run < runs; run++) {
        const history = generate(random)
        const holds = models.map((model) => hasExecution(history, model))
        const faults = models.flatMap((model, i) => {
          const fault = faultOf(history, model, holds[i] as boolean)
          return fault === undefined ? [] : `${model}: ${fault}`
        })
        expect(faults, JSON.stringify(eventsOf(history))).toEqual([])
        patterns.add(holds.join())
      }
      expect(patterns.size).toBeGreaterThanOrEqual(4)
    },
  )
})

describe.each([
  ['registers', (text: string) => text],
  ['lists', (text: string) => text.replaceAll('w', 'a').replace(/(r.)(\d)/g, '$1[$2]')],
])('the textbook anomalies of %s', (_, notation) => {
  test.each([
    ['read-committed', 'monotonic-atomic-view', ['wx1 wy1', 'rx1 ry']],
    ['monotonic-atomic-view', 'read-atomic', ['wx1 wy1', 'ry rx1']],
    ['read-atomic', 'causal-cerone', ['wx1', 'rx1 wy1', 'ry1 rx']],
    ['parallel-snapshot-isolation', 'prefix', ['wx1', 'wy1', 'rx1 ry', 'ry1 rx']],
    ['prefix', 'parallel-snapshot-isolation', ['rx wx1', 'rx wx2']],
  ])('satisfy %s but not %s', (weaker, stronger, transactions) => {
    const events = concurrent(...transactions.map(notation))
    expect(check(events, weaker)).toMatchObject({ verdict: 'held', isComplete: true })
    expect(check(events, stronger)).toMatchObject({ verdict: 'violated', isComplete: true })
  })

  test('violate causal consistency through the order within processes', () => {
    const of = (process: number, ...texts: string[]) =>
      session(...texts.map(notation)).map((event) => ({ ...event, process }))
    const events = [...of(1, 'wx1'), ...of(2, 'rx1', 'wy1'), ...of(3, 'ry1', 'rx')]
    expect(check(events, 'causal').verdict).toBe('violated')
    expect(check(events, 'strong-session-read-atomic').verdict).toBe('held')
    expect(check(events, 'causal-cerone')).toMatchObject({
      verdict: 'held',
      notes: [expect.stringContaining('check strong-session-causal')],
    })
  })
})

describe('two concurrent writes', () => {
  const writes = concurrent('wx1', 'wx2')
  const flipFlop = [...writes, ...session('rx1', 'rx2', 'rx1')]

  test('that a client reads as 1, 2, 1 violate only the levels that order its reads', () => {
    const { levels, incompleteLevels } = checkTransactions(flipFlop)
    expect(incompleteLevels).toEqual([])
    expect(
      Object.keys(levels).filter((level) => check(flipFlop, level).verdict !== 'held'),
    ).toEqual([
      'strong-session-snapshot-isolation',
      'strong-session-serializable',
      'strong-snapshot-isolation',
      'strict-serializable',
    ])
  })

  test('are explained by a minimal set of transactions, and a cycle for each of their orders', () => {
    const { anomalies } = checkTransactions([...flipFlop, ...sequential('wy1', 'ry1')])
    const example = anomalies.find(({ type }) => type.startsWith('no-'))?.examples[0]
    expect(example?.transactions).toHaveLength(4)
    expect(example?.explanation).toContain('each of them is needed')
    expect(example?.cases?.map(({ condition }) => condition).sort()).toEqual([
      'If 1 precedes 2 in key x',
      'If 2 precedes 1 in key x',
    ])
  })

  test('may take effect late if one is indeterminate, but only once', () => {
    const late = concurrent('wx1', 'info: wx2')
    expect(checkTransactions([...late, ...sequential('rx1', 'rx2')]).verdict).toBe('held')
    expect(checkTransactions([...late, ...sequential('rx1', 'rx2', 'rx1')]).verdict).toBe(
      'violated',
    )
  })

  test('are inconclusive if the search runs out of steps', () => {
    expect(checkTransactions(flipFlop, { maxSearchSteps: 10 })).toMatchObject({
      verdict: 'inconclusive',
      isComplete: false,
      reason: expect.stringContaining('reached its limit'),
      incompleteLevels: expect.arrayContaining(['serializable', 'strict-serializable']),
    })
  })
})

test.each([
  ['strict-serializable', 'strict-serializable'],
  ['snapshot-isolation', 'strong-snapshot-isolation'],
  ['stale-replica', 'serializable'],
  ['stale-replica', 'parallel-snapshot-isolation'],
  ['stale-replica-with-sessions', 'causal'],
] as const)('3,000 transactions on registers with %s are proved to be %s', (behaviour, level) => {
  const simulation = { behaviour, transactions: 3000, seed: 1, timeoutProbability: 0.02 }
  const events = simulatedHistory({ ...simulation, model: 'rw-register' })
  expect(check(events, level)).toMatchObject({ verdict: 'held', isComplete: true })
})

test(
  'a serial execution of blind writes is proved correct, in whatever order it is listed',
  () => {
    const random = new Random(fc.readConfigureGlobal().seed ?? 1)
    for (let run = 0; run < runs; run++) {
      const state = new Map<number, number>()
      const events = Array.from({ length: 30 }, (_, process): TransactionEvent => {
        const keys = random.shuffle([0, 1, 2, 3, 4, 5]).slice(0, 2 + random.below(2))
        const value = keys.map((key) => {
          if (random.bernoulli(0.3)) return ['r', key, state.get(key) ?? null]
          state.set(key, process)
          return ['w', key, process]
        })
        return { type: 'ok', process, value }
      })
      random.shuffle(events)
      for (const model of ['serializable', 'snapshot-isolation', 'prefix', 'consistent-view']) {
        expect(check(events, model)).toMatchObject({ verdict: 'held', isComplete: true })
      }
    }
  },
  runs * 1000,
)
