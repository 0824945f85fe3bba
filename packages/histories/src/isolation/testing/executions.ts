import type { ConsistencyModel } from '../isolation-levels.ts'
import type { SmallHistory, SmallTransaction } from './small-histories.ts'

/**
 * The levels by their definitions, without graphs: a history satisfies one if some commit order, and some set
 * of visible transactions for each, explain its reads (Cerone, Bernardi and Gotsman, 2015).
 */

export type Order = 'none' | 'process' | 'realtime'
type Transactions = readonly SmallTransaction[]
type Axiom = 'transitive' | 'prefix' | 'noConflict' | 'total'

interface Definition {
  readonly order: Order
  /** `atomic` reads from one set of transactions. The others judge each read alone. */
  readonly reads: 'uncommitted' | 'committed' | 'monotonic' | 'atomic'
  readonly axioms: readonly Axiom[]
}

const level = (reads: Definition['reads'], order: Order, ...axioms: Axiom[]): Definition => ({
  order,
  reads,
  axioms,
})

export const definitions = {
  'read-uncommitted': level('uncommitted', 'none'),
  'strong-session-read-uncommitted': level('uncommitted', 'process'),
  'strong-read-uncommitted': level('uncommitted', 'realtime'),
  'read-committed': level('committed', 'none'),
  'strong-session-read-committed': level('committed', 'process'),
  'strong-read-committed': level('committed', 'realtime'),
  'monotonic-atomic-view': level('monotonic', 'none'),
  'read-atomic': level('atomic', 'none'),
  'strong-session-read-atomic': level('atomic', 'process'),
  'update-atomic': level('atomic', 'none', 'noConflict'),
  'causal-cerone': level('atomic', 'none', 'transitive'),
  'strong-session-causal': level('atomic', 'process', 'transitive'),
  prefix: level('atomic', 'none', 'prefix'),
  'strong-session-prefix': level('atomic', 'process', 'prefix'),
  'consistent-view': level('atomic', 'none', 'transitive', 'noConflict'),
  'parallel-snapshot-isolation': level('atomic', 'none', 'transitive', 'noConflict'),
  'snapshot-isolation': level('atomic', 'none', 'prefix', 'noConflict'),
  'strong-session-snapshot-isolation': level('atomic', 'process', 'prefix', 'noConflict'),
  'strong-snapshot-isolation': level('atomic', 'realtime', 'prefix', 'noConflict'),
  'repeatable-read': level('atomic', 'none', 'total'),
  serializable: level('atomic', 'none', 'total'),
  'strong-session-serializable': level('atomic', 'process', 'total'),
  'strict-serializable': level('atomic', 'realtime', 'total'),
} satisfies { [Model in ConsistencyModel]?: Definition }

export type DefinedModel = keyof typeof definitions

export function precedes(a: SmallTransaction, b: SmallTransaction, order: Order): boolean {
  if (order === 'none' || a.outcome !== 'ok' || a.completed > b.invoked) return false
  if (a.process === b.process) return true
  return order === 'realtime' && (a.times ?? a).completed < (b.times ?? b).invoked
}

/** Tries every commit order, with and without each transaction whose outcome is unknown. */
export function hasExecution(history: SmallHistory, model: DefinedModel): boolean {
  const definition = definitions[model]
  const candidates = history.transactions.filter(({ outcome }) => outcome !== 'fail')
  const visibleTo = new Map<SmallTransaction, Transactions>()
  const extend = (done: Transactions): boolean => {
    const rest = candidates.filter((transaction) => !done.includes(transaction))
    const isOver = rest.every(({ outcome }) => outcome === 'info')
    if (isOver && listsFollowOrder(history, done, definition)) return true
    return rest.some((next) => {
      if (rest.some((other) => precedes(other, next, definition.order))) return false
      if (definition.reads === 'uncommitted')
        return seesOwnWrites(history, next) && extend([...done, next])
      if (definition.reads === 'committed' || definition.reads === 'monotonic') {
        return readsCommitted(history, done, next, definition) && extend([...done, next])
      }
      // Seeing more than necessary never helps a later transaction, so one smallest set is enough.
      const visible = subsetsOf(done).find(
        (subset) =>
          obeysAxioms(definition, done, subset, next, visibleTo) &&
          readsOf(next).every((read) => returns(history, read, subset)),
      )
      if (visible !== undefined) visibleTo.set(next, visible)
      return visible !== undefined && extend([...done, next])
    })
  }
  return extend([])
}

