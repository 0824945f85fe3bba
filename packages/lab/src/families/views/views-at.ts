import type { Recording } from '@quorate/lab-recorder'
import type { Micros, NodeId, PictureItems } from '@quorate/protocol-api'
import { indexAt } from '../../ui/recording-at.ts'
import { itemsAt } from '../picture-at.ts'

export type View = PictureItems['views']

/**
 * A node's recent views, in order. A node discards its tallies once a later block is final, so each tally
 * is the fullest that the node has had until this time.
 */
export function viewsAt(recording: Recording, node: NodeId, micros: Micros): View[] {
  const views = new Map(itemsAt(recording, 'views', node, micros).map((view) => [view.key, view]))
  const changes = recording.family.picture?.changes[node] ?? []
  for (const { key, item } of changes.slice(0, indexAt(changes, micros) + 1).reverse()) {
    const view = views.get(key)
    if (view === undefined || item === undefined) continue
    const tallies = view.tallies.map((tally, row) => {
      const earlier = (item as View).tallies[row]
      return earlier && earlier.from.length > tally.from.length ? earlier : tally
    })
    views.set(key, { ...view, tallies })
  }
  return [...views.values()].sort((left, right) => left.view - right.view)
}

/** The state of a view, in a few words. */
export function outcomeOf({ final, notarised, nullified, current, block }: View): string {
  if (final) return 'final'
  if (nullified) return notarised ? 'notarised, nullified' : 'nullified'
  if (notarised) return 'notarised'
  if (!current) return 'not known'
  return block ? 'proposed' : 'waiting'
}
