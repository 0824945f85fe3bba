import type { FaultInterval, Recording } from '@quorate/lab-recorder'
import type { NodeId } from '@quorate/protocol-api'

/** The positions of the diagram's lanes, in pixels from its left edge. */
export interface Lanes {
  readonly left: number
  readonly right: number
  xOf(node: NodeId): number
  /** The clients' lanes, to the right of the nodes' lanes. There are none if the recording has no clients. */
  readonly clients: readonly { readonly x: number; readonly label: string }[]
  xOfClient(client: number): number
  /** The x of the partition line between two nodes; undefined if they are on the same side. */
  cutBetween(fault: FaultInterval, from: NodeId, to: NodeId): number | undefined
  /** The x of every line of a partition. */
  cutsOf(fault: FaultInterval): readonly number[]
}

/** With more clients than this, they share one lane. */
const maxClientLanes = 4

/** The labels of the clients' lanes. */
export function clientLabelsOf({ fields }: Recording): string[] {
  const clients = fields?.clients ?? 0
  return clients > maxClientLanes ? ['c'] : Array.from({ length: clients }, (_, one) => `c${one}`)
}

export function lanesOf(
  recording: Recording,
  order: readonly NodeId[],
  left: number,
  right: number,
): Lanes {
  const labels = clientLabelsOf(recording)
  const gap = (right - left) / Math.max(1, order.length + labels.length - 1)
  const xOfClient = (client: number) =>
    left + (order.length + Math.min(client, labels.length - 1)) * gap
  const indexes = new Map(order.map((node, index) => [node, index]))
  const xOf = (node: NodeId) => left + (indexes.get(node) ?? 0) * gap
  const sideOf = ({ sides }: FaultInterval, node: NodeId) =>
    sides.findIndex((side) => side.includes(node))
  /** The indexes of the lanes after which another side starts. */
  const borders = (fault: FaultInterval) =>
    order
      .slice(1)
      .flatMap((node, index) =>
        sideOf(fault, node) === sideOf(fault, order[index] as NodeId) ? [] : [index],
      )
  const middle = (index: number) => left + (index + 0.5) * gap
  return {
    left,
    right,
    xOf,
    clients: labels.map((label, client) => ({ x: xOfClient(client), label })),
    xOfClient,
    cutsOf: (fault) => (recording.nodes > 1 ? borders(fault).map(middle) : []),
    cutBetween(fault, from, to) {
      if (sideOf(fault, from) === sideOf(fault, to)) return undefined
      const [low, high] = [indexes.get(from) ?? 0, indexes.get(to) ?? 0].toSorted((a, b) => a - b)
      const crossed = borders(fault).filter((index) => index >= (low ?? 0) && index < (high ?? 0))
      const index = xOf(from) < xOf(to) ? crossed[0] : crossed.at(-1)
      return index === undefined ? undefined : middle(index)
    },
  }
}
