import type { ReadonlySignal } from '@preact/signals'
import type { Micros } from '@quorate/core/model'
import type { Recording } from '@quorate/core/recording'
import { placeAt } from '../page/film-at.ts'

/** A read-only view of a recording and its cursor. */
export interface Reel {
  readonly film: ReadonlySignal<Recording>
  readonly cursorMicros: ReadonlySignal<Micros>
}

/** The props of every family view. */
export interface FamilyProps {
  readonly reel: Reel
}

/** The latest item at or before a time. The list must be chronological. */
export function latestAt<Item extends { readonly atMicros: Micros }>(
  list: readonly Item[],
  micros: Micros,
): Item | undefined {
  return list[placeAt(list, micros)]
}
