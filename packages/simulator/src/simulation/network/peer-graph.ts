import type { Random } from '@quorate/primitives/random'

/**
 * Builds a peer-to-peer graph as SimBlock does. Each node in turn opens its outbound links to random nodes
 * that it is not linked with yet, in either direction. If the graph is then disconnected, as small ones may
 * be, an extra link joins each component to the first.
 * @param outboundDegrees the number of links that each node opens, if enough other nodes are left
 * @returns each node's neighbours, in ascending order; links are bidirectional
 */
export function peerGraph(outboundDegrees: readonly number[], random: Random): number[][] {
  const nodes = outboundDegrees.length
  const neighbours = outboundDegrees.map(() => new Set<number>())
  const link = (one: number, other: number): void => {
    neighbours[one]?.add(other)
    neighbours[other]?.add(one)
  }
  outboundDegrees.forEach((degree, node) => {
    const linked = neighbours[node] as Set<number>
    const wanted = Math.min(linked.size + degree, nodes - 1)
    while (linked.size < wanted) {
      const other = random.below(nodes)
      if (other !== node) link(node, other)
    }
  })
  const [first = [], ...others] = parts(neighbours)
  for (const part of others) link(random.pick(part), random.pick(first))
  return neighbours.map((linked) => [...linked].sort((x, y) => x - y))
}

/** The connected components, starting with that of node 0. */
function parts(neighbours: readonly ReadonlySet<number>[]): number[][] {
  const reached = new Set<number>()
  const found: number[][] = []
  neighbours.forEach((_, start) => {
    if (reached.has(start)) return
    const part = [start]
    reached.add(start)
    // Breadth-first search: the loop also visits the nodes that it appends.
    for (const node of part) {
      for (const other of neighbours[node] as ReadonlySet<number>) {
        if (reached.has(other)) continue
        reached.add(other)
        part.push(other)
      }
    }
    found.push(part)
  })
  return found
}

/**
 * Assigns each of `count` items a class, in random order. Apart from rounding, the shares are exact: before
 * shuffling, item k gets the first class whose cumulative share exceeds (k + ½) / count.
 */
export function drawnByShare(
  cumulativeShares: readonly number[],
  count: number,
  random: Random,
): number[] {
  const classes: number[] = []
  let current = 0
  const last = cumulativeShares.length - 1
  for (let k = 0; k < count; k++) {
    while (current < last && (cumulativeShares[current] as number) <= (k + 0.5) / count) current++
    classes.push(current)
  }
  return random.shuffle(classes)
}
