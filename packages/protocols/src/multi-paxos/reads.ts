import type { RequestId } from '@quorate/protocol-api'
import type { MultiPaxos } from './multi-paxos.ts'

// Linearizable reads without a log slot, like Raft's ReadIndex. The leader serves a read from its own state
// machine, once a heartbeat round that began after the request has confirmed its leadership. An acceptor that
// confirms has promised no higher ballot, so no later leader can have had a majority before then.

export function proposeRead(
  node: MultiPaxos,
  { client, sequence }: RequestId,
  body: Uint8Array,
): void {
  if (node.reads.length >= node.parameters.maxPendingReads) {
    node.refuse({ client, sequence }, 'too many in flight')
    return
  }
  node.reads.push({ client, sequence, body })
  confirmReads(node)
}

/** Begins a round for all reads that have come since the last one. */
export function confirmReads(node: MultiPaxos): void {
  if (node.confirmingReads.length > 0 || node.reads.length === 0 || !node.mayRead()) return
  node.confirmingReads = node.reads
  node.reads = []
  node.confirmingRound = node.round + 1
  node.beginRound()
}

/** Answers the reads whose round is confirmed. */
export function answerReads(node: MultiPaxos): void {
  if (node.confirmingReads.length === 0 || !node.isConfirmed()) return
  for (const { client, sequence, body } of node.confirmingReads.splice(0)) {
    // The state machine holds only chosen values, so the reply need not wait for this node's disk.
    const result = node.host.application.query(body)
    node.host.replyEagerly({ client, sequence }, { kind: 'done', result })
  }
  confirmReads(node)
}

/** A read changes nothing, so it may always be refused. */
export function refuseReads(node: MultiPaxos): void {
  for (const { client, sequence } of [...node.confirmingReads.splice(0), ...node.reads.splice(0)]) {
    node.refuse({ client, sequence }, 'not the leader')
  }
}
