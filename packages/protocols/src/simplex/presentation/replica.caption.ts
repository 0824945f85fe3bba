import { type Caption, type FaultState, maxOf, type NodeId, toHex } from '@quorate/protocol-api'
import {
  capitalize,
  nodesText,
  numberInWords,
  reachableFrom,
} from '@quorate/protocol-api/text/caption-text'
import type { Replica } from '../replica/replica.ts'

/**
 * The caption, from the view of an observer who knows which nodes are Byzantine. Views pass quickly, so it
 * mentions a view only if something went wrong in it.
 */
export function replicaCaption(
  nodes: ReadonlyMap<NodeId, Replica>,
  faults: FaultState,
  normalCase: string,
): Caption {
  const { byzantine, paused } = faults
  const honest = [...nodes.values()].filter(({ host }) => !byzantine.includes(host.self))
  const [any] = honest
  if (any === undefined) {
    return { title: 'No honest node is up.', reason: 'What was executed is safe on their disks.' }
  }
  const reaching = (count: number) =>
    honest.filter(
      ({ host }) => !paused.includes(host.self) && reachableFrom(host.self, faults).length >= count,
    )
  const ofAll = (count: number) =>
    `${numberInWords(count)} of ${numberInWords(any.host.nodes.length)} nodes`
  const toCommit = any.signaturesNeeded('finalisation')
  const toLeave = any.signaturesNeeded('nullification')
  const withQuorum = reaching(toCommit)
  if (withQuorum.length === 0) {
    const reason = `A commit needs ${ofAll(toCommit)}, and no node can reach that many.`
    if (reaching(toLeave).length === 0) return { title: 'No quorum is reachable.', reason }
    return {
      title: 'Views can end, but no block can become final.',
      reason: `${reason} Ending a view needs only ${numberInWords(toLeave)}.`,
    }
  }
  const view = maxOf(withQuorum.map((node) => node.view))
  if (withQuorum.some((node) => node.hasSigned('nullify', view))) {
    return {
      title: `View ${view} may be nullified.`,
      reason: `${leaderText(any.leaderOf(view), withQuorum, faults)} Once ${ofAll(toLeave)} have sent nullify, the next block may skip this view.`,
    }
  }
  const proposals = withQuorum.flatMap(({ blocks }) => blocks.get(view)?.id ?? [])
  if (new Set(proposals.map(toHex)).size > 1) {
    return {
      title: `Leader ${any.leaderOf(view)} equivocates.`,
      reason: `It has proposed different blocks in view ${view}. An honest node votes for only one of them, and a commit needs ${ofAll(toCommit)}.`,
    }
  }
  const title = 'The nodes take turns leading, one view each.'
  return { title, reason: faultText(withQuorum[0] as Replica, faults) ?? normalCase }
}

function leaderText(leader: NodeId, withQuorum: readonly Replica[], faults: FaultState): string {
  if (faults.down.includes(leader)) return `Its leader, node ${leader}, is down.`
  if (faults.byzantine.includes(leader)) return `Its leader, node ${leader}, is Byzantine.`
  if (withQuorum.some(({ host }) => host.self === leader))
    return 'A node has stopped waiting for it.'
  return `Its leader, node ${leader}, cannot be reached.`
}

function faultText({ host }: Replica, faults: FaultState): string | undefined {
  const { byzantine } = faults
  const reached = reachableFrom(host.self, faults)
  const missing = host.nodes.filter((id) => !reached.includes(id) && !byzantine.includes(id))
  if (missing.length > 0) {
    return `The views of ${nodesText(missing)} time out and are nullified, and the next block skips them.`
  }
  if (byzantine.length === 0) return undefined
  const [is, its] = byzantine.length === 1 ? ['is', 'its'] : ['are', 'their']
  return `${capitalize(nodesText(byzantine))} ${is} Byzantine and can waste ${its} own views. Honest nodes vote for a block only if every view that it skips is nullified.`
}
