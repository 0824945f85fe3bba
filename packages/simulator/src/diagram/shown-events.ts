import { maxOf } from '@quorate/protocol-api'
import { causalOrderOf } from '../causality/index.ts'
import type { Simulator } from '../simulation/simulator.ts'
import type { TraceEvent } from '../simulation/trace.ts'
import type { RequestEvents } from './request-events.ts'

/** Selects the events of a run to draw. */
export type ShownEvents =
  | { readonly kind: 'range'; readonly from: number; readonly to: number }
  /** These events and their causal past. */
  | { readonly kind: 'past'; readonly of: readonly number[] }

/** The events that are drawn, in ascending order, and a sentence about those that are omitted. */
export interface Selection {
  readonly events: readonly number[]
  readonly omitted: string | undefined
}

/** By default, at most this many events are drawn, from the end. */
export const defaultMaxEvents = 160
/**
 * Faults and lost messages are not steps of any node. If there are more than this many of either, they are
 * omitted.
 */
const maxFaultsOrLosses = 24
/** How many events of a long run are candidates at each end, and on each side of a fault. */
const eventsAtEnds = 1_500
const eventsAround = 100

/**
 * Selects the events to draw.
 * @param simulator must have recorded its trace and causes
 * @param maxEvents draw at most this many events, from the end
 * @throws RangeError for events that do not exist
 */
export function selectEvents(
  simulator: Simulator,
  shown: ShownEvents,
  maxEvents: number,
): Selection {
  const { length } = simulator.trace
  if (shown.kind === 'range') return selectRange(shown, length, maxEvents)
  for (const event of shown.of) mustExist(event, length)
  const past = pastOf(simulator, shown.of)
  const before = (past.at(-1) ?? 0) + 1
  const notes =
    past.length < before
      ? [`${past.length} of ${before} events: those that may have caused the last.`]
      : []
  return lastOf(past, past.length, maxEvents, notes)
}

/**
 * The events that may explain a violation: all of a short run, and the violation's causal past in a longer
 * one. Of a very long past, it takes the beginning, the end, and what surrounds faults and conflicting events, and
 * the events of the requests that the violation is about.
 * @param conflicting the events that the violation names; none for a stall
 */
export function candidateEvents(
  simulator: Simulator,
  conflicting: readonly number[],
  { arrivals, steps }: RequestEvents,
): Selection {
  const { trace } = simulator
  const length = conflicting.length === 0 ? trace.length : maxOf(conflicting) + 1
  const { events, omitted } =
    length <= defaultMaxEvents || conflicting.length === 0
      ? selectRange({ kind: 'range', from: 0, to: length - 1 }, trace.length, length)
      : selectEvents(simulator, { kind: 'past', of: conflicting }, length)
  const faults = events.filter((event) => trace.at(event).kind === 'fault')
  const centres = new Set([
    ...faults.slice(-maxFaultsOrLosses),
    ...conflicting.slice(-maxFaultsOrLosses),
  ])
  const kept = new Set([...events.slice(0, eventsAtEnds), ...events.slice(-eventsAtEnds)])
  for (const [i, event] of events.entries()) {
    if (!centres.has(event)) continue
    for (const near of events.slice(Math.max(0, i - eventsAround), i + eventsAround)) kept.add(near)
  }
  const isKept = (event: number) =>
    kept.has(event) || arrivals.has(event) || steps.has(event) || startsOrStops(trace.at(event))
  return { events: events.filter(isKept), omitted }
}

/** Whether an event changes which nodes are up. */
export function startsOrStops({ kind }: TraceEvent): boolean {
  return kind === 'start' || kind === 'crash' || kind === 'restart'
}

/**
 * The events of a range, which the run need not have reached yet.
 * @param length of the run
 * @throws RangeError for events that do not exist
 */
export function selectRange(
  { from, to }: Extract<ShownEvents, { kind: 'range' }>,
  length: number,
  maxEvents = defaultMaxEvents,
): Selection {
  mustExist(from, length)
  mustExist(to, length)
  if (from > to) throw new RangeError(`no events from ${from} to ${to}`)
  const first = Math.max(from, to - maxEvents + 1)
  const events = Array.from({ length: to - first + 1 }, (_, i) => first + i)
  return lastOf(events, to - from + 1, maxEvents, [])
}

function mustExist(event: number, length: number): void {
  if (!(Number.isInteger(event) && event >= 0 && event < length))
    throw new RangeError(`no event ${event}: the run has ${length}`)
}

/** @param chosen how many events were chosen; `events` are all of them, or the last ones */
function lastOf(
  events: readonly number[],
  chosen: number,
  maxEvents: number,
  notes: readonly string[],
): Selection {
  const drawn = events.slice(-maxEvents)
  const left =
    drawn.length < chosen ? [`Of ${chosen} events the last ${drawn.length} are shown.`] : []
  const omitted = [...notes, ...left].join(' ')
  return { events: drawn, omitted: omitted === '' ? undefined : omitted }
}

function pastOf(simulator: Simulator, ends: readonly number[]): number[] {
  const order = causalOrderOf(simulator)
  const past = new Set(ends)
  for (const end of ends) {
    for (const event of order.past(end).events) past.add(event)
  }
  for (const event of faultsAndLossesOf(simulator, past, maxOf(ends))) past.add(event)
  return [...past].sort((left, right) => left - right)
}

/**
 * The faults before the last event, and the lost messages that were sent in its causal past. They explain
 * why something did not happen.
 */
function faultsAndLossesOf(
  { trace, causes }: Simulator,
  past: ReadonlySet<number>,
  last: number,
): number[] {
  const faults: number[] = []
  const losses: number[] = []
  for (let event = 0; event < last; event += 1) {
    const { kind } = trace.at(event)
    if (kind === 'fault') faults.push(event)
    if (kind === 'lost' && past.has(causes?.of(event) ?? -1)) losses.push(event)
  }
  const few = (events: number[]) => (events.length <= maxFaultsOrLosses ? events : [])
  return [...few(faults), ...few(losses)]
}
