/** The section "Explicit Locking" of PostgreSQL's documentation, and the locking clause of SELECT. */
import {
  a,
  add,
  b,
  type Case,
  deadlockDetected,
  lockNotAvailable,
  read,
  readAll,
  rows,
  type Step,
  tag,
  value,
  waits,
} from './steps.ts'

/** Each mode has an X for each mode with which it conflicts. The columns are in the order of the rows. */
type Conflicts = { readonly [mode: string]: string }

const tableConflicts: Conflicts = {
  'ACCESS SHARE': '.......X',
  'ROW SHARE': '......XX',
  'ROW EXCLUSIVE': '....XXXX',
  'SHARE UPDATE EXCLUSIVE': '...XXXXX',
  SHARE: '..XX.XXX',
  'SHARE ROW EXCLUSIVE': '..XXXXXX',
  EXCLUSIVE: '.XXXXXXX',
  'ACCESS EXCLUSIVE': 'XXXXXXXX',
}

const rowConflicts: Conflicts = {
  'FOR KEY SHARE': '...X',
  'FOR SHARE': '..XX',
  'FOR NO KEY UPDATE': '.XXX',
  'FOR UPDATE': 'XXXX',
}

/** A takes a lock, and B sends a statement, which waits until A rolls back if the two conflict. */
function contend(held: string, requested: string, conflicts: boolean): Step[] {
  const request = conflicts
    ? [b.run(requested, waits), a.run('ROLLBACK'), b.resumes()]
    : [b.run(requested), a.run('ROLLBACK')]
  return [a.run('BEGIN'), a.run(held), b.run('BEGIN'), ...request, b.run('ROLLBACK')]
}

function matrix(conflicts: Conflicts, lock: (mode: string) => string): Case[] {
  return Object.entries(conflicts).map(([held, marks]) => ({
    title: `${held} blocks exactly the modes with which it conflicts`,
    steps: Object.keys(conflicts).flatMap((requested, column) =>
      contend(lock(held), lock(requested), marks[column] === 'X'),
    ),
  }))
}

const lockTable = (mode: string) => `LOCK TABLE items IN ${mode} MODE`

/** The session whose timer fires first finds the deadlock and is aborted, so these timeouts make B that session. */
function deadlock(name: string, lock: (id: number) => string): Case {
  return {
    title: `a deadlock on ${name} aborts one transaction, and lets the other go on`,
    steps: [
      a.run("SET deadlock_timeout = '1h'"),
      b.run("SET deadlock_timeout = '20ms'"),
      a.run('BEGIN'),
      b.run('BEGIN'),
      a.run(lock(1)),
      b.run(lock(2)),
      a.run(lock(2), waits),
      b.runToEnd(lock(1), deadlockDetected),
      a.resumes(),
      a.run('COMMIT', tag('COMMIT')),
      b.run('COMMIT', tag('ROLLBACK')),
    ],
  }
}

function savepoint(name: string, lock: string): Case {
  return {
    title: `ROLLBACK TO SAVEPOINT releases ${name} that was taken after the savepoint`,
    steps: [
      a.run('BEGIN'),
      a.run('SAVEPOINT first'),
      a.run(lock),
      a.run('SAVEPOINT second'),
      b.run('BEGIN'),
      b.run(lock, waits),
      a.run('ROLLBACK TO SAVEPOINT second'),
      b.stillWaits(),
      a.run('ROLLBACK TO SAVEPOINT first'),
      b.resumes(),
    ],
  }
}

