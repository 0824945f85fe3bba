import type { AnyNode, Invariant } from '@quorate/protocol-api'
import { type Session, Sessions } from '@quorate/state-machines/session'

/**
 * Nodes that have applied the same entries hold the same state, whether it came from the log or from a
 * snapshot.
 * @param otherDifference names a part besides the sessions in which two such nodes differ, if any
 */
export function replicatedStateAgrees<
  N extends AnyNode & { readonly sessions: Map<number, Session> },
>(
  appliedBy: (node: N) => number,
  otherDifference: (left: N, right: N) => string | false = () => false,
): Invariant<N> {
  return {
    property: 'replicated state agrees',
    broken(nodes) {
      for (const [leftId, left] of nodes) {
        for (const [rightId, right] of nodes) {
          if (rightId <= leftId || appliedBy(left) !== appliedBy(right)) continue
          const part = Sessions.equal(left.sessions, right.sessions)
            ? otherDifference(left, right)
            : 'sessions'
          if (!part) continue
          const message = `they have applied the log up to ${appliedBy(left)}, and their ${part} differ`
          return { nodes: [leftId, rightId], message }
        }
      }
      return undefined
    },
  }
}

/**
 * If writing a snapshot takes no time, a node is never more than two intervals past its last one. Otherwise
 * its log would grow without bound, and nothing else would show it.
 */
export function logsAreCompacted<
  N extends AnyNode & { readonly parameters: { readonly snapshotMs: number } },
>(appliedSinceSnapshot: (node: N) => number, intervalOf: (node: N) => number): Invariant<N> {
  return {
    property: 'logs are compacted',
    broken(nodes) {
      for (const [id, node] of nodes) {
        const entries = appliedSinceSnapshot(node)
        if (node.parameters.snapshotMs > 0 || entries <= 2 * intervalOf(node)) continue
        return {
          nodes: [id],
          message: `node ${id} has applied ${entries} entries without a snapshot`,
        }
      }
      return undefined
    },
  }
}
