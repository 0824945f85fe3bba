import { Random } from '@quorate/primitives/random'
import { scaled } from '@quorate/primitives/testing/scaled'
import { HistoryError } from '@quorate/properties/history'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { TransactionEvent } from './event-recorder.ts'
import { EventReader } from './reading/event-reader.ts'
import { hasExecution } from './testing/executions.ts'
import { concurrent, sequential, session } from './testing/notation.ts'
import { eventsOf, smallHistory } from './testing/small-histories.ts'
import { checkTransactions, TransactionChecker } from './transaction-checker.ts'

function checkText(text: string) {
  const checker = new TransactionChecker()
  const reader = new EventReader((event, line) => checker.add(event, line))
  reader.write(text)
  reader.end()
  return checker.finish()
}

const withFields = (events: readonly object[], name: string, values: readonly unknown[]) =>
  events.map((event, i) => ({ ...event, [name]: values[i] }))
const json = (events: readonly object[]) => events.map((event) => JSON.stringify(event)).join('\n')
const edn = (events: readonly object[]) =>
  json(events)
    .replace(/"([a-z]+)":?/g, ':$1 ')
    .replaceAll('null', 'nil')

/** A read of the empty key in the first two lines, and an append in the last two. */
const readFirst = sequential('rx', 'ax1')
const appendFirst = sequential('ax1', 'rx')

describe('JSON is ordered by time', () => {
  const epochNanos = 1_767_225_600_000_000_000n
  test.each([
    ['numbers', (time: number) => `${time}`],
    ['fractions', (time: number) => `1767225600.00${time}`],
    ['nanoseconds that a number cannot hold', (time: number) => `${epochNanos + BigInt(time)}`],
    ['dates', (time: number) => `"2026-01-31T12:00:00.00000000${time}Z"`],
  ])('given as %s', (_, written) => {
    const verdict = (events: readonly object[]) =>
      checkText(
        json(withFields(events, 'time', [3, 4, 1, 2])).replace(
          /"time":(\d)/g,
          (__, time) => `"time":${written(Number(time))}`,
        ),
      ).verdict
    expect(verdict(readFirst)).toBe('violated')
    expect(verdict(appendFirst)).toBe('held')
  })

  test('the report keeps the names and lines of the file', () => {
    const { anomalies } = checkText(json(withFields(readFirst, 'time', [3, 4, 1, 2])))
    expect(anomalies[0]?.examples[0]?.cycle?.map(({ explanation }) => explanation)).toContain(
      'T3 completed (line 4) before T1 was invoked (line 1).',
    )
  })

  test('equal times are concurrent, except within a process', () => {
    const verdict = (events: readonly object[]) =>
      checkText(json(withFields(events, 'time', [1, 2, 2, 3]))).verdict
    expect(verdict(appendFirst)).toBe('held')
    expect(verdict(session('ax1', 'rx'))).toBe('violated')
  })

  test('the completions of a process are ordered without invocations too', () => {
    const completions = session('ax1', 'rx').filter(({ type }) => type === 'ok')
    const level = (times: number[]) =>
      checkText(json(withFields(completions, 'time', times))).levels['strong-session-serializable']
    expect([level([1, 2]), level([2, 1])]).toEqual(['violated', 'held'])
  })

  test('a large key stays distinct from its text when the events are sorted', () => {
    const text = json(withFields(sequential('ry', 'ax1', 'rx'), 'time', [5, 6, 1, 2, 3, 4]))
    const withKeys = (x: string, y: string) => text.replaceAll('"x"', x).replaceAll('"y"', y)
    expect(checkText(withKeys('9007199254740993', '"9007199254740993"')).counts.keys).toBe(2)
  })

  test('events that are not transactions are counted once', () => {
    const others = [
      { type: 'ok', process: 7, f: 'init', time: 2 },
      { type: 'info', process: 'nemesis', f: 'kill' },
      { type: 'invoke', process: 7, f: 'init', time: 1 },
    ]
    const events = withFields(appendFirst, 'time', [3, 4, 5, 6]).reverse()
    const { counts } = checkText(json([others[0], ...events, others[1], others[2]] as object[]))
    expect(counts).toMatchObject({ transactions: 2, ok: 2, otherEvents: 3 })
  })

  test('a completion without micro-operations belongs to the invocation that precedes it in time', () => {
    const value = [['append', 'x', 1]]
    const events = [
      { type: 'invoke', process: 0, f: 'status', time: 1 },
      { type: 'fail', process: 0, f: 'status', time: 2 },
      { type: 'invoke', process: 0, f: 'add', value, time: 3 },
      { type: 'fail', process: 0, f: 'add', time: 4 },
    ]
    for (const order of ['0123', '2013', '3210', '3012']) {
      const { counts } = checkText(json([...order].map((i) => events[Number(i)] as object)))
      expect(counts, order).toMatchObject({ transactions: 1, fail: 1, otherEvents: 2 })
    }
  })

  test.each([
    [[1, 2, null, 4], 'line 3 has no "time", but line 1 has one: all need one, or none'],
    [[undefined, 2, 3, 4], 'line 1 has no "time", but line 2 has one: all need one, or none'],
    [[1, 2, 'noon', 4], 'line 3 has the "time" "noon"; expected a number or a date'],
    [[2, 1, 3, 4], 'line 2 completes a transaction that was not invoked'],
  ])('the times %j are refused', (times, message) => {
    const check = () => checkText(json(withFields(appendFirst, 'time', times)))
    expect(check).toThrow(HistoryError)
    expect(check).toThrow(message)
  })
})

