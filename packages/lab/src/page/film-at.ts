import type { LogCell, Micros } from '@quorate/core/model'
import type { FaultInterval, RecordedLog, Recording } from '@quorate/core/recording'

/** What a film says of one moment. Its lists are in the order of time, so each is searched by halving. */

/** The place of the last item at or before this time; -1 if there is none. */
export function placeAt(list: readonly { readonly atMicros: Micros }[], micros: Micros): number {
  return lastPlace(list.length, (place) => (list[place]?.atMicros ?? 0) <= micros)
}

/** The last place of those for which this holds: it must hold for a first part of them only. */
export function lastPlace(length: number, holds: (place: number) => boolean): number {
  let low = 0
  let high = length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (holds(middle)) low = middle + 1
    else high = middle
  }
  return low - 1
}

/** The messages that are on their way: sent, and neither arrived nor quite gone. */
export function inFlightAt({ messages }: Recording, micros: Micros): number[] {
  const places: number[] = []
  messages.forEach(({ sentMicros, arrivesMicros }, place) => {
    if (sentMicros <= micros && micros < arrivesMicros) places.push(place)
  })
  return places
}

/** Whether a window has a moment. The last window has all that come after its start. */
export function hasMoment(
  { fromMicros, toMicros, isOver }: Pick<Recording, 'fromMicros' | 'toMicros' | 'isOver'>,
  micros: Micros,
): boolean {
  return fromMicros <= micros && (micros < toMicros || isOver)
}

/** A log as it was after one of its changes. */
export interface LogAt {
  readonly firstIndex: number
  readonly lastIndex: number
  readonly committedIndex: number
  cell(index: number): LogCell | undefined
}

/** The log after the change at this place. */
export function logAt(changes: readonly RecordedLog[], place: number): LogAt | undefined {
  const latest = changes[place]
  if (!latest) return undefined
  return {
    firstIndex: latest.firstIndex,
    lastIndex: latest.keep + latest.added.length,
    committedIndex: latest.committedIndex,
    cell(index) {
      for (let at = place; at >= 0; at -= 1) {
        const { keep, added } = changes[at] as RecordedLog
        if (index > keep) return added[index - keep - 1]
      }
      return undefined
    },
  }
}

/** The latest cut of the network that is in force. */
export function cutAt({ faults }: Recording, micros: Micros): FaultInterval | undefined {
  return faults.findLast(
    ({ sides, atMicros, endMicros = Number.POSITIVE_INFINITY }) =>
      sides.length > 1 && atMicros <= micros && micros < endMicros,
  )
}

/** Where faults begin and end, up to a moment, in the order of time. */
export function faultEdges(
  faults: readonly FaultInterval[],
  toMicros: Micros,
): { readonly atMicros: Micros; readonly text: string }[] {
  return faults
    .flatMap(({ text, atMicros, endMicros = atMicros, sides }) => [
      { atMicros, text },
      ...(endMicros > atMicros
        ? [{ atMicros: endMicros, text: sides.length > 1 ? 'healed' : `over: ${text}` }]
        : []),
    ])
    .filter(({ atMicros }) => atMicros <= toMicros)
    .sort((one, other) => one.atMicros - other.atMicros)
}
