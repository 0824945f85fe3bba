import type { NodeId } from '@quorate/protocol-api'
import type { Entry } from './raft.messages.ts'
import type { Flow } from './raft.state.ts'
import type { Raft } from './raft.ts'

/**
 * Flow control: how fast a leader sends to each follower. Figure 3.1 leaves that open; §10.2.1 describes
 * pipelining. As in etcd/raft, a follower is in the probe, replicate or snapshot state, and an inflight
 * window (MaxInflightMsgs, MaxInflightBytes) limits the pipeline. `Flow`, in raft.state.ts, is etcd/raft's
 * Progress.
 */
export function maySend(raft: Raft, flow: Flow): boolean {
  switch (flow.state) {
    case 'probe':
      return !flow.awaitingProbe
    case 'replicate':
      return (
        flow.appendsInFlight < raft.parameters.maxAppendsInFlight &&
        flow.bytesInFlight < raft.parameters.maxBytesInFlight
      )
    case 'snapshot':
      return false
  }
}

/** The approximate encoded size of an entry, not counting a write's body. */
const entryOverheadBytes = 24

export function bytesOf({ content }: Entry): number {
  return entryOverheadBytes + (content.kind === 'write' ? content.body.length : 0)
}

/** Adds the entries after `prevLogIndex` to the inflight window. When pipelining, nextIndex advances at once. */
export function addInflight(
  raft: Raft,
  to: NodeId,
  prevLogIndex: number,
  entries: readonly Entry[],
): void {
  const flow = raft.flows[to] as Flow
  if (flow.state === 'probe') flow.awaitingProbe = true
  else if (entries.length > 0) {
    raft.nextIndex[to] = prevLogIndex + entries.length + 1
    flow.appendsInFlight += 1
    for (let i = 0; i < entries.length; i += 1) flow.bytesInFlight += bytesOf(entries[i] as Entry)
  }
}

/** Frees the inflight window up to `index`, which the follower has acknowledged and is above its matchIndex. */
export function freeInflight(raft: Raft, from: NodeId, index: number): void {
  const flow = raft.flows[from] as Flow
  if ((raft.nextIndex[from] as number) <= index + 1) {
    flow.appendsInFlight = 0
    flow.bytesInFlight = 0
    return
  }
  if (flow.appendsInFlight > 0) flow.appendsInFlight -= 1
  const first = Math.max(raft.matchIndex[from] as number, raft.discardedIndex) + 1
  const last = Math.min(index, raft.lastIndex)
  for (let at = first; at <= last && flow.bytesInFlight > 0; at += 1) {
    flow.bytesInFlight = Math.max(0, flow.bytesInFlight - bytesOf(raft.entryAt(at)))
  }
}

/** Switches to the replicate state once a probe has matched or the follower has the snapshot. */
export function becomeReplicateIfReady(raft: Raft, to: NodeId, acknowledged: number): void {
  const flow = raft.flows[to] as Flow
  const matchIndex = raft.matchIndex[to] as number
  const ready =
    flow.state === 'probe'
      ? acknowledged === matchIndex
      : flow.state === 'snapshot' && matchIndex >= (flow.snapshot?.index ?? 0)
  if (!ready) return
  flow.state = 'replicate'
  flow.appendsInFlight = 0
  flow.bytesInFlight = 0
  flow.snapshot = undefined
  raft.nextIndex[to] = matchIndex + 1
}

/** A rejection is stale if the leader has learned more about the follower since it sent the rejected request. */
export function isStaleRejection(raft: Raft, from: NodeId, prevLogIndex: number): boolean {
  switch ((raft.flows[from] as Flow).state) {
    case 'probe':
      return prevLogIndex !== (raft.nextIndex[from] as number) - 1
    case 'replicate':
      return prevLogIndex <= (raft.matchIndex[from] as number)
    case 'snapshot':
      return true
  }
}
