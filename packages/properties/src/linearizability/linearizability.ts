import { checkHistory, type History, type Operation } from '../history.ts'
import type { SearchLimits, SearchOutcome } from './backtracking.ts'
import { type SequentialClients, sequentialClients } from './client-order.ts'
import { conflictingOrders } from './conflicting-orders.ts'
import { withoutPartitioning } from './joint-states.ts'
import type { HistoryPart, SequentialModel } from './model.ts'
import { searchOrder } from './search.ts'
import { type ShortestViolation, shortestViolation } from './shortest-violation.ts'

/** The verdict on a history. `states` is the number of states that the search visited. */
export type LinearizabilityVerdict<Command, Result> = VerdictWith<
  Command,
  Result,
  ShortestViolation<Command, Result>
>

/** A verdict that names the violated partition, but not the operation at which it fails. */
export type LinearizabilityDecision<Command, Result> = VerdictWith<Command, Result, object>

type VerdictWith<Command, Result, Evidence> =
  | {
      readonly verdict: 'linearizable'
      readonly states: number
      /** The witness: a linearization of each partition, which has been verified. */
      readonly orders: readonly PartOrder<Command, Result>[]
    }
  | ({
      readonly verdict: 'violated'
      readonly states: number
      /** The partition that is not linearizable, for display: `key "a"`. */
      readonly part: string
    } & Evidence)
  | { readonly verdict: 'inconclusive'; readonly states: number; readonly reason: string }

/** A linearization of a partition: all completed operations and some pending ones. */
interface PartOrder<Command, Result> {
  readonly name: string
  readonly order: readonly Operation<Command, Result>[]
}

/** The resource limits of a check. If the check exceeds a limit, its verdict is `inconclusive`. */
export interface LinearizabilityLimits {
  /** The maximum number of states that the search visits in each partition. */
  readonly maxStates: number
  /** The memory limit of a search in bytes, excluding the history itself. */
  readonly maxBytes?: number
  /**
   * The number of hash bits that the search keeps for each search state (default: 64). Tests use fewer bits to force
   * collisions.
   */
  readonly hashBits?: number
}

/** The progress of a check. */
export interface LinearizabilityProgress {
  readonly states: number
  /** The partition being searched. */
  readonly part: string
  readonly partsDone: number
  readonly parts: number
  /** True once the partition is known not to be linearizable, while the check looks for the first violation. */
  readonly isViolated: boolean
}

const defaultLimits: LinearizabilityLimits = { maxStates: 5_000_000 }
const defaultMaxBytes = 1 << 30

/**
 * Every partition is searched up to this many states before any is searched further, so that an easy
 * violation is found early.
 */
const firstStates = 100_000

/**
 * Checks whether a history is linearizable: whether every operation appears to take effect atomically at some
 * linearization point between its invocation and its response (Herlihy and Wing, Linearizability: A Correctness
 * Condition for Concurrent Objects, 1990). A pending operation may take effect at any time after its invocation, or
 * never.
 *
 * The problem is NP-complete. The history is split into independent partitions (P-compositionality, see
 * `SequentialModel.partition`), and each partition is searched within the limits. If a partition exceeds the limits,
 * the verdict is inconclusive, unless another partition is not linearizable.
 *
 * The search remembers only the hashes of the states that it has visited. If it finds a linearization, that
 * linearization is verified. If it finds no linearization, an exact search confirms the result, as far as the limits
 * allow.
 * @throws HistoryError if the history is malformed or does not fit the model
 */
export function checkLinearizability<Command, Result>(
  history: History<NoInfer<Command>, NoInfer<Result>>,
  model: SequentialModel<Command, Result>,
  limits: LinearizabilityLimits = defaultLimits,
): LinearizabilityVerdict<Command, Result> {
  return finished(linearizabilityCheck(history, model, limits))
}

/**
 * An incremental `checkLinearizability`. It yields its progress every few milliseconds, so that the caller
 * can enforce a time limit or be interrupted.
 */
export function linearizabilityCheck<Command, Result>(
  history: History<Command, Result>,
  model: SequentialModel<Command, Result>,
  limits: LinearizabilityLimits = defaultLimits,
): Generator<LinearizabilityProgress, LinearizabilityVerdict<Command, Result>, void> {
  return checkParts(history, model, limits, explainPart<Command, Result>)
}

/**
 * Like `checkLinearizability`, but does not look for the first violating operation, which is most of the work
 * on a bad history. It stores whole configurations, so `violated` is always certain.
 * @throws HistoryError if the history is malformed or does not fit the model
 */
