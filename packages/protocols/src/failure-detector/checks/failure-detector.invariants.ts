import type { Goal, Invariant } from '@quorate/protocol-api'
import type { FailureDetector } from '../failure-detector.ts'

export const detectorInvariants: readonly Invariant<FailureDetector>[] = [
  {
    property: 'no self-suspicion',
    broken(nodes) {
      for (const [id, { suspects }] of nodes) {
        if (suspects.has(id)) return { nodes: [id], message: `node ${id} suspects itself` }
      }
      return undefined
    },
  },
]

/** The nodes given here are those that are up, so none of them may be suspected. */
export const perfectDetectorInvariants: readonly Invariant<FailureDetector>[] = [
  ...detectorInvariants,
  {
    property: 'strong accuracy',
    broken(nodes) {
      for (const [p, { suspects }] of nodes) {
        const q = [...suspects].find((suspect) => nodes.has(suspect))
        if (q === undefined) continue
        const message = `node ${p} suspects node ${q}, which has not crashed`
        return { nodes: [p, q], message }
      }
      return undefined
    },
  },
]

/** Eventual strong completeness and accuracy: exactly the crashed processes are suspected. */
export const suspectsTheCrashed: Goal<FailureDetector> = {
  property: 'eventual completeness and accuracy',
  reached(nodes) {
    for (const [p, { suspects, host }] of nodes) {
      for (const q of host.nodes) {
        if (p !== q && suspects.has(q) === nodes.has(q)) return false
      }
    }
    return true
  },
}
