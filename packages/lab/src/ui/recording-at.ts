import type { FaultInterval, RecordedLog, RecordedVerdict, Recording } from '@quorate/lab-recorder'
import type { LogCell, Micros } from '@quorate/protocol-api'

/** Queries on a recording at one point in time. Its lists are chronological, so they use binary search. */

/** In a counterexample or a history, one second stands for one step. */
export function hasTime({ scenario, isOfProgram }: Recording): boolean {
  return scenario !== undefined || isOfProgram === true
}

/** The index of the last item at or before this time, or -1. */
export function indexAt(list: readonly { readonly atMicros: Micros }[], micros: Micros): number {
  return lastIndexWhere(list.length, (index) => (list[index]?.atMicros ?? 0) <= micros)
}

/** Binary search for the last index that satisfies `holds`, which must be true for a prefix only. */
export function lastIndexWhere(length: number, holds: (index: number) => boolean): number {
  let low = 0
  let high = length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (holds(middle)) low = middle + 1
    else high = middle
  }
  return low - 1
}

/** The indexes of the messages in flight. */
export function inFlightAt({ messages }: Recording, micros: Micros): number[] {
  const indexes: number[] = []
  messages.forEach(({ sentMicros, arrivesMicros }, index) => {
    if (sentMicros <= micros && micros < arrivesMicros) indexes.push(index)
  })
  return indexes
}

/** Whether a window contains a time. The last window extends for ever. */
export function hasMoment(
  { fromMicros, toMicros, isOver }: Pick<Recording, 'fromMicros' | 'toMicros' | 'isOver'>,
  micros: Micros,
): boolean {
  return fromMicros <= micros && (micros < toMicros || isOver)
}

/** Whether nothing can happen in a run after this time. */
export function endsBy({ isOver, isResumable, toMicros }: Recording, micros: Micros): boolean {
  return isOver && !isResumable && micros >= toMicros
}

/** A log as it was after one of its changes. */
export interface LogAt {
  readonly firstIndex: number
  readonly lastIndex: number
  readonly committedIndex: number
  cell(index: number): LogCell | undefined
}

/** The log after the change with this index. */
export function logAt(changes: readonly RecordedLog[], position: number): LogAt | undefined {
  const latest = changes[position]
  if (!latest) return undefined
  return {
    firstIndex: latest.firstIndex,
    lastIndex: latest.keep + latest.added.length,
    committedIndex: latest.committedIndex,
    cell(index) {
      for (let at = position; at >= 0; at -= 1) {
        const { keep, added } = changes[at] as RecordedLog
        if (index > keep) return added[index - keep - 1]
      }
      return undefined
    },
  }
}

/** The latest partition that is in effect. */
export function cutAt({ faults }: Recording, micros: Micros): FaultInterval | undefined {
  return faults.findLast(
    ({ sides, atMicros, endMicros = Number.POSITIVE_INFINITY }) =>
      sides.length > 1 && atMicros <= micros && micros < endMicros,
  )
}

/** The starts and ends of faults up to a given time, in chronological order. */
export function faultEdges(
  faults: readonly FaultInterval[],
  toMicros: Micros,
): { readonly atMicros: Micros; readonly text: string }[] {
  return faults
    .flatMap(({ text, atMicros, endMicros = atMicros, sides }) => [
      { atMicros, text },
      ...(endMicros > atMicros
        ? [{ atMicros: endMicros, text: sides.length > 1 ? 'healed' : `end of: ${text}` }]
        : []),
    ])
    .filter(({ atMicros }) => atMicros <= toMicros)
    .sort((one, other) => one.atMicros - other.atMicros)
}

/** The violations of a run, earliest first. */
export function violationsOf(verdicts: readonly RecordedVerdict[]): RecordedVerdict[] {
  return verdicts
    .filter(({ status }) => status === 'violated')
    .sort((one, other) => one.atMicros - other.atMicros)
}
