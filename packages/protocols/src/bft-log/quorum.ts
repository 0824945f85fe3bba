/** f: how many of `nodes` may be faulty, so that nodes > 3f. */
export function maximumFaulty(nodes: number): number {
  return Math.floor((nodes - 1) / 3)
}

/**
 * n − f, the quorum of HotStuff, Simplex and Mysticeti. That many nodes are correct, and any two quorums share n − 2f > f nodes, so at
 * least one correct node.
 */
export function quorumOf(nodes: number): number {
  return nodes - maximumFaulty(nodes)
}