const tableAndRowCases: Case[] = [
  {
    title: 'only ACCESS EXCLUSIVE blocks a plain SELECT',
    steps: [
      ...contend(lockTable('EXCLUSIVE'), readAll, false),
      ...contend(`${read(1)} FOR UPDATE`, readAll, false),
      ...contend(lockTable('ACCESS EXCLUSIVE'), readAll, true),
    ],
  },
  {
    title: 'statements take table locks by themselves',
    steps: [
      ...contend(readAll, 'TRUNCATE items', true),
      ...contend(readAll, 'ALTER TABLE items ADD note text', true),
      ...contend(readAll, 'CREATE INDEX ON items (amount)', false),
      ...contend(add(1, 1), 'CREATE INDEX ON items (amount)', true),
    ],
  },
  {
    title: 'FOR KEY SHARE blocks a DELETE and a change of the key, but no other UPDATE',
    steps: [
      ...contend(`${read(1)} FOR KEY SHARE`, 'DELETE FROM items WHERE id = 1', true),
      ...contend(`${read(1)} FOR KEY SHARE`, 'UPDATE items SET id = 3 WHERE id = 1', true),
      ...contend(`${read(1)} FOR KEY SHARE`, add(1, 1), false),
    ],
  },
  {
    title: 'NOWAIT fails instead of waiting for a row or a table',
    steps: [
      a.run('BEGIN'),
      a.run(add(1, 1)),
      b.run(`${read(1)} FOR UPDATE NOWAIT`, lockNotAvailable),
      b.run(`${read(2)} FOR UPDATE NOWAIT`, value(20)),
      b.run('BEGIN'),
      b.run(`${lockTable('SHARE')} NOWAIT`, lockNotAvailable),
    ],
  },
  {
    title: 'SKIP LOCKED skips locked rows, but waits for a table lock',
    steps: [
      a.run('BEGIN'),
      a.run(`${readAll} LIMIT 1 FOR UPDATE SKIP LOCKED`, rows([1, 10])),
      b.run(`${readAll} FOR UPDATE SKIP LOCKED`, rows([2, 20])),
      a.run(lockTable('EXCLUSIVE')),
      b.run(`${readAll} FOR UPDATE SKIP LOCKED`, waits),
      a.run('COMMIT'),
      b.resumes(rows([1, 10], [2, 20])),
    ],
  },
  {
    title: 'a deadlock arises when two holders of SHARE both write',
    steps: [
      a.run("SET deadlock_timeout = '1h'"),
      b.run("SET deadlock_timeout = '20ms'"),
      a.run('BEGIN'),
      b.run('BEGIN'),
      a.run(lockTable('SHARE')),
      b.run(lockTable('SHARE')),
      a.run(add(1, 1), waits),
      b.runToEnd(add(2, 1), deadlockDetected),
      a.resumes(tag('UPDATE 1')),
    ],
  },
  {
    title: 'a wait without a deadlock outlasts deadlock_timeout',
    steps: [
      b.run("SET deadlock_timeout = '10ms'"),
      a.run('BEGIN'),
      a.run(add(1, 1)),
      b.run(add(1, 1), waits),
      a.runToEnd('SELECT pg_sleep(0.05)'),
      b.stillWaits(),
      a.run('COMMIT'),
      b.resumes(tag('UPDATE 1')),
    ],
  },
]

const lock = 'SELECT pg_advisory_lock(7)'
const tryLock = 'SELECT pg_try_advisory_lock(7)'
const unlock = 'SELECT pg_advisory_unlock(7)'

const advisoryCases: Case[] = [
  {
    title: 'a session-level advisory lock survives a rollback, and so does its release',
    steps: [
      a.run('BEGIN'),
      a.run(lock),
      a.run('ROLLBACK'),
      b.run(tryLock, value(false)),
      a.run('BEGIN'),
      a.run(unlock, value(true)),
      a.run('ROLLBACK'),
      b.run(tryLock, value(true)),
    ],
  },
  {
    title:
      'the holder of an advisory lock takes it again ahead of a waiter, and must release it as often',
    steps: [
      a.run(lock),
      b.run(lock, waits),
      a.run(lock),
      a.run(unlock, value(true)),
      b.stillWaits(),
      a.run(unlock, value(true)),
      b.resumes(),
      a.run(unlock, value(false)),
    ],
  },
  {
    title: 'the end of a session releases its advisory lock',
    steps: [a.run(lock), b.run(lock, waits), a.disconnects(), b.resumes()],
  },
  {
    title:
      'a transaction-level advisory lock blocks a session-level request until the transaction ends',
    steps: [
      a.run('BEGIN'),
      a.run('SELECT pg_advisory_xact_lock(7)'),
      b.run('SELECT pg_try_advisory_xact_lock(7)', value(false)),
      b.run(lock, waits),
      a.run(unlock, value(false)),
      b.stillWaits(),
      a.run('COMMIT'),
      b.resumes(),
    ],
  },
  {
    title: 'shared advisory locks conflict only with an exclusive lock',
    steps: [
      a.run('SELECT pg_advisory_lock_shared(7)'),
      b.run('SELECT pg_try_advisory_xact_lock_shared(7)', value(true)),
      b.run(lock, waits),
      a.run('SELECT pg_advisory_unlock_all()'),
      b.resumes(),
    ],
  },
]

export const lockingCases: readonly Case[] = [
  ...matrix(tableConflicts, lockTable),
  ...matrix(rowConflicts, (mode) => `${read(1)} ${mode}`),
  ...tableAndRowCases,
  ...advisoryCases,
  deadlock('rows', (id) => add(id, 1)),
  deadlock('advisory locks', (id) => `SELECT pg_advisory_xact_lock(${id})`),
  savepoint('a table lock', lockTable('ACCESS EXCLUSIVE')),
  savepoint('a row lock', `${read(1)} FOR UPDATE`),
  savepoint('a transaction-level advisory lock', 'SELECT pg_advisory_xact_lock(7)'),
]
