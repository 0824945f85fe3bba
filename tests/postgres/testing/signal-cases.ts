/** Timeouts, cancellation and notifications. The server implements all of them with timers and signals. */
import {
  a,
  add,
  adminShutdown,
  b,
  type Case,
  idleInTransactionSessionTimeout,
  lockNotAvailable,
  queryCanceled,
  read,
  tag,
  value,
  waits,
} from './steps.ts'

const holdRow = [a.run('BEGIN'), a.run(add(1, 1))]
const sleep = 'SELECT pg_sleep(3600)'
const signal = (name: string, session: string) =>
  `SELECT ${name}(pid) FROM pg_stat_activity WHERE application_name = '${session}'`

// A short timeout is set with SET LOCAL, just before its statement, so that it cannot strike another on a busy machine.
const timeoutCases: Case[] = [
  {
    title: 'lock_timeout ends a wait for a lock',
    steps: [
      ...holdRow,
      b.run('BEGIN'),
      b.run("SET LOCAL lock_timeout = '20ms'"),
      b.runToEnd(add(1, 5), lockNotAvailable),
      b.run('COMMIT', tag('ROLLBACK')),
    ],
  },
  {
    title: 'lock_timeout does not end a statement that waits for no lock',
    steps: [
      b.run('BEGIN'),
      b.run("SET LOCAL lock_timeout = '10ms'"),
      b.runToEnd('SELECT pg_sleep(0.05)'),
    ],
  },
  {
    title: 'statement_timeout ends a wait for a lock, and a sleep',
    steps: [
      ...holdRow,
      ...[add(1, 5), sleep].flatMap((sql) => [
        b.run('BEGIN'),
        b.run("SET LOCAL statement_timeout = '20ms'"),
        b.runToEnd(sql, queryCanceled),
        b.run('ROLLBACK'),
      ]),
    ],
  },
  {
    title: 'long timeouts do not end a short wait',
    steps: [
      a.run("SET idle_in_transaction_session_timeout = '1h'"),
      b.run("SET lock_timeout = '1h'"),
      b.run("SET statement_timeout = '2h'"),
      ...holdRow,
      b.run(add(1, 5), waits),
      a.runToEnd('SELECT pg_sleep(0.05)'),
      b.stillWaits(),
      a.run('COMMIT'),
      b.resumes(tag('UPDATE 1')),
    ],
  },
  {
    title: 'idle_in_transaction_session_timeout ends the session and releases its locks',
    steps: [
      ...holdRow,
      b.run(add(1, 5), waits),
      a.runToEnd("SET LOCAL idle_in_transaction_session_timeout = '20ms'"),
      a.isDisconnected(idleInTransactionSessionTimeout),
      b.resumes(tag('UPDATE 1')),
      b.run(read(1), value(15)),
    ],
  },
]

const cancellationCases: Case[] = [
  ...[
    { name: 'a wait for a lock', sql: add(1, 5) },
    { name: 'a sleep', sql: sleep },
  ].map(({ name, sql }) => ({
    title: `pg_cancel_backend ends ${name}, and the session goes on`,
    steps: [
      ...holdRow,
      b.run(sql, waits),
      a.run(signal('pg_cancel_backend', 'B'), value(true)),
      b.resumes(queryCanceled),
      b.run(read(1), value(10)),
    ],
  })),
  {
    title: 'pg_terminate_backend ends a session that waits',
    steps: [
      ...holdRow,
      b.run(add(1, 5), waits),
      a.run(signal('pg_terminate_backend', 'B'), value(true)),
      b.resumes(adminShutdown),
    ],
  },
  {
    title: 'pg_terminate_backend ends an idle session, and rolls its transaction back',
    steps: [
      ...holdRow,
      b.run(signal('pg_terminate_backend', 'A'), value(true)),
      a.isDisconnected(adminShutdown),
      b.runToEnd(`${read(1)} FOR UPDATE`, value(10)),
    ],
  },
]

const listen = b.run('LISTEN news')
const notify = (payload: string) => a.run(`NOTIFY news, '${payload}'`)
/** A notification that is due arrives no later than the end of the listener's next statement. */
const receivesNothing = [b.run('SELECT 1'), b.receives()]

const notificationCases: Case[] = [
  {
    title: 'a notification reaches an idle listener at the commit, and not before',
    steps: [
      listen,
      a.run('BEGIN'),
      notify('one'),
      ...receivesNothing,
      a.run('COMMIT'),
      b.receives('one'),
    ],
  },
  {
    title: 'a rollback discards a notification, and so does a rollback to a savepoint',
    steps: [
      listen,
      a.run('BEGIN'),
      notify('one'),
      a.run('ROLLBACK'),
      a.run('BEGIN'),
      a.run('SAVEPOINT first'),
      notify('two'),
      a.run('ROLLBACK TO SAVEPOINT first'),
      notify('three'),
      a.run('COMMIT'),
      b.receives('three'),
    ],
  },
  {
    title: 'equal notifications are folded within a transaction, but not across transactions',
    steps: [
      listen,
      a.run('BEGIN'),
      ...['one', 'two', 'one'].map(notify),
      a.run('COMMIT'),
      notify('one'),
      notify('last'),
      b.receives('one', 'two', 'one', 'last'),
    ],
  },
  {
    title: 'a listener inside a transaction gets a notification only after that transaction',
    steps: [
      listen,
      b.run('BEGIN'),
      notify('one'),
      ...receivesNothing,
      b.run('ROLLBACK'),
      b.receives('one'),
    ],
  },
  {
    title: 'a session gets its own notifications, and gets nothing after UNLISTEN',
    steps: [
      listen,
      b.run("SELECT pg_notify('news', 'own')"),
      b.receives('own'),
      b.run('UNLISTEN news'),
      notify('one'),
      ...receivesNothing,
    ],
  },
]

export const signalCases: readonly Case[] = [
  ...timeoutCases,
  ...cancellationCases,
  ...notificationCases,
]