export function decideLinearizability<Command, Result>(
  history: History<NoInfer<Command>, NoInfer<Result>>,
  model: SequentialModel<Command, Result>,
  limits: LinearizabilityLimits = defaultLimits,
): LinearizabilityDecision<Command, Result> {
  return finished(checkParts(history, model, limits, decidePart<Command, Result>))
}

function* checkParts<Command, Result, Evidence>(
  history: History<Command, Result>,
  model: SequentialModel<Command, Result>,
  { maxStates, maxBytes = defaultMaxBytes, hashBits }: LinearizabilityLimits,
  checkPart: PartCheck<Command, Result, Evidence>,
): Generator<LinearizabilityProgress, VerdictWith<Command, Result, Evidence>, void> {
  checkHistory(history)
  const limits = { maxStates, maxBytes, hashBits }
  const first = { ...limits, maxStates: Math.min(firstStates, maxStates) }
  const sorted = sortedByCall(history)
  const sequential = sequentialClients(sorted)
  const parts = model.partition(sorted)
  const orders: PartOrder<Command, Result>[] = []
  let states = 0
  let open = parts
  let reason: string | undefined
  for (const round of maxStates > firstStates ? [first, limits] : [limits]) {
    const hard: HistoryPart<Command, Result>[] = []
    for (const part of open) {
      const progress = (now: Searched) => ({
        states: states + now.states,
        isViolated: now.isViolated,
        part: part.name,
        partsDone: orders.length,
        parts: parts.length,
      })
      const outcome = yield* mapped(checkPart(part, model, round, sequential, limits), progress)
      states += outcome.states
      switch (outcome.kind) {
        case 'violated':
          return { verdict: 'violated', states, part: part.name, ...outcome.violation }
        case 'linearizable':
          orders.push({ name: part.name, order: outcome.order })
          break
        case 'limit':
          hard.push(part)
          if (round === limits) reason ??= whyUndecided(part, outcome.limit, limits)
      }
      yield progress({ states: 0, isViolated: false })
    }
    open = hard
  }
  if (reason !== undefined) return { verdict: 'inconclusive', states, reason }
  const together = yield* mapped(
    decideTogether({ history: sorted, parts, orders, sequential }, model, limits, checkPart),
    (now) => ({
      states: states + now.states,
      isViolated: now.isViolated,
      part: 'all parts together',
      partsDone: parts.length,
      parts: parts.length,
    }),
  )
  return { ...together, states: states + together.states }
}

/** A history whose partitions are each linearizable. */
interface Ordered<Command, Result> {
  readonly history: History<Command, Result>
  readonly parts: readonly HistoryPart<Command, Result>[]
  readonly orders: readonly PartOrder<Command, Result>[]
  readonly sequential: SequentialClients
}

/** The state limit for a joint search of several partitions. */
const statesTogether = 50_000

/**
 * Partitions whose linearizations conflict are searched jointly. If that takes too long, the history counts
 * as linearizable, with the separate linearizations as its witness: each is valid by real time alone.
 */
function* decideTogether<Command, Result, Evidence>(
  { history, parts, orders, sequential }: Ordered<Command, Result>,
  model: SequentialModel<Command, Result>,
  allLimits: SearchLimits,
  checkPart: PartCheck<Command, Result, Evidence>,
): Generator<Searched, VerdictWith<Command, Result, Evidence>, void> {
  const limits = { ...allLimits, maxStates: Math.min(statesTogether, allLimits.maxStates) }
  let states = 0
  let joined = orders.map(({ name, order }) => ({ names: [name], order }))
  for (;;) {
    const inOrder = joined.map(({ order }) => order)
    const conflicting = conflictingOrders(history, inOrder, sequential)
    if (conflicting.length === 0) break
    const names = conflicting.flatMap((index) => joined[index]?.names ?? [])
    const own = new Set(
      parts.flatMap(({ name, operations }) => (names.includes(name) ? operations : [])),
    )
    const part = { name: names.join(' and '), operations: history.filter((one) => own.has(one)) }
    const outcome = yield* checkPart(part, withoutPartitioning(model), limits, sequential, limits)
    states += outcome.states
    if (outcome.kind === 'violated') {
      return { verdict: 'violated', states, part: part.name, ...outcome.violation }
    }
    if (outcome.kind === 'limit') return { verdict: 'linearizable', states, orders }
    const others = joined.filter((_, index) => !conflicting.includes(index))
    joined = [...others, { names, order: outcome.order }]
  }
  if (joined.length === orders.length) return { verdict: 'linearizable', states, orders }
  const partOf = new Map(
    parts.flatMap(({ name, operations }) => operations.map((operation) => [operation, name])),
  )
  const divided = joined.flatMap(({ names, order }) =>
    names.map((name) => ({ name, order: order.filter((one) => partOf.get(one) === name) })),
  )
  return { verdict: 'linearizable', states, orders: divided }
}

