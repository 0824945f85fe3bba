import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { ifPresent, outsideText } from '@quorate/primitives/testing/outside-data'
import { describe, expect, type TestContext, test } from 'vitest'
import { EventReader } from './reading/event-reader.ts'
import { TransactionChecker } from './transaction-checker.ts'

/**
 * The histories of ArangoDB from the GRAIL paper, with Elle's verdicts as its authors published them. None is
 * serializable, and all are read committed.
 */
const arangodb = Object.entries({
  'collection-time': {
    numbers: [10, 30, 50],
    transactions: [794, 2336, 3969],
    snapshotIsolated: [10],
  },
  'collection-time-nemesis': {
    numbers: [10, 30, 50, 70, 90, 110, 130, 150, 170, 190],
    transactions: [425, 1008, 1497, 2183, 2723, 3240, 3862, 4446, 4936, 5508],
    snapshotIsolated: [10],
  },
  'histories-30s': {
    numbers: [10, 30, 50, 70, 90, 110, 130, 150, 170, 190],
    transactions: [976, 1002, 1030, 947, 1006, 956, 966, 957, 975, 1005],
    snapshotIsolated: [50, 70, 90, 130, 170, 190],
  },
  rate: { numbers: [10, 30, 50], transactions: [1034, 2970, 4991], snapshotIsolated: [10, 30] },
  'rate-nemesis': {
    numbers: [10, 30, 50, 70, 90, 110, 130, 150],
    transactions: [469, 1150, 1939, 2607, 3332, 4027, 4738, 5520],
    snapshotIsolated: [10],
  },
}).flatMap(([set, { numbers, transactions, snapshotIsolated }]) =>
  numbers.map((number, index) => ({
    name: `${set}-${number}`,
    transactions: transactions[index],
    isSnapshotIsolated: snapshotIsolated.some((one) => one === number),
  })),
)

function check(text: string) {
  const checker = new TransactionChecker()
  const reader = new EventReader((event, line) => checker.add(event, line))
  reader.write(text)
  reader.end()
  const report = checker.finish()
  return { ...report, types: report.anomalies.map(({ type }) => type) }
}

function checkOutside(file: string, { skip }: TestContext) {
  return check(outsideText(`transactions/${file}`) ?? skip())
}

describe(`other projects' histories ${ifPresent}`, () => {
  test("those of ArangoDB get Elle's verdicts", (context) => {
    for (const { name, transactions, isSnapshotIsolated } of arangodb) {
      // Elle misses this violation. T511 and T524 append to key 74, and nobody reads those elements. Both
      // orders give a forbidden cycle.
      const isMissed = name === 'rate-nemesis-10'
      expect(checkOutside(`arangodb/${name}.edn.gz`, context), name).toMatchObject({
        counts: { transactions },
        levels: {
          serializable: 'violated',
          'snapshot-isolation': isSnapshotIsolated && !isMissed ? 'held' : 'violated',
          'read-committed': 'held',
          'read-uncommitted': 'held',
        },
      })
    }
  })

  test.for(['edn', 'json'])(
    "the example of Elle's paper, in %s, is G-single among three transactions",
    (format, context) => {
      const { types, anomalies } = checkOutside(`elle/paper-example.${format}`, context)
      expect(types).toEqual(['G-single'])
      expect(anomalies[0]?.examples[0]?.cycle).toMatchObject([
        { from: 'T3', kind: 'wr', key: 255 },
        { from: 'T5', kind: 'ww', key: 256 },
        { from: 'T7', kind: 'rw', key: 255 },
      ])
    },
  )

  test('the component on which Elle gives up has a stale read', (context) => {
    expect(checkOutside('elle/huge-scc.edn.gz', context)).toMatchObject({
      types: ['G-single-realtime'],
      levels: { serializable: 'held', 'strong-snapshot-isolation': 'violated' },
      counts: { transactions: 10_254, ok: 3036 },
      notes: [],
    })
  })

  test('the register that elle-cli accepts returned a value that nobody wrote', (context) => {
    expect(checkOutside('elle/rw-register.edn', context).types).toEqual(['garbage-read'])
  })
})

// Each has 1,500 list-append transactions of 8 clients, on PostgreSQL 15, MariaDB 10.11 or SQLite 3.53.
describe('our own recordings', () => {
  const withRw = ['G-single', 'G-nonadjacent', 'G2-item', 'internal']

  test.each([
    ['postgresql-read-committed', 'strong-read-committed', withRw],
    ['postgresql-repeatable-read', 'strong-snapshot-isolation', ['G2-item']],
    ['postgresql-serializable', 'strict-serializable', []],
    [
      'mariadb-read-uncommitted',
      'read-uncommitted',
      ['G1a', 'G1b', 'G1c', 'incompatible-order', ...withRw],
    ],
    ['sqlite-wal', 'strict-serializable', []],
  ] as const)('%s is %s, and has %j', (name, level, present) => {
    const bytes = readFileSync(new URL(`testing/recorded/${name}.jsonl.gz`, import.meta.url))
    const { levels, types } = check(gunzipSync(bytes).toString())
    // If reads of a list disagree, its version order is unknown, so no level can be proved.
    expect(levels[level]).toBe(name === 'mariadb-read-uncommitted' ? 'inconclusive' : 'held')
    expect(types).toEqual(expect.arrayContaining([...present]))
  })
})
