import { HistoryError } from '@quorate/properties/history'
import { describe, expect, test } from 'vitest'
import type { TransactionEvent } from './event-recorder.ts'
import { concurrent, operations, sequential, session } from './testing/notation.ts'
import {
  checkTransactions,
  TransactionChecker,
  type TransactionOptions,
} from './transaction-checker.ts'

const typesOf = (events: TransactionEvent[], options?: TransactionOptions) =>
  checkTransactions(events, options).anomalies.map(({ type }) => type)

function explanationsOf(events: TransactionEvent[], options?: TransactionOptions): string[] {
  const example = checkTransactions(events, options).anomalies[0]?.examples[0]
  return example?.cycle?.map(({ explanation }) => explanation) ?? [example?.explanation ?? '']
}

const writeSkew = concurrent('rx ay1', 'ry ax1')

describe('lists', () => {
  test.each([
    [[], sequential('ax1', 'rx[1] ax2 rx[12]', 'fail: ax3', 'info: ax4', 'rx[12]')],
    [['G0'], concurrent('ax1 ay1', 'ax2 ay2', 'rx[12] ry[21]')],
    [['G1a'], concurrent('fail: ax1', 'rx[1]')],
    [['G1a', 'dirty-update'], concurrent('fail: ax1', 'ax2', 'rx[12]')],
    [['G1b', 'G-single'], concurrent('ax1 ax2', 'rx[1]')],
    [['G1c'], concurrent('ax1 ry[1]', 'ay1 rx[1]')],
    [['G-single'], concurrent('ax1 ay1', 'rx[1] ry')],
    [['G-single'], concurrent('info: ax1 ay1', 'rx[1] ry')],
    [['G-nonadjacent'], concurrent('ax1', 'ay1', 'rx[1] ry', 'ry[1] rx')],
    [['G2-item'], writeSkew],
    [['lost-update', 'G-single'], concurrent('rx ax1', 'rx ax2', 'rx[12]')],
    [['missed-own-write', 'internal'], concurrent('ax1 rx')],
    [['future-read'], concurrent('rx[1] ax1')],
    [['garbage-read'], concurrent('ax1', 'rx[19]')],
    [['duplicate-elements'], concurrent('ax1', 'rx[11]')],
    [['incompatible-order'], concurrent('ax1', 'ax2', 'rx[12]', 'rx[21]')],
    [['reordered-appends'], concurrent('ax1 ax2', 'ax3', 'rx[213]')],
    [['G0-process'], session('ax1', 'ax2', 'rx[21]')],
    [['G0-realtime'], sequential('ax1', 'ax2', 'rx[21]')],
    [['G1c-process'], session('rx[1]', 'ax1')],
    [['G1c-realtime'], sequential('rx[1]', 'ax1')],
    [['G-single-process'], session('ax1', 'rx')],
    [['G-single-realtime'], sequential('ax1', 'rx')],
    [[], sequential('info: ax1', 'rx', 'rx[1]')],
  ])('history %# has exactly %j', (types, events) => {
    expect(typesOf(events)).toEqual(types)
  })

  test('a cycle names the key and the elements of each edge', () => {
    expect(explanationsOf(concurrent('ax1 ay1', 'ax2 rz', 'az1 ry', 'rx[12]'))).toEqual([
      'T4 appended 1 to key x, and T5 appended 2 later: T7 read [1 2].',
      'T5 read key z as [], without the 1 that T6 appended.',
      'T6 read key y as [], without the 1 that T4 appended.',
    ])
  })

  test('the transactions between the two ends of a process edge do not lengthen a cycle', () => {
    expect(explanationsOf(session('ax1', 'ay1', 'ay2', 'ay3', 'rx'))).toEqual([
      'Process 0 ran T1 before T9.',
      'T9 read key x as [], without the 1 that T1 appended.',
    ])
  })

  test('many readers of a list with many unread appends make no cycle through one of them alone', () => {
    const many = (text: (i: number) => unknown[][]) =>
      Array.from({ length: 2000 }, (_, i) => text(i))
    const values = [...many(() => [['r', 0, null]]), ...many((i) => [['append', 0, i]])]
    const update = (element: number) => [
      ['r', 0, null],
      ['append', 0, element],
    ]
    const history = (updates: unknown[][][]) =>
      values
        .toSpliced(3000, 0, ...updates)
        .map((value, process) => ({ type: 'ok' as const, process, value }))
    expect(typesOf(history([update(5000)]))).toEqual([])
    expect(typesOf(history([update(5000), update(5001)]))).toEqual(['lost-update', 'G2-item'])
  })

  test('one cycle through 20,000 transactions is found, whatever the limit', () => {
    const length = 20_000
    const events = Array.from({ length }, (_, i) => ({
      type: 'ok' as const,
      process: i,
      value: [
        ['append', i, 1],
        ['r', (i + 1) % length, [1]],
      ],
    }))
    const [anomaly] = checkTransactions(events, { maxStepsPerTransaction: 1 }).anomalies
    expect([anomaly?.type, anomaly?.examples[0]?.cycle?.length]).toEqual(['G1c', length])
  })
})

