import { Random } from '@quorate/primitives/random'
import { scaled } from '@quorate/primitives/testing/scaled'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { cycleTypes, orders } from './anomalies.ts'
import type { TransactionModel, TransactionReport } from './report.ts'
import { edgesBetween } from './testing/brute-force.ts'
import { hasExecution } from './testing/executions.ts'
import {
  eventsOf,
  type SmallHistory,
  type SmallTransaction,
  smallHistory,
} from './testing/small-histories.ts'
import { checkTransactions } from './transaction-checker.ts'

const runs = scaled(600)

const levels = [
  'snapshot-isolation',
  'strong-session-snapshot-isolation',
  'strong-snapshot-isolation',
  'serializable',
  'strong-session-serializable',
  'strict-serializable',
] as const

function* histories(model: TransactionModel, hasFinalRead: boolean): Generator<SmallHistory> {
  const random = new Random(fc.readConfigureGlobal().seed ?? 1)
  for (let run = 0; run < runs; run++) yield smallHistory(random, model, hasFinalRead)
}

test.each([
  ['list-append', true, { maxSearchSteps: 0, maxStepsPerTransaction: 0 }],
  ['list-append', false, {}],
  ['rw-register', false, {}],
  ['rw-register', false, { wfrKeys: true }],
] as const)(
  'the levels of %s (final read: %s) with %j agree with a search of all executions',
  (model, hasFinalRead, options) => {
    const patterns = new Set<string>()
    const disagreements: unknown[] = []
    for (const history of histories(model, hasFinalRead)) {
      const report = checkTransactions(eventsOf(history), options)
      const expected = levels.map((level) => hasExecution(history, level))
      const found = levels.map((level) => report.levels[level] !== 'violated')
      if (found.join() !== expected.join())
        disagreements.push(JSON.stringify({ found, expected, events: eventsOf(history) }))
      patterns.add(expected.join())
    }
    expect(disagreements.slice(0, 1)).toEqual([])
    expect(patterns.size).toBeGreaterThanOrEqual(4)
  },
)

test.each([
  ['sequentialKeys', 'strong-session-serializable'],
  ['linearizableKeys', 'strict-serializable'],
] as const)('the option %s changes no verdict on %s, which implies it', (option, level) => {
  const changed = [...histories('rw-register', false)].filter((history) => {
    const report = checkTransactions(eventsOf(history), { [option]: true })
    return hasExecution(history, level) === (report.levels[level] === 'violated')
  })
  expect(changed.slice(0, 1)).toEqual([])
})

/** The length of the shortest cycle of reads and writes, by trying every path. */
function girthOf(history: SmallHistory): number {
  const committed = history.transactions.filter(({ outcome }) => outcome === 'ok')
  const hasEdge = (a: SmallTransaction, b: SmallTransaction) =>
    edgesBetween(history, a, b).some((kind) => kind.length === 2)
  const from = (path: readonly SmallTransaction[]): number => {
    const [first, last] = [path[0] as SmallTransaction, path.at(-1) as SmallTransaction]
    if (path.length > 1 && hasEdge(last, first)) return path.length
    const next = committed.filter((one) => !path.includes(one) && hasEdge(last, one))
    return next.reduce((min, one) => Math.min(min, from([...path, one])), Infinity)
  }
  return committed.reduce((min, first) => Math.min(min, from([first])), Infinity)
}

function typeOf(kinds: readonly string[]): string {
  const rws = kinds.filter((kind) => kind === 'rw').length
  const isAdjacent = [...kinds, kinds[0]].join().includes('rw,rw')
  const several = isAdjacent ? 4 : 3
  const type = cycleTypes[rws > 1 ? several : rws * 2 || Number(kinds.includes('wr'))]
  return `${type}${orders[kinds.includes('realtime') ? 2 : Number(kinds.includes('process'))]}`
}

const cyclesOf = ({ anomalies }: TransactionReport) =>
  anomalies.flatMap(({ type, examples }) => examples.map(({ cycle = [] }) => ({ type, cycle })))

test('each reported cycle is simple, has the edges that it claims, and the shortest is among them', () => {
  let checked = 0
  for (const history of histories('list-append', false)) {
    if (history.transactions.some(({ outcome }) => outcome !== 'ok')) continue
    const cycles = cyclesOf(checkTransactions(eventsOf(history), { maxSearchSteps: 0 }))
    if (cycles.length === 0 || cycles.some(({ cycle }) => cycle.length === 0)) continue
    const named = (name: string) =>
      history.transactions.find(({ completed }) => `T${completed}` === name) as SmallTransaction
    for (const { type, cycle } of cycles) {
      checked++
      expect(typeOf(cycle.map(({ kind }) => kind))).toBe(type)
      expect(new Set(cycle.map(({ from }) => from)).size).toBe(cycle.length)
      for (const [i, { from, to, kind }] of cycle.entries()) {
        expect(cycle[(i + 1) % cycle.length]?.from).toBe(to)
        expect(edgesBetween(history, named(from), named(to))).toContain(kind)
      }
    }
    const plain = cycles.filter(({ type }) => !/process|realtime/.test(type))
    expect(plain.reduce((min, { cycle }) => Math.min(min, cycle.length), Infinity)).toBe(
      girthOf(history),
    )
  }
  expect(checked).toBeGreaterThan(runs / 20)
})
