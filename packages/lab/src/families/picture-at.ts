import type { Recording } from '@quorate/lab-recorder'
import type { Micros, NodeId, PictureItems, PictureKind } from '@quorate/protocol-api'
import { indexAt } from '../ui/recording-at.ts'

/** The items of a node's picture at a time, oldest first. Empty if the recording has another kind. */
export function itemsAt<Kind extends PictureKind>(
  { family: { picture } }: Recording,
  kind: Kind,
  node: NodeId,
  micros: Micros,
): PictureItems[Kind][] {
  const changes = (picture?.kind === kind && picture.changes[node]) || []
  const items = new Map<string, PictureItems[Kind]>()
  for (const { key, item } of changes.slice(0, indexAt(changes, micros) + 1)) {
    if (item) items.set(key, item as PictureItems[Kind])
    else items.delete(key)
  }
  return [...items.values()]
}
