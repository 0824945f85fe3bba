import type { AnyNode, Invariant } from 'quorate'

export const mutualExclusion = <N extends AnyNode>(
  isInside: (node: N) => boolean,
): Invariant<N> => ({
  property: 'mutual exclusion',
  broken(nodes) {
    const inside = [...nodes].filter(([, node]) => isInside(node)).map(([id]) => id)
    if (inside.length <= 1) return undefined
    return { nodes: inside, message: 'they are in the critical section together' }
  },
})
