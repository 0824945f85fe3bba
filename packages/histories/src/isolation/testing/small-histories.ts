import type { Random } from '@quorate/primitives/random'
import type { TransactionEvent } from '../event-recorder.ts'
import type { TransactionModel } from '../report.ts'

interface SmallOperation {
  readonly key: number
  /** The value of a write; undefined for a read. */
  readonly written?: number
  /** For a read, all the writes that it saw. A register returns only the last. */
  seen: number[]
}

export interface SmallTransaction {
  readonly process: number
  readonly outcome: 'ok' | 'fail' | 'info'
  /** The indexes of its two events. */
  invoked: number
  completed: number
  /** What a coarse clock showed at its two events. Without a clock, the indexes give the order in real time. */
  readonly times?: { readonly invoked: number; readonly completed: number }
  readonly operations: readonly SmallOperation[]
}

export interface SmallHistory {
  readonly model: TransactionModel
  /** In the order of invocation. */
  readonly transactions: readonly SmallTransaction[]
}

const keys = [0, 1, 2]

/**
 * Up to five transactions that ran nearly correctly: in a slightly wrong order, on old snapshots, or with
 * a result that was tampered with. Many of these histories lie close to the border of a level.
 * @param hasFinalRead whether one more transaction reads every key at the end
 */
export function smallHistory(
  random: Random,
  model: TransactionModel,
  hasFinalRead: boolean,
): SmallHistory {
  const transactions = randomTransactions(random, 2 + random.below(4), keys)
  const state = execute(
    random,
    random.bernoulli(0.5) ? random.shuffle([...transactions]) : transactions,
  )
  if (hasFinalRead) {
    const operations = keys.map((key) => ({ key, seen: state[key] as number[] }))
    transactions.push({ process: 4, outcome: 'ok', invoked: -1, completed: -1, operations })
  }
  const reads = transactions.flatMap(({ operations }) =>
    operations.filter(({ written }) => written === undefined),
  )
  if (reads.length > 0 && random.bernoulli(0.25)) {
    const read = random.pick(
      hasFinalRead ? reads.slice(0, -keys.length).concat({ key: 0, seen: [] }) : reads,
    )
    const all = transactions.flatMap(({ operations }) =>
      operations.flatMap(({ key, written }) => (key === read.key ? (written ?? []) : [])),
    )
    const source = random.bernoulli(0.5) ? random.shuffle(all) : (state[read.key] as number[])
    read.seen = source.slice(0, random.below(source.length + 1))
  }
  schedule(random, transactions)
  return { model, transactions }
}

/**
 * Four to six transactions, each of which saw some of the earlier ones. Such histories lie between read
 * atomic and snapshot isolation.
 */
export function replicatedHistory(random: Random, model: TransactionModel): SmallHistory {
  const transactions = randomTransactions(random, 4 + random.below(3), keys.slice(random.below(2)))
  const committed: SmallTransaction[] = []
  for (const transaction of transactions) {
    const visible = committed.filter(() => random.bernoulli(0.6))
    for (const [i, read] of transaction.operations.entries()) {
      if (read.written !== undefined) continue
      const valuesOf = (operations: readonly SmallOperation[]) =>
        operations.flatMap(({ key, written }) => (key === read.key ? (written ?? []) : []))
      const own = valuesOf(transaction.operations.slice(0, i))
      // A list has every append before the last one that is visible.
      const last = committed.findLastIndex(
        (one) => own.length > 0 || (visible.includes(one) && valuesOf(one.operations).length > 0),
      )
      const before = committed.slice(0, last + 1).flatMap(({ operations }) => valuesOf(operations))
      read.seen = [...before, ...own]
    }
    const { outcome } = transaction
    if (outcome === 'ok' || (outcome === 'info' && random.bernoulli(0.7)))
      committed.push(transaction)
  }
  schedule(random, transactions)
  return { model, transactions }
}

function randomTransactions(
  random: Random,
  length: number,
  usedKeys: readonly number[],
): SmallTransaction[] {
  let value = 0
  const operation = (): SmallOperation => {
    const key = random.pick(usedKeys)
    return random.bernoulli(0.5) ? { key, seen: [] } : { key, written: ++value, seen: [] }
  }
  return Array.from(
    { length },
    (): SmallTransaction => ({
      process: random.below(4),
      outcome: random.bernoulli(0.8) ? 'ok' : random.pick(['fail', 'info'] as const),
      invoked: -1,
      completed: -1,
      operations: Array.from({ length: 1 + random.below(3) }, operation),
    }),
  )
}

/** Fills in the reads, and returns the final lists. */
function execute(random: Random, order: readonly SmallTransaction[]): number[][] {
  const states = [keys.map((): number[] => [])]
  for (const { operations, outcome } of order) {
    const latest = states.at(-1) as number[][]
    const view = (random.bernoulli(0.5) ? latest : random.pick(states)).map((list) => [...list])
    const next = latest.map((list) => [...list])
    for (const operation of operations) {
      const { key, written } = operation
      if (written === undefined) operation.seen = [...(view[key] as number[])]
      else {
        const list = next[key] as number[]
        view[key]?.push(written)
        list.splice(random.bernoulli(0.05) ? 0 : list.length, 0, written)
      }
    }
    if (outcome === 'ok' || (outcome === 'info' && random.bernoulli(0.5))) states.push(next)
  }
  return states.at(-1) as number[][]
}

/** Gives each transaction an interval, so that those of one process do not overlap. */
function schedule(random: Random, transactions: readonly SmallTransaction[]): void {
  let index = 0
  let open: SmallTransaction[] = []
  for (const transaction of transactions) {
    for (const other of random.shuffle(open)) {
      if (other.process === transaction.process || random.bernoulli(0.3)) other.completed = index++
    }
    transaction.invoked = index++
    open = [...open.filter(({ completed }) => completed < 0), transaction]
  }
  for (const other of open) other.completed = index++
}

export function eventsOf({ model, transactions }: SmallHistory): TransactionEvent[] {
  const events: TransactionEvent[] = []
  const isList = model === 'list-append'
  for (const { process, outcome, invoked, completed, operations } of transactions) {
    const value = (hasResults: boolean) =>
      operations.map(({ key, written, seen }) => {
        if (written !== undefined) return [isList ? 'append' : 'w', key, written]
        const result = isList ? seen : (seen.at(-1) ?? null)
        return ['r', key, hasResults ? result : null]
      })
    events[invoked] = { type: 'invoke', process, value: value(false) }
    events[completed] = { type: outcome, process, value: value(outcome === 'ok') }
  }
  return events
}
