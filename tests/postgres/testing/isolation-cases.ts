/** The section "Transaction Isolation" of PostgreSQL's documentation. */
import {
  a,
  add,
  b,
  type Case,
  inFailedSqlTransaction,
  read,
  readAll,
  rows,
  serializationFailure,
  succeeds,
  tag,
  uniqueViolation,
  value,
  waits,
} from './steps.ts'

const levels = ['READ UNCOMMITTED', 'READ COMMITTED', 'REPEATABLE READ', 'SERIALIZABLE'] as const
type Level = (typeof levels)[number]

const begin = (level: Level) => `BEGIN ISOLATION LEVEL ${level}`
const keepsSnapshot = (level: Level) => level === 'REPEATABLE READ' || level === 'SERIALIZABLE'

/** One row of the table of phenomena. */
function phenomena(level: Level): Case[] {
  const count = 'SELECT count(*)::int FROM items WHERE amount >= 20'
  const copySum = (id: number, parity: number) =>
    `INSERT INTO items SELECT ${id}, sum(amount) FROM items WHERE id % 2 = ${parity}`
  const isSerializable = level === 'SERIALIZABLE'
  return [
    {
      title: `${level} has no dirty read`,
      steps: [
        a.run('BEGIN'),
        a.run(add(1, 1)),
        a.run(read(1), value(11)),
        b.run(begin(level)),
        b.run(read(1), value(10)),
      ],
    },
    {
      title: `${level} ${keepsSnapshot(level) ? 'prevents' : 'allows'} nonrepeatable reads and phantom reads`,
      steps: [
        a.run(begin(level)),
        a.run(read(1), value(10)),
        a.run(count, value(1)),
        b.run(add(1, 1)),
        b.run('INSERT INTO items VALUES (3, 30)'),
        a.run(read(1), value(keepsSnapshot(level) ? 10 : 11)),
        a.run(count, value(keepsSnapshot(level) ? 1 : 2)),
        a.run('COMMIT', tag('COMMIT')),
      ],
    },
    {
      // Each session sums one half of the table, and inserts the sum into the other half.
      title: `${level} ${isSerializable ? 'has no' : 'allows a'} serialization anomaly`,
      steps: [
        a.run(begin(level)),
        b.run(begin(level)),
        a.run(copySum(4, 1)),
        b.run(copySum(3, 0)),
        a.run('COMMIT', tag('COMMIT')),
        b.run('COMMIT', isSerializable ? serializationFailure : tag('COMMIT')),
        a.run(
          'SELECT amount FROM items WHERE id > 2 ORDER BY id',
          isSerializable ? rows([10]) : rows([20], [10]),
        ),
      ],
    },
  ]
}

function secondWriter(level: Level): Case[] {
  const conflict = [a.run('BEGIN'), a.run(add(1, 1)), b.run(begin(level)), b.run(add(1, 5), waits)]
  const fails = keepsSnapshot(level)
  return [
    {
      title: `at ${level}, a second writer waits, and ${fails ? 'fails' : 'updates the new row'} if the first commits`,
      steps: [
        ...conflict,
        a.run('COMMIT'),
        b.resumes(fails ? serializationFailure : tag('UPDATE 1')),
        b.run(read(1), fails ? inFailedSqlTransaction : value(16)),
        b.run('COMMIT', tag(fails ? 'ROLLBACK' : 'COMMIT')),
        a.run(read(1), value(fails ? 11 : 16)),
      ],
    },
    {
      title: `at ${level}, a second writer updates the old row if the first rolls back`,
      steps: [
        ...conflict,
        a.run('ROLLBACK'),
        b.resumes(tag('UPDATE 1')),
        b.run('COMMIT'),
        a.run(read(1), value(15)),
      ],
    },
  ]
}

/** Row 1 names the open batch. A reader sees that batch 10 is closed and empty, and A then adds a row to that batch. */
function readOnlyAnomaly(level: Level): Case {
  const isSerializable = level === 'SERIALIZABLE'
  return {
    title: `${level} ${isSerializable ? 'prevents' : 'allows'} an anomaly that only a read-only transaction sees`,
    steps: [
      a.run(begin(level)),
      a.run(read(1), value(10)),
      b.run(begin(level)),
      b.run(add(1, 1)),
      b.run('COMMIT'),
      b.run(`${begin(level)} READ ONLY`),
      b.run(readAll, rows([1, 11], [2, 20])),
      b.run('COMMIT'),
      a.run('INSERT INTO items VALUES (3, 10)', isSerializable ? serializationFailure : succeeds),
      a.run('COMMIT', tag(isSerializable ? 'ROLLBACK' : 'COMMIT')),
    ],
  }
}