describe.each([
  ['EDN', edn, 'time'],
  ['JSON with another name for the time', json, 'timestamp'],
])('%s is ordered by index or by line', (_, write, name) => {
  test.each([[[3, 4, 1, 2]], [[1, 4, 2, 3]]])(
    'the times %j of concatenated logs are refused',
    (times) => {
      expect(() => checkText(write(withFields(readFirst, name, times)))).toThrow(
        'line 4: by its timestamp the transaction ended before the transaction of line 2 did',
      )
    },
  )

  test('times that are only a little out of order change nothing', () => {
    expect(checkText(write(withFields(appendFirst, name, [1, 3, 2, 4]))).verdict).toBe('violated')
  })

  test('indexes decide, whatever the lines say', () => {
    const timed = withFields(readFirst, name, [3, 4, 1, 2])
    expect(checkText(write(withFields(timed, 'index', [2, 3, 0, 1]))).verdict).toBe('violated')
  })

  test('indexes that only number the lines of concatenated logs are refused', () => {
    const timed = withFields(readFirst, name, [3, 4, 1, 2])
    expect(() => checkText(write(withFields(timed, 'index', [0, 1, 2, 3])))).toThrow(
      'but its indexes come later; write the events as JSON with a "time" field, or remove the timestamps',
    )
  })

  test.each([[[2, 3, 1, 4]], [[0, 5, 1, 6]]])(
    'the times %j of a log that has both lines of a transaction at its end are refused',
    (times) => {
      const timed = withFields(appendFirst, name, times)
      for (const events of [timed, withFields(timed, 'index', [0, 1, 2, 3])])
        expect(() => checkText(write(events))).toThrow(
          'line 3: by its timestamp the transaction began before the transaction of line 2 ended',
        )
    },
  )

  test('a live log is accepted although a client stalled between a timestamp and its line', () => {
    const events = [...concurrent('ry', 'ry'), ...appendFirst]
    const times = [1, 2, 3, 4, 6, 7, 5, 8]
    expect(checkText(write(withFields(events, name, times))).verdict).toBe('violated')
  })

  test('an index that two logs both use is refused', () => {
    expect(() => checkText(write(withFields(readFirst, 'index', [0, 1, 0, 1])))).toThrow(
      'line 3 has the index 0, as has line 1',
    )
  })

  test.each([[[-1, -1, -1, -1]], [[2, 1, 2, 1]]])(
    'the indexes %j do not number the events, so the lines decide',
    (indexes) => {
      const events = withFields(concurrent('ax1', 'rx'), 'index', indexes)
      expect(checkText(write(events)).verdict).toBe('held')
    },
  )
})