describe('registers', () => {
  test.each([
    [[], sequential('wx1', 'rx1 wx2', 'rx2')],
    [['garbage-read'], sequential('wx2', 'rx3')],
    [['G1a'], concurrent('fail: wx1', 'rx1')],
    [['G1b', 'G-single'], concurrent('wx1 wx2', 'rx1')],
    [['G1c'], concurrent('wx1 ry1', 'wy1 rx1')],
    [['future-read'], concurrent('rx1 wx1')],
    [['missed-own-write', 'internal'], concurrent('wx1 rx')],
    [['lost-update', 'G2-item'], concurrent('wx1', 'rx1 wx2', 'rx1 wx3')],
    [['G2-item'], concurrent('wx1 wy1', 'rx1 ry1 wx2', 'rx1 ry1 wy2')],
    [['fractured-read'], concurrent('wx1 wy1', 'wx2 wy2', 'rx1 ry2')],
    [['G-single-process'], session('wx1', 'wx2', 'rx1')],
    [['G-single-realtime'], sequential('wx1', 'wx2', 'rx1')],
  ])('history %# has exactly %j', (types, events) => {
    expect(typesOf(events)).toEqual(types)
  })

  test('writes that interleave on one register are G0 if writes follow reads', () => {
    const events = concurrent('wx1 rx2 wx3', 'rx1 wx2')
    expect(typesOf(events)).not.toContain('G0')
    expect(explanationsOf(events, { wfrKeys: true })).toEqual([
      'T2 wrote 1 to key x, and T3 wrote 2, which is a later version: T3 read 1 and then wrote 2.',
      'T3 wrote 2 to key x, and T2 wrote 3, which is a later version: T2 read 2 and then wrote 3.',
    ])
  })

  test('blind writes are G0 if a later read of linearizable keys finds one of each', () => {
    const events = [...concurrent('wx1 wy1', 'wx2 wy2'), ...sequential('rx1 ry2')]
    expect(typesOf(events, { linearizableKeys: true })).toContain('G0')
  })

  test.each([
    ['sequentialKeys', session('wx1', 'wx2', 'rx1')],
    ['linearizableKeys', sequential('wx1', 'wx2', 'rx1')],
    ['linearizableKeys', sequential('wx1', 'rx')],
    ['wfrKeys', concurrent('rx2 wx1', 'rx1 wx2')],
  ])('%s can contradict itself', (option, events) => {
    expect(typesOf(events)).not.toContain('cyclic-versions')
    expect(typesOf(events, { [option]: true })).toContain('cyclic-versions')
  })

  test('the transaction order gives the version order', () => {
    const events = concurrent('wx1', 'wx2 wy2', 'ry2 rx1')
    const inOrder = (first: number, second: number) => ({
      transactionOrder: new Map([
        [first, 1],
        [second, 2],
      ]),
    })
    expect(typesOf(events, inOrder(4, 3))).toEqual([])
    expect(typesOf(events, inOrder(3, 4))).toEqual(['G-single'])
  })

  test('the verdict on a valid history is complete', () => {
    expect(checkTransactions(sequential('wx1', 'rx1'))).toMatchObject({
      verdict: 'held',
      model: 'rw-register',
      isComplete: true,
      incompleteLevels: [],
      notes: [],
    })
  })
})