const examples: Case[] = [
  {
    title:
      'at READ COMMITTED, a DELETE that waited checks its condition again, and misses a row that now matches',
    steps: [
      a.run('BEGIN'),
      a.run('UPDATE items SET amount = amount + 10', tag('UPDATE 2')),
      b.run('DELETE FROM items WHERE amount = 20', waits),
      a.run('COMMIT'),
      b.resumes(tag('DELETE 0')),
      b.run(readAll, rows([1, 20], [2, 30])),
    ],
  },
  {
    title: 'at READ COMMITTED, an UPDATE that waited ignores a deleted row',
    steps: [
      a.run('BEGIN'),
      a.run('DELETE FROM items WHERE id = 1'),
      b.run(add(1, 1), waits),
      a.run('COMMIT'),
      b.resumes(tag('UPDATE 0')),
    ],
  },
  {
    title: 'at READ COMMITTED, FOR UPDATE returns the version for which it waited',
    steps: [
      a.run('BEGIN'),
      a.run(add(1, 1)),
      b.run(`${read(1)} FOR UPDATE`, waits),
      a.run('COMMIT'),
      b.resumes(value(11)),
    ],
  },
  {
    title: 'at READ COMMITTED, two transfers between the same rows both take effect',
    steps: [
      a.run('BEGIN'),
      b.run('BEGIN'),
      a.run(add(1, 3)),
      b.run(add(1, 4), waits),
      a.run(add(2, -3)),
      b.stillWaits(),
      a.run('COMMIT'),
      b.resumes(),
      b.run(add(2, -4)),
      b.run('COMMIT'),
      a.run(readAll, rows([1, 17], [2, 13])),
    ],
  },
  {
    title: 'REPEATABLE READ takes its snapshot at the first query, and not at BEGIN',
    steps: [
      a.run(begin('REPEATABLE READ')),
      b.run(add(1, 1)),
      a.run(read(1), value(11)),
      b.run(add(2, 1)),
      a.run(read(2), value(20)),
    ],
  },
  {
    title: 'at REPEATABLE READ, a writer succeeds if the other session only locked the row',
    steps: [
      a.run('BEGIN'),
      a.run(`${read(1)} FOR UPDATE`),
      b.run(begin('REPEATABLE READ')),
      b.run(add(1, 1), waits),
      a.run('COMMIT'),
      b.resumes(tag('UPDATE 1')),
    ],
  },
  {
    title: 'at SERIALIZABLE, a read leaves a predicate lock that blocks nobody',
    steps: [
      a.run(begin('SERIALIZABLE')),
      a.run(readAll),
      b.run("SELECT count(*) > 0 FROM pg_locks WHERE mode = 'SIReadLock'", value(true)),
      b.run(add(1, 1), tag('UPDATE 1')),
    ],
  },
  {
    title: 'a DEFERRABLE transaction waits for a safe snapshot',
    steps: [
      a.run(begin('SERIALIZABLE')),
      a.run(add(1, 1)),
      b.run(`${begin('SERIALIZABLE')} READ ONLY DEFERRABLE`),
      b.run(read(2), waits),
      a.run('COMMIT'),
      b.resumes(value(20)),
    ],
  },
]

function uncommittedInserts(): Case[] {
  const insert = 'INSERT INTO items VALUES (3, 5)'
  const doNothing = `${insert} ON CONFLICT DO NOTHING`
  const doUpdate = `${insert} ON CONFLICT (id) DO UPDATE SET amount = items.amount + 5 RETURNING amount`
  const variants = [
    ['a plain INSERT', insert, 'READ COMMITTED', 'COMMIT', uniqueViolation],
    ['DO NOTHING', doNothing, 'READ COMMITTED', 'COMMIT', tag('INSERT 0')],
    ['DO NOTHING', doNothing, 'READ COMMITTED', 'ROLLBACK', tag('INSERT 1')],
    ['DO UPDATE', doUpdate, 'READ COMMITTED', 'COMMIT', value(35)],
    ['DO UPDATE', doUpdate, 'READ COMMITTED', 'ROLLBACK', value(5)],
    ['DO UPDATE', doUpdate, 'REPEATABLE READ', 'COMMIT', serializationFailure],
  ] as const
  return variants.map(([name, sql, level, end, expected]) => ({
    title: `at ${level}, ${name} waits for the ${end} of another insert of its key`,
    steps: [
      a.run('BEGIN'),
      a.run('INSERT INTO items VALUES (3, 30)'),
      b.run(begin(level)),
      b.run(sql, waits),
      a.run(end),
      b.resumes(expected),
    ],
  }))
}

export const isolationCases: readonly Case[] = [
  ...levels.flatMap(phenomena),
  ...levels.slice(1).flatMap(secondWriter),
  readOnlyAnomaly('REPEATABLE READ'),
  readOnlyAnomaly('SERIALIZABLE'),
  ...examples,
  ...uncommittedInserts(),
]
