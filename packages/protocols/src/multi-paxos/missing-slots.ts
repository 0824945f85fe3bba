import type { NodeId } from '@quorate/protocol-api'
import { micros } from '@quorate/protocol-api/contract/identity'
import type { Message, MultiPaxos } from './multi-paxos.ts'
import { offerSnapshot } from './snapshots.ts'

// Catch-up (Chandra et al. 2007, §5.1): a replica accepts slots in any order, and requests those that it
// lacks. The leader therefore need not track what it sent to whom, and any message may be lost.

/** Requests the first gap, unless a request is already pending. */
export function requestMissingSlots(node: MultiPaxos, leader: NodeId, sentThrough: number): void {
  if (node.arriving !== undefined || node.acceptedThrough < node.askedThrough) return
  const slot = node.acceptedThrough + 1
  node.askedThrough = endOfGap(node, slot, sentThrough)
  node.host.setTimer('catchUp', micros(node.parameters.catchUpMs))
  const { promised: ballot, askedThrough: through } = node
  node.host.sendEagerly(leader, { kind: 'lacking', ballot, slot, through })
}

function endOfGap(node: MultiPaxos, slot: number, sentThrough: number): number {
  const limit = Math.min(sentThrough, slot + node.parameters.maxSlotsAsked - 1)
  let end = slot
  while (end < limit) {
    const next = node.pvalueAt(end + 1)
    if (next !== undefined && node.isCurrent(next)) break
    end += 1
  }
  return end
}

/** The leader resends the slots, or offers a snapshot if it has compacted them. */
export function onLacking(
  node: MultiPaxos,
  from: NodeId,
  { ballot, slot, through }: Message<'lacking'>,
): void {
  if (node.role !== 'leader' || ballot !== node.ballot) return
  if (slot <= node.discardedSlot) offerSnapshot(node, from)
  else node.resend(from, slot, Math.min(through, node.sentThrough))
}
