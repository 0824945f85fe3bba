// SQL and the contexts of node:vm have clocks and random numbers of their own.

import { createContext, runInContext, runInNewContext } from 'node:vm'

/** Node.js 20 has no SQLite. */
const sqlite = process.getBuiltinModule('node:sqlite')

function select(columns, schema = '') {
  const database = new sqlite.DatabaseSync(':memory:')
  database.exec(schema)
  return Object.values(database.prepare(`select ${columns}`).get())
}

/** Whether each time that `read` gives is that of `Date`, to the second. */
function areNow(read) {
  const [beforeMs, seconds, afterMs] = [Date.now(), read(), Date.now()]
  return seconds.map((one) => beforeMs / 1000 - 1 <= one && one <= afterMs / 1000 + 1)
}

export const deterministic = {
  'a context reads the same clock, and its object stays as it was'() {
    const context = createContext({})
    const code = '[Date.now() / 1000, new Date() / 1000]'
    return [
      [...areNow(() => runInContext(code, context))],
      Reflect.ownKeys(context),
      runInNewContext('Date', { Date: 'own' }),
    ]
  },

  ...(sqlite && {
    'SQL reads the same clock': () =>
      areNow(() =>
        select(
          `unixepoch(), unixepoch('NOW'), unixepoch('subsec'), unixepoch(current_timestamp), strftime('%s'),
          unixepoch(at) from leases`,
          `pragma trusted_schema = off;
          create table leases (at default current_timestamp);
          create index days on leases (date(at));
          insert into leases default values`,
        ),
      ),
    'the functions of SQL keep their types': () =>
      select(`typeof(unixepoch()), typeof(julianday('2020-01-01 12:00')), typeof(random()),
        length(randomblob(0)), date(null), datetime(1e9, 'unixepoch', '+1 day')`),
  }),
}

export const seeded = {
  'Math.random in a context': () => runInNewContext('Math.random()'),
  ...(sqlite && { SQL: () => select(`random() || hex(randomblob(4))`) }),
}
