import type { NodeId } from '@quorate/core/model'
import type { FaultInterval, Recording } from '@quorate/core/recording'

/** Where the lanes of the diagram are, from its left edge, in pixels. */
export interface Lanes {
  readonly left: number
  readonly right: number
  xOf(node: NodeId): number
  /** The x of the partition line between two nodes; undefined if they are on the same side. */
  cutBetween(fault: FaultInterval, from: NodeId, to: NodeId): number | undefined
  /** The x of every line of a partition. */
  cutsOf(fault: FaultInterval): readonly number[]
}

export function lanesOf(
  film: Recording,
  order: readonly NodeId[],
  left: number,
  right: number,
): Lanes {
  const gap = (right - left) / Math.max(1, order.length - 1)
  const places = new Map(order.map((node, place) => [node, place]))
  const xOf = (node: NodeId) => left + (places.get(node) ?? 0) * gap
  const sideOf = ({ sides }: FaultInterval, node: NodeId) =>
    sides.findIndex((side) => side.includes(node))
  /** The indexes of the lanes after which another side starts. */
  const borders = (fault: FaultInterval) =>
    order
      .slice(1)
      .flatMap((node, place) =>
        sideOf(fault, node) === sideOf(fault, order[place] as NodeId) ? [] : [place],
      )
  const middle = (place: number) => left + (place + 0.5) * gap
  return {
    left,
    right,
    xOf,
    cutsOf: (fault) => (film.nodes > 1 ? borders(fault).map(middle) : []),
    cutBetween(fault, from, to) {
      if (sideOf(fault, from) === sideOf(fault, to)) return undefined
      const [low, high] = [places.get(from) ?? 0, places.get(to) ?? 0].toSorted((a, b) => a - b)
      const crossed = borders(fault).filter((place) => place >= (low ?? 0) && place < (high ?? 0))
      const place = xOf(from) < xOf(to) ? crossed[0] : crossed.at(-1)
      return place === undefined ? undefined : middle(place)
    },
  }
}