type PartOutcome<Command, Result, Evidence> = { readonly states: number } & (
  | { readonly kind: 'linearizable'; readonly order: readonly Operation<Command, Result>[] }
  | { readonly kind: 'violated'; readonly violation: Evidence }
  | { readonly kind: 'limit'; readonly limit: 'states' | 'bytes' }
)

/** The progress on one partition. */
interface Searched {
  readonly states: number
  readonly isViolated: boolean
}

/** Decides one partition within the limits of this round. It may use all of `limits` to explain a violation. */
type PartCheck<Command, Result, Evidence> = (
  part: HistoryPart<Command, Result>,
  model: SequentialModel<Command, Result>,
  round: SearchLimits,
  sequential: SequentialClients,
  limits: SearchLimits,
) => Generator<Searched, PartOutcome<Command, Result, Evidence>, void>

function* decidePart<Command, Result>(
  { operations }: HistoryPart<Command, Result>,
  model: SequentialModel<Command, Result>,
  round: SearchLimits,
  sequential: SequentialClients,
): Generator<Searched, PartOutcome<Command, Result, object>, void> {
  const search = searchOrder(
    operations,
    model.specify(operations),
    round,
    'exact',
    'linearization',
    sequential,
  )
  const outcome = yield* mapped(search, (states) => ({ states, isViolated: false }))
  const states = outcome.configurations
  if (outcome.kind === 'none') return { kind: 'violated', violation: {}, states }
  return unviolated(outcome, operations, states)
}

function* explainPart<Command, Result>(
  { operations }: HistoryPart<Command, Result>,
  model: SequentialModel<Command, Result>,
  round: SearchLimits,
  sequential: SequentialClients,
  limits: SearchLimits,
): Generator<Searched, PartOutcome<Command, Result, ShortestViolation<Command, Result>>, void> {
  let states = 0
  for (const memory of ['hashed', 'exact'] as const) {
    const expected = memory === 'hashed' ? 'linearization' : 'none'
    const search = searchOrder(
      operations,
      model.specify(operations),
      round,
      memory,
      expected,
      sequential,
    )
    const outcome = yield* mapped(search, (now) => ({ states: now, isViolated: false }))
    states += outcome.configurations
    if (outcome.kind !== 'none') return unviolated(outcome, operations, states)
    const evidence = shortestViolation(operations, model, limits, memory, states, {
      contradictedBy: outcome.contradictedBy,
      sequential,
    })
    const violation = yield* mapped(evidence, () => ({ states, isViolated: true }))
    if (violation !== undefined) return { kind: 'violated', violation, states }
    // Two configurations had the same hash: search again, without hashes.
  }
  throw new Error('two exact searches of the same history contradict each other')
}

function unviolated<Command, Result>(
  outcome: Exclude<SearchOutcome, { kind: 'none' }>,
  operations: History<Command, Result>,
  states: number,
): PartOutcome<Command, Result, never> {
  if (outcome.kind === 'limit') return { kind: 'limit', limit: outcome.limit, states }
  const order = outcome.order.map((number) => operations[number] as Operation<Command, Result>)
  return { kind: 'linearizable', order, states }
}

function finished<T>(work: Generator<unknown, T, void>): T {
  for (;;) {
    const { done, value } = work.next()
    if (done) return value
  }
}

/** Runs a generator to completion, applying `map` to what it yields. */
function* mapped<From, To, T>(
  work: Generator<From, T, void>,
  map: (from: From) => To,
): Generator<To, T, void> {
  for (;;) {
    const { done, value } = work.next()
    if (done) return value
    yield map(value)
  }
}

function whyUndecided(
  { name, operations }: HistoryPart<unknown, unknown>,
  limit: 'states' | 'bytes',
  { maxStates, maxBytes }: SearchLimits,
): string {
  const allowed = limit === 'states' ? `${maxStates} states` : `${maxBytes} bytes`
  return `${name}, with ${operations.length} operations, takes more than the ${allowed} allowed`
}

function sortedByCall<Command, Result>(
  history: History<Command, Result>,
): History<Command, Result> {
  const isSorted = history.every(
    ({ call }, index) => index === 0 || (history[index - 1]?.call as number) <= call,
  )
  return isSorted ? history : [...history].sort((a, b) => a.call - b.call)
}
