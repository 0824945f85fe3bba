import type { ReadonlySignal } from '@preact/signals'
import type { Micros } from '@quorate/core/model'
import type { Recording } from '@quorate/core/recording'
import { placeAt } from '../page/film-at.ts'

/** A film, and the moment of it that is looked at. */
export interface Reel {
  readonly film: ReadonlySignal<Recording>
  readonly cursorMicros: ReadonlySignal<Micros>
}

/** Every view of a family takes this. */
export interface FamilyProps {
  readonly reel: Reel
}

/** The latest item at or before a time. The list is in the order of time. */
export function latestAt<Item extends { readonly atMicros: Micros }>(
  list: readonly Item[],
  micros: Micros,
): Item | undefined {
  return list[placeAt(list, micros)]
}