test("a log is refused if its logger's timestamps contradict its lines", () => {
  const log = [
    '3 1 :invoke [[:r 1 nil]]',
    '4 1 :ok [[:r 1 []]]',
    '1 0 :invoke [[:append 1 5]]',
    '2 0 :ok [[:append 1 5]]',
  ].map((line) =>
    line.replace(/(\d) (\d \S+)/, 'INFO [2026-01-31 12:00:0$1,000] jepsen.util $2 :txn'),
  )
  expect(() => checkText(log.join('\n'))).toThrow('line 4: by its timestamp')
})

const levels = [
  'strong-read-committed',
  'strong-session-snapshot-isolation',
  'strong-snapshot-isolation',
  'strong-session-serializable',
  'strict-serializable',
] as const

test.each(['list-append', 'rw-register'] as const)(
  'shuffled events of %s with a coarse clock get the levels that a search of all executions gives',
  (model) => {
    const random = new Random(fc.readConfigureGlobal().seed ?? 1)
    const disagreements: string[] = []
    let changedByClock = 0
    for (let run = 0; run < scaled(400); run++) {
      const exact = smallHistory(random, model, false)
      const eventsPerTick = 1 + random.below(5)
      const tick = (index: number) => Math.floor(index / eventsPerTick)
      const transactions = exact.transactions.map((one) => ({
        ...one,
        times: { invoked: tick(one.invoked), completed: tick(one.completed) },
      }))
      const expected = levels.map((level) => hasExecution({ model, transactions }, level))
      if (expected.at(-1) !== hasExecution(exact, 'strict-serializable')) changedByClock++
      const events = eventsOf(exact).map((event, index) => ({ ...event, index, time: tick(index) }))
      const byProcess = events.toSorted((a, b) => Number(a.process) - Number(b.process))
      const concatenated = byProcess.map(({ index: _, ...event }) => event)
      for (const order of [events, concatenated, random.shuffle([...events])]) {
        const report = checkTransactions(order)
        const found = levels.map((level) => report.levels[level] !== 'violated')
        if (found.join() !== expected.join())
          disagreements.push(JSON.stringify({ found, expected, order }))
      }
    }
    expect(disagreements.slice(0, 1)).toEqual([])
    expect(changedByClock).toBeGreaterThan(0)
  },
)

test('with linearizable keys, a process sees its own write although the times are equal', () => {
  const events = [
    { type: 'invoke', value: [['w', 1, 2]], time: 1 },
    { type: 'ok', value: [['w', 1, 2]], time: 3 },
    { type: 'invoke', value: [['r', 1, null]], time: 3 },
    { type: 'ok', value: [['r', 1, null]], time: 4 },
  ].map((event) => ({ ...event, process: 1, f: 'txn' })) as TransactionEvent[]
  const verdict = (linearizableKeys: boolean) =>
    checkTransactions(events, { consistencyModels: ['serializable'], linearizableKeys }).verdict
  expect([verdict(true), verdict(false)]).toEqual(['violated', 'held'])
})

describe('lines that may have been sorted by time', () => {
  const at = (...times: number[]) => checkText(edn(withFields(appendFirst, 'time', times)))

  test('do not show a violation by the order of equal timestamps', () => {
    const report = at(1, 2, 2, 3)
    expect(report).toMatchObject({ verdict: 'inconclusive', anomalies: [] })
    expect(report.reason).toContain('equal timestamps')
    expect(report.levels).toMatchObject({
      serializable: 'held',
      'strict-serializable': 'inconclusive',
    })
  })

  test('show a violation that their timestamps show', () => {
    expect(at(1, 2, 3, 4).verdict).toBe('violated')
    const withTie = sequential('ax1', 'ay1', 'rx')
    expect(checkText(edn(withFields(withTie, 'time', [1, 2, 2, 3, 4, 5]))).verdict).toBe('violated')
  })

  test('are in order if they have indexes', () => {
    const timed = withFields(appendFirst, 'time', [1, 2, 2, 3])
    expect(checkText(edn(withFields(timed, 'index', [0, 1, 2, 3]))).verdict).toBe('violated')
  })
})
