import { dropFirst, type NodeId, type RequestId } from '@quorate/protocol-api'
import { micros } from '@quorate/protocol-api/contract/identity'
import type { Command, Message } from './raft.messages.ts'
import type { Raft } from './raft.ts'

/**
 * ReadIndex and lease reads: linearizable reads without a log entry (dissertation, §6.4).
 *
 * Every server serves reads from its own state machine, in batches. It requests a read index from the leader
 * (which may be itself), waits until it has applied the log up to that index, and queries the state machine.
 *
 * The leader replies with its commit index. It must first have committed an entry of its own term, and a
 * heartbeat round that began after the request must have confirmed its leadership. A lease read skips that
 * round while the lease is valid.
 */
export function proposeRead(raft: Raft, command: Command<'read'>, request: RequestId): void {
  if (raft.leader === undefined) {
    raft.refuse(request, 'no leader')
    return
  }
  if (raft.reads.length >= raft.parameters.maxPendingReads) {
    raft.refuse(request, 'too many in flight')
    return
  }
  const lease = command.consistency === 'lease'
  if (lease && raft.role === 'leader' && raft.holdsLease() && raft.hasApplied(raft.commitIndex)) {
    answerRead(raft, request, command.body)
    return
  }
  const { client, sequence } = request
  const batch = raft.readBatch + 1
  raft.reads.push({ client, sequence, body: command.body, lease, batch, index: undefined })
  if (!raft.readAsked) requestNextBatch(raft)
}

function requestNextBatch(raft: Raft): void {
  if (raft.reads.at(-1)?.batch !== raft.readBatch + 1) return
  raft.readBatch += 1
  requestReadIndex(raft)
}

function requestReadIndex(raft: Raft): void {
  const { readBatch: batch } = raft
  const lease = raft.reads.every((read) => read.batch !== batch || read.lease)
  raft.readAsked = true
  if (raft.role === 'leader') {
    onReadIndexRequested(raft, raft.host.self, raft.readEpoch, batch, lease)
    return
  }
  if (!raft.readEpochOpen) openReadEpoch(raft)
  raft.host.setTimer('reads', micros(raft.parameters.heartbeatMs))
  raft.host.send(raft.leader as NodeId, {
    kind: 'readIndex',
    term: raft.currentTerm,
    epoch: raft.readEpoch,
    batch,
    lease,
  })
}

/** Batch numbers start again from 1 after a restart. The epoch distinguishes them from earlier ones. */
function openReadEpoch(raft: Raft): void {
  raft.record({ kind: 'readEpoch', epoch: raft.readEpoch + 1 })
  raft.readEpochOpen = true
}

/** Retries a ReadIndex request that may have been lost. */
export function readsTimeout(raft: Raft): void {
  if (raft.readAsked && raft.role === 'follower' && raft.leader !== undefined)
    requestReadIndex(raft)
}

/** Sends the pending ReadIndex request to a new leader. */
export function retryReads(raft: Raft): void {
  if (raft.readAsked) requestReadIndex(raft)
  else requestNextBatch(raft)
}

/** A read changes nothing, so it can always be refused. */
export function refuseReads(raft: Raft, reason: string): void {
  raft.readAsked = false
  raft.host.cancelTimer('reads')
  for (const { client, sequence } of raft.reads.splice(0)) {
    raft.refuse({ client, sequence }, reason)
  }
}

export function onReadIndexReply(raft: Raft, message: Message<'readIndexReply'>): void {
  if (message.term !== raft.currentTerm || message.epoch !== raft.readEpoch) return
  readIndexKnown(raft, message.batch, message.index)
}

function readIndexKnown(raft: Raft, batch: number, index: number): void {
  if (!raft.readAsked || batch !== raft.readBatch) return
  raft.readAsked = false
  for (const read of raft.reads) if (read.batch === batch) read.index = index
  answerReads(raft)
  requestNextBatch(raft)
}

/** Answers the reads whose index is applied. */
export function answerReads(raft: Raft): void {
  let answered = 0
  for (const { index, client, sequence, body } of raft.reads) {
    if (index === undefined || !raft.hasApplied(index)) break
    answerRead(raft, { client, sequence }, body)
    answered += 1
  }
  dropFirst(raft.reads, answered)
}

function answerRead(raft: Raft, request: RequestId, body: Uint8Array): void {
  // The state machine holds only committed state, so the reply need not wait for this node's disk.
  const result = raft.host.application.query(body)
  raft.host.replyEagerly(request, { kind: 'done', result })
}

// ── The leader's side. ──

export function onReadIndex(raft: Raft, from: NodeId, message: Message<'readIndex'>): void {
  if (raft.role !== 'leader' || message.term !== raft.currentTerm) return
  onReadIndexRequested(raft, from, message.epoch, message.batch, message.lease)
}

function onReadIndexRequested(
  raft: Raft,
  node: NodeId,
  epoch: number,
  batch: number,
  lease: boolean,
): void {
  if (raft.canServeLeaseRead(lease)) {
    replyWithReadIndex(raft, node, epoch, batch, raft.commitIndex)
    return
  }
  raft.readAsks.push({ node, epoch, batch })
  confirmReads(raft)
}

/** Starts a heartbeat round for all ReadIndex requests that arrived since the last one. */
export function confirmReads(raft: Raft): void {
  if (raft.confirmingAsks.length > 0 || raft.readAsks.length === 0) return
  if (!raft.maySetReadIndex()) return
  raft.confirmingAsks = raft.readAsks
  raft.readAsks = []
  raft.confirmingRound = raft.round + 1
  raft.confirmingIndex = raft.commitIndex
  raft.beginRound()
}

/** A quorum has answered a round, which proves that this node was the leader when the round began. */
export function roundConfirmed(raft: Raft): void {
  extendLease(raft)
  if (raft.confirmingAsks.length === 0 || raft.confirmedRound < raft.confirmingRound) return
  const asks = raft.confirmingAsks
  raft.confirmingAsks = []
  for (const { node, epoch, batch } of asks) {
    replyWithReadIndex(raft, node, epoch, batch, raft.confirmingIndex)
  }
  confirmReads(raft)
}

function extendLease(raft: Raft): void {
  let confirmed = 0
  for (const { round, at } of raft.roundStarts) {
    if (round > raft.confirmedRound) break
    raft.leaseEnd = at + raft.leaseMicros()
    confirmed += 1
  }
  dropFirst(raft.roundStarts, confirmed)
}

function replyWithReadIndex(
  raft: Raft,
  node: NodeId,
  epoch: number,
  batch: number,
  index: number,
): void {
  if (node === raft.host.self) readIndexKnown(raft, batch, index)
  else {
    const reply = { kind: 'readIndexReply', term: raft.currentTerm, epoch, batch, index } as const
    raft.host.sendEagerly(node, reply)
  }
}

/** Drops the ReadIndex requests on stepping down. Their senders retry at the next leader. */
export function dropReadIndexRequests(raft: Raft): void {
  raft.readAsks = []
  raft.confirmingAsks = []
}
