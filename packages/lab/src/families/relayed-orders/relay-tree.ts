import type { RecordedOrder } from '@quorate/lab-recorder'
import type { Micros, NodeId } from '@quorate/protocol-api'

/** The order received along one path, and the other generals' reports of it. */
export interface RelayNode extends Omit<RecordedOrder, 'atMicros'> {
  readonly children: readonly RelayNode[]
}

/** The orders received by this time, as a tree in which each path is a child of its prefix. */
export function relayTreeAt(relayedOrders: readonly RecordedOrder[], micros: Micros): RelayNode[] {
  const latest = new Map<string, RecordedOrder>()
  for (const item of relayedOrders) {
    if (item.atMicros > micros) break
    // With signed messages, different orders can arrive along the same path.
    latest.set(`${item.path.join()} ${item.path.length === 1 ? item.said : ''}`, item)
  }
  const items = [...latest.values()].sort(
    (left, right) => (left.path.at(-1) ?? 0) - (right.path.at(-1) ?? 0),
  )
  const hasFirst = items.some(({ path, said }) => path.length === 1 && said !== undefined)
  const under = (parent: readonly NodeId[]): RelayNode[] =>
    items
      .filter(
        ({ path, said }) =>
          path.length === parent.length + 1 &&
          parent.every((node, index) => path[index] === node) &&
          (path.length > 1 || said !== undefined || !hasFirst),
      )
      .map(({ path, said, taken }) => ({ path, said, taken, children: under(path) }))
  return under([])
}
