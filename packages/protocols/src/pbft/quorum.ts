/** f: the maximum number of faulty replicas, so that n > 3f (Castro and Liskov 1999, §3). */
export function maximumFaulty(nodes: number): number {
  return Math.floor((nodes - 1) / 3)
}

/**
 * The smallest size such that any two sets share a correct replica: 2f + 1 if n = 3f + 1. There are always
 * that many correct replicas.
 */
export function quorumOf(nodes: number): number {
  return Math.ceil((nodes + maximumFaulty(nodes) + 1) / 2)
}
