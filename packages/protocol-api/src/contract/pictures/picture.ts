import type { DagItem } from './dag.ts'
import type { PopulationItem } from './population.ts'
import type { SlotsItem } from './slots.ts'
import type { ViewsItem } from './views.ts'

/** The items of each kind of picture that the lab can draw. */
export interface PictureItems {
  readonly views: ViewsItem
  readonly dag: DagItem
  readonly population: PopulationItem
  readonly slots: SlotsItem
}

export type PictureKind = keyof PictureItems

/**
 * Describes a picture of a protocol's main idea, as each node sees it. `items` returns the parts of the picture, as
 * plain data. To record a run for the lab, Quorate compares every item with the previous item that had the same `key`,
 * and stores the items that have changed. That takes time for each item, so `items` should list only recent items.
 */
export type Picture<N> = {
  readonly [Kind in PictureKind]: {
    readonly kind: Kind
    items(node: N): readonly PictureItems[Kind][]
  }
}[PictureKind]