/** Each subset comes before its supersets. */
function subsetsOf(all: Transactions): Transactions[] {
  return Array.from({ length: 2 ** all.length }, (_, bits) => all.filter((_, i) => (bits >> i) & 1))
}

function writesTo(key: number, { operations }: Pick<SmallTransaction, 'operations'>): number[] {
  return operations.flatMap((one) => (one.key === key ? (one.written ?? []) : []))
}

function obeysAxioms(
  { order, axioms }: Definition,
  done: Transactions,
  visible: Transactions,
  reader: SmallTransaction,
  visibleTo: ReadonlyMap<SmallTransaction, Transactions>,
): boolean {
  const mustSee = (hidden: SmallTransaction, axiom: Axiom) => {
    switch (axiom) {
      case 'total':
        return true
      case 'prefix':
        return visible.some((one) => done.indexOf(one) > done.indexOf(hidden))
      case 'transitive':
        return visible.some((one) => visibleTo.get(one)?.includes(hidden))
      case 'noConflict':
        return reader.operations.some(
          ({ key, written }) => written !== undefined && writesTo(key, hidden).length > 0,
        )
    }
  }
  return done.every(
    (one) =>
      visible.includes(one) ||
      !(precedes(one, reader, order) || axioms.some((axiom) => mustSee(one, axiom))),
  )
}

function readsOf({ outcome, operations }: SmallTransaction) {
  return operations.flatMap(({ key, written, seen }, i) => {
    const own = writesTo(key, { operations: operations.slice(0, i) })
    return outcome === 'ok' && written === undefined ? [{ key, seen, own }] : []
  })
}

function seesOwnWrites({ model }: SmallHistory, reader: SmallTransaction): boolean {
  return readsOf(reader).every(({ seen, own }) =>
    model === 'list-append'
      ? own.every((value) => seen.includes(value))
      : own.length === 0 || own.at(-1) === seen.at(-1),
  )
}

/** Whether a read returns what some transactions wrote, and then its own writes. */
function returns(
  { model }: SmallHistory,
  { key, seen, own }: ReturnType<typeof readsOf>[number],
  writers: Transactions,
): boolean {
  const list = [...writers.flatMap((writer) => writesTo(key, writer)), ...own]
  return model === 'list-append' ? list.join() === seen.join() : list.at(-1) === seen.at(-1)
}

/** Each read sees some prefix of the commit order. A monotonic one includes the writers already read. */
function readsCommitted(
  history: SmallHistory,
  done: Transactions,
  reader: SmallTransaction,
  { reads }: Definition,
): boolean {
  const observed = new Set<SmallTransaction>()
  return readsOf(reader).every((read) => {
    const isExplained = [undefined, ...done].some((_, length) => {
      const isMissed = (one: SmallTransaction) =>
        observed.has(one) && writesTo(read.key, one).length > 0
      if (reads === 'monotonic' && done.slice(length).some(isMissed)) return false
      return returns(history, read, done.slice(0, length))
    })
    const values = history.model === 'list-append' ? read.seen : read.seen.slice(-1)
    for (const writer of done) {
      if (writesTo(read.key, writer).some((value) => values.includes(value))) observed.add(writer)
    }
    return isExplained
  })
}

/**
 * A list has one version order, so each read is a prefix of all committed appends. Read uncommitted ignores
 * aborted appends, and the order of the appends within a transaction.
 */
function listsFollowOrder(
  history: SmallHistory,
  done: Transactions,
  { reads }: Definition,
): boolean {
  if (history.model !== 'list-append') return true
  return done.flatMap(readsOf).every(({ key, seen }) => {
    const writerOf = (value: number) =>
      history.transactions.find((one) => writesTo(key, one).includes(value))
    const all = done.flatMap((writer) => writesTo(key, writer))
    if (reads !== 'uncommitted') return seen.every((value, i) => value === all[i])
    return seen
      .filter((value) => writerOf(value)?.outcome !== 'fail')
      .every((value, i) => writerOf(value) === writerOf(all[i] ?? -1))
  })
}