describe('verdicts', () => {
  test.each([
    ['held', ['snapshot-isolation', 'PL-2']],
    ['violated', ['read-committed', 'repeatable-read']],
    ['violated', ['strong-serializable']],
    ['held', ['read-atomic']],
    ['inconclusive', ['update-serializable']],
  ])('write skew is %s for %j', (verdict, consistencyModels) => {
    expect(checkTransactions(writeSkew, { consistencyModels }).verdict).toBe(verdict)
  })

  test.each([
    ['no transaction committed', sequential('fail: ax1 rx', 'info: ax2')],
    ['no committed transaction read anything', sequential('ax1', 'fail: rx')],
    ['has no invocations', sequential('ax1', 'rx[1]').filter(({ type }) => type === 'ok')],
  ])('a history is inconclusive if %s', (reason, events) => {
    expect(checkTransactions(events)).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringContaining(reason),
    })
  })

  test('cursor stability is inconclusive if only a violated level could prove it', () => {
    const options = { consistencyModels: ['cursor-stability'] }
    expect(checkTransactions(concurrent('wx1 wy1', 'rx1 ry'), options)).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringContaining('check read-committed'),
      examined: { count: 2, text: '2 reads' },
    })
  })

  test('an unknown consistency model is refused', () => {
    expect(() => new TransactionChecker({ consistencyModels: ['constructor'] })).toThrow(RangeError)
  })

  test('a report survives JSON, also with large integers and composite keys', () => {
    const value = [['r', ['t', 1], [2n ** 60n]]]
    const report = checkTransactions([{ type: 'ok', value }])
    expect(report.anomalies[0]?.type).toBe('garbage-read')
    expect(JSON.parse(JSON.stringify(report))).toEqual(report)
  })
})

describe('events', () => {
  const invoke = (value: unknown, process = 0): TransactionEvent => ({
    type: 'invoke',
    process,
    value,
  })

  test.each(
    [
      operations('ax1'),
      operations('ax2 rx[2]'),
      operations('ax1 ry'),
      operations('wx1 rx'),
      operations('ax1 rx1'),
      null,
      'ok',
    ].map((value) => [value]),
  )('a completion with %j does not match its invocation', (value) => {
    const report = checkTransactions([
      invoke(operations('ax1 rx')),
      { type: 'ok', process: 0, value },
    ])
    expect(report.anomalies.map(({ type }) => type)).toEqual(['mismatched-completion'])
    expect(report.levels['read-uncommitted']).toBe('violated')
  })

  test('events that are no transactions are counted, and a pending transaction is info', () => {
    const { counts, notes } = checkTransactions([
      { type: 'info', process: 'nemesis', f: 'kill', value: 'n1' },
      { type: 'invoke', process: 1, f: 'init' },
      { type: 'ok', process: 1, f: 'init' },
      invoke(operations('ax1')),
    ])
    expect(counts).toEqual({
      transactions: 1,
      ok: 0,
      fail: 0,
      info: 1,
      keys: 1,
      processes: 1,
      otherEvents: 3,
    })
    expect(notes.join()).toContain('"init"')
  })

  test.each([
    [/line 3 repeats a write: line 1 already appended 1 to key x/, sequential('fail: ax1', 'ax1')],
    [
      /line 3 has \["w","y",1\], which is rw-register, but line 1 is list-append/,
      sequential('ax1', 'wy1'),
    ],
    [/line 1 .* nil cannot be written/, sequential('wx')],
    [/line 1 has \["cas",1,2\]; expected micro-operations/, [invoke([['cas', 1, 2]])]],
    [/line 1 has the value 3; expected micro-operations/, [invoke(3)]],
    [/line 2 invokes .* line 1 has not completed/, [invoke([]), invoke([])]],
    [
      /line 2 completes a transaction of process 1 that was not invoked/,
      [invoke([]), { type: 'ok', process: 1, value: [] }],
    ],
    [/line 1 completes a transaction that was not invoked/, sequential('ax1').reverse()],
    [/line 1 has the type "done"/, [{ type: 'done' }]],
  ])('bad input is refused with %s', (message, events) => {
    const check = () => checkTransactions(events as TransactionEvent[])
    expect(check).toThrow(HistoryError)
    expect(check).toThrow(message)
  })
})
