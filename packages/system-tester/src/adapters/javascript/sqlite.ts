// SQLite reads the clock, draws random numbers and opens files in native code.

import type { DatabaseSync, SQLInputValue, StatementSync } from 'node:sqlite'
import type { SeededRandom } from '../lockstep/seeded-random.ts'
import { stopWriteOutside } from './files/outside-writes.ts'
import { whenLoaded } from './module-loading.ts'
import type { NodeState } from './node-state.ts'
import { drawBytes } from './randomness/seeded-keys.ts'
import { wrapClass, wrapFunction } from './wrapping.ts'

const { fileURLToPath } = process.getBuiltinModule('node:url')

/** Evaluates one of SQLite's own functions. */
type BuiltIn = (name: string, args: readonly SQLInputValue[]) => SQLInputValue

/** The indexes of the arguments that are times. A time that is left out means `'now'`. */
const timeArguments = {
  date: [0],
  time: [0],
  datetime: [0],
  julianday: [0],
  unixepoch: [0],
  strftime: [1],
  timediff: [0, 1],
}
/** SQLite evaluates these keywords as calls of functions with the same names. */
const timeKeywords = { current_date: 'date', current_time: 'time', current_timestamp: 'datetime' }

/**
 * Without trust in the schema, defaults, views and triggers could not call the overridden functions. This matches strings
 * too, in order to skip them.
 */
const stringOrTrustPragma =
  /'(?:[^']|'')*'|(\bpragma\s+(?:\w+\.)?trusted_schema\s*[=(]\s*)['"]?\w+['"]?/gi
const stringOrComment = /('(?:[^']|'')*')|--.*|\/\*[\s\S]*?\*\//g
/** Matches strings too, in order to skip them. The groups are the statement, and its file as a string or in double quotes. */
const stringOrFileStatement =
  /'(?:[^']|'')*'|(?:^|;)\s*(attach(?:\s+database)?|vacuum(?:\s+\S+)?\s+into)\b\s*(?:(?:'((?:[^']|'')*)'|"([^"]*)")(?!\s*\|))?/gi

/** Gives the SQL of `node:sqlite` virtual time and seeded random numbers, and keeps its files in the host's directory. */
export function replaceSqlite(node: NodeState): void {
  whenLoaded('sqlite', () => {
    const sqlite = process.getBuiltinModule('node:sqlite')
    const { prototype } = sqlite.DatabaseSync
    const builtIn = builtInsOf(new sqlite.DatabaseSync(':memory:'))
    const override = (database: DatabaseSync): void => {
      if (prototype.function === undefined) {
        node.link.reportUncontrolled('used node:sqlite, whose clock is real before Node.js 22.13')
        return
      }
      // A subclass may have replaced the method, and is not constructed yet.
      const own = { function: prototype.function.bind(database) as DatabaseSync['function'] }
      overrideTimeFunctions(own, builtIn, node)
      overrideRandomFunctions(own, builtIn, node.secondRandom)
    }
    wrapClass<DatabaseSync>([sqlite], 'DatabaseSync', (real, args) => {
      const { open = true, readOnly = false } = Object(args[1])
      if (!readOnly) checkLocation(node, args[0])
      const database = real(...args)
      if (open) override(database)
      return database
    })
    wrapFunction<void, DatabaseSync>(prototype, 'open', (real, _, database) => {
      real()
      override(database)
    })
    for (const name of ['exec', 'prepare']) {
      wrapFunction(prototype, name, (real, args) => {
        const [sql, ...options] = args
        if (typeof sql !== 'string') return real(...args)
        checkFilesIn(node, sql)
        return real(
          sql.replace(stringOrTrustPragma, (all, pragma) => (pragma ? `${pragma}on` : all)),
          ...options,
        )
      })
    }
    wrapFunction(sqlite, 'backup', (real, args) => {
      checkLocation(node, args[1])
      return real(...args)
    })
    wrapFunction(prototype, 'loadExtension', (real, args) => {
      real(...args)
      node.link.reportUncontrolled('loaded a native extension into node:sqlite')
    })
  })
}

/** @param database keeps SQLite's own functions */
function builtInsOf(database: DatabaseSync): BuiltIn {
  const prepare = database.prepare.bind(database)
  const statements = new Map<string, StatementSync>()
  return (name, args) => {
    const sql = `select ${name}(${args.map(() => '?').join()}) as value`
    const statement = statements.get(sql) ?? prepare(sql)
    statements.set(sql, statement)
    // Only a `bigint` goes back into SQL as an integer.
    statement.setReadBigInts(true)
    return statement.get(...args)!.value!
  }
}

function overrideTimeFunctions(
  database: Pick<DatabaseSync, 'function'>,
  builtIn: BuiltIn,
  node: NodeState,
): void {
  // Unlike `Date.now`, this never lets time pass, so that all rows of a statement see the same time.
  const now = (): string => new Date(node.link.wallMicros / 1000).toISOString()
  // Indexes and generated columns may only call functions that are marked as deterministic.
  // As a result, SQLite accepts `'now'` in an index or a `CHECK`, which it would refuse outside a test.
  const options = { varargs: true, useBigIntArguments: true, deterministic: true }
  for (const [name, indexes] of Object.entries(timeArguments)) {
    database.function(name, options, (...args) => {
      for (const index of indexes) {
        const time = args[index]
        const word = typeof time === 'string' ? time.toLowerCase() : undefined
        if (word === 'now' || (args.length === index && name !== 'timediff')) args[index] = now()
        else if (word === 'subsec' || word === 'subsecond') args.splice(index, 0, now())
      }
      return builtIn(name, args)
    })
  }
  for (const [keyword, name] of Object.entries(timeKeywords))
    database.function(keyword, () => builtIn(name, [now()]))
}

function overrideRandomFunctions(
  database: Pick<DatabaseSync, 'function'>,
  builtIn: BuiltIn,
  random: SeededRandom,
): void {
  database.function('random', () => drawBytes(8, random).readBigInt64BE())
  database.function('randomblob', (size) =>
    drawBytes((builtIn('randomblob', [size]) as Uint8Array).length, random),
  )
}

/** `ATTACH` and `VACUUM INTO` open further files. */
function checkFilesIn(node: NodeState, sql: string): void {
  if (!node.link.isHost || !/attach|vacuum/i.test(sql)) return
  const code = sql.replace(stringOrComment, (_, string) => string ?? ' ')
  for (const [, statement, string, quoted] of code.matchAll(stringOrFileStatement)) {
    const literal = string ?? quoted
    if (literal !== undefined) checkLocation(node, literal.replaceAll("''", "'"))
    else if (statement !== undefined)
      node.link.reportUncontrolled(
        `ran ${statement.toUpperCase()} in node:sqlite with a computed path, which may be outside its directory`,
      )
  }
}

/** @param location a path, a URL, or one of SQLite's names for a database without a file */
function checkLocation(node: NodeState, location: unknown): void {
  const given = location instanceof Uint8Array ? Buffer.from(location).toString() : location
  if (typeof given !== 'string' && !(given instanceof URL)) return
  const name = String(given)
  if (/^$|^(file:)?:memory:|^file:.*[?&](mode=(memory|ro)|vfs=memdb)\b/.test(name)) return
  if (name.startsWith('file:/')) stopWriteOutside(node, fileURLToPath(name))
  else stopWriteOutside(node, name.replace(/^file:([^?#]*).*/, '$1'))
}
