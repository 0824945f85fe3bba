// Names an SQL statement by its verb and its table, for diagrams and crash points. A statement that is not recognized
// counts as a write.

import { withoutIds } from './sent-words.ts'

export interface StatementName {
  /** Such as `UPDATE stock`, or `SELECT stock FOR UPDATE`. */
  readonly label: string
  /** A `setting` only prepares the session or a transaction. A `write` is whatever is not known to change nothing. */
  readonly effect: 'setting' | 'read' | 'write' | 'commit' | 'rollback'
}

const commentsAndStrings =
  /--[^\n]*|\/\*.*?(?:\*\/|$)|'[^']*(?:'|$)|(\$(?:[a-z_]\w*)?\$).*?(?:\1|$)/gis
const name = String.raw`(?:ONLY\s+)?(?:[\w$]+\.)*([\w$]+)`
const change = new RegExp(
  String.raw`(?:^|[()])\s*(INSERT|UPDATE|DELETE|MERGE)\s+(?:INTO\s+|FROM\s+)?${name}`,
  'i',
)
const source = new RegExp(String.raw`\bFROM\s+${name}`, 'i')
const definition = new RegExp(
  String.raw`^\w+\s+(?:OR\s+REPLACE\s+|UNIQUE\s+|UNLOGGED\s+|MATERIALIZED\s+|TEMP\w*\s+)*(\w+)\s+(?:CONCURRENTLY\s+)?(?:IF\s+(?:NOT\s+)?EXISTS\s+)?${name}`,
  'i',
)
const rowLock = /\bFOR\s+(?:NO\s+KEY\s+|KEY\s+)?(?:UPDATE|SHARE)\b(?:\s+SKIP\s+LOCKED|\s+NOWAIT)?/i
/** Keywords before a parenthesis, and common functions that change nothing. */
const harmlessCall =
  /^(select|from|where|and|or|not|in|on|as|by|join|using|lateral|exists|any|all|values|over|filter|case|when|then|else|union|distinct|cast|array|row|count|sum|min|max|avg|coalesce|nullif|greatest|least|now|lower|upper|length|extract|version|unnest|current_\w+|date_\w+|to_\w+|(json|jsonb|array|string)_\w+)$/i
const effects: { readonly [verb: string]: StatementName['effect'] } = {
  BEGIN: 'setting',
  START: 'setting',
  SET: 'setting',
  RESET: 'setting',
  SAVEPOINT: 'setting',
  RELEASE: 'setting',
  DEALLOCATE: 'setting',
  SHOW: 'read',
  LISTEN: 'read',
  UNLISTEN: 'read',
  FETCH: 'read',
  COMMIT: 'commit',
  END: 'commit',
  ROLLBACK: 'rollback',
  ABORT: 'rollback',
}

/** A text with several statements is named by the first of them that writes, or else by the first that reads. */
export function statementNameOf(sql: string): StatementName {
  const code = sql.replace(commentsAndStrings, ' ').replaceAll('"', '')
  const names = code.split(';').flatMap((one) => (/\w/.test(one) ? nameOfOne(one.trim()) : []))
  const chosen =
    names.find(({ effect }) => effect === 'write') ??
    names.find(({ effect }) => effect !== 'setting') ??
    names[0]
  return chosen ?? { label: 'empty query', effect: 'setting' }
}

function nameOfOne(code: string): StatementName {
  const verb = (/\w+/.exec(code)?.[0] ?? '').toUpperCase()
  const effect = effects[verb]
  if (effect) return { label: verb, effect }
  const isDefinition = /^(CREATE|ALTER|DROP)$/.test(verb)
  const [, first, table] = (isDefinition ? definition : change).exec(code) ?? []
  if (first !== undefined && table !== undefined) {
    const words = isDefinition ? `${verb} ${first}` : first
    return { label: `${words.toUpperCase()} ${withoutIds(table)}`, effect: 'write' }
  }
  if (!/^(SELECT|WITH|VALUES|TABLE)$/.test(verb)) return { label: verb, effect: 'write' }
  const calls = Array.from(code.matchAll(/\b(\w+)\s*\(/g), ([, callee = '']) => callee)
  const call = calls.find((callee) => !harmlessCall.test(callee))
  const subject = call ?? source.exec(code)?.[1]
  const lock = rowLock.exec(code)?.[0].toUpperCase().replace(/\s+/g, ' ')
  const label = ['SELECT', subject && withoutIds(subject), lock].filter(Boolean).join(' ')
  return { label, effect: call === undefined ? 'read' : 'write' }
}
