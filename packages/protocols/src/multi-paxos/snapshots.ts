import {
  bytes,
  decode,
  encode,
  type Infer,
  type NodeId,
  natural,
  type StoredLog,
  shared,
} from '@quorate/protocol-api'
import { micros } from '@quorate/protocol-api/contract/identity'
import { snapshotsOf } from '@quorate/state-machines/inline-snapshots'
import { Sessions } from '@quorate/state-machines/session'
import type { Message, MultiPaxos } from './multi-paxos.ts'

// Log compaction (Chandra et al. 2007, §5.5). A snapshot replaces a prefix of the log. A replica that needs
// compacted slots fetches a snapshot in chunks.

/** The state after all slots up to `slot`. Its content is a `SnapshotHandle`. */
export const Snapshot = shared('Snapshot', { slot: natural, content: bytes })
export type Snapshot = Infer<typeof Snapshot>

export function takeSnapshotIfDue(node: MultiPaxos): void {
  const slot = node.executedSlot
  const slots = slot - (node.snapshot?.slot ?? 0)
  if (node.pendingSnapshot !== undefined) return
  const store = snapshotsOf(node)
  const isDue = slots > 0 && store.isDue(slots >= node.parameters.snapshotSlots)
  if (!isDue && !isDamaged(node, node.snapshot)) return
  const sessions = encode(Sessions, node.sessionsToSave())
  const content = store.save({ sessions, addressBook: new Uint8Array(0) }, { index: slot, term: 0 })
  beginWriting(node, Snapshot({ slot, content }), true)
}

/** The node keeps running while a snapshot is written, and keeps its log until then. */
function beginWriting(node: MultiPaxos, snapshot: Snapshot, isOwn: boolean): void {
  node.pendingSnapshot = { snapshot, isOwn }
  if (snapshotsOf(node).isInstant) snapshotWritten(node)
}

export function snapshotWritten(node: MultiPaxos): void {
  if (node.pendingSnapshot === undefined) return
  const { snapshot, isOwn } = node.pendingSnapshot
  node.pendingSnapshot = undefined
  // A corrupt snapshot from a peer is discarded, and the missing slots are requested again.
  if (isDamaged(node, snapshot)) return
  if (isOwn) discardLog(node, snapshot)
  // Meanwhile the node may have got these slots in another way. A leader has proposed them again, and must count
  // their acceptances itself: only that frees its inflight window.
  else if (snapshot.slot > node.executedSlot && node.role !== 'leader')
    installSnapshot(node, snapshot)
}

function isDamaged(node: MultiPaxos, snapshot: Snapshot | undefined): boolean {
  return snapshot !== undefined && snapshotsOf(node).isDamaged?.(snapshot.content) === true
}

/** The slot after which the log is kept for replicas that are slightly behind, limited in slots and bytes. */
function trailingStart(node: MultiPaxos, slot: number): number {
  const first = Math.max(node.discardedSlot, slot - node.parameters.trailingSlots)
  let roomBytes = snapshotsOf(node).maxTrailingBytes
  if (roomBytes === undefined) return first
  for (let start = slot; start > first; start -= 1) {
    const value = node.log[start - node.discardedSlot - 1]?.value
    if (value?.kind === 'write') roomBytes -= value.body.length
    if (roomBytes < 0) return start
  }
  return first
}

function discardLog(node: MultiPaxos, snapshot: Snapshot): void {
  const { slot } = snapshot
  // While others are being sent a snapshot, the log that follows it must stay.
  const needed = Math.min(trailingStart(node, slot), node.offered?.slot ?? slot)
  const discardedSlot = Math.max(node.discardedSlot, needed)
  node.record({ kind: 'snapshot', snapshot, discardedSlot })
}

export function storedLogOf({ snapshot, log, discardedSlot }: MultiPaxos): StoredLog {
  const snapshotIndex = snapshot?.slot ?? 0
  const entries: StoredLog['entries'][number][] = []
  let lastTerm = log[snapshotIndex - discardedSlot - 1]?.ballot ?? 0
  for (const pvalue of log.slice(snapshotIndex - discardedSlot)) {
    if (pvalue === undefined) break
    entries.push(pvalue.value.kind === 'write' ? pvalue.value : undefined)
    lastTerm = pvalue.ballot
  }
  return { snapshot: snapshot?.content, snapshotIndex, entries, lastTerm }
}

/** Restores the state machine and the sessions from a snapshot. */
export function restoreSnapshot(node: MultiPaxos, { slot, content }: Snapshot): void {
  node.sessions = decode(Sessions, snapshotsOf(node).restore(content).sessions)
  node.executedSlot = slot
  node.chosenThrough = Math.max(node.chosenThrough, slot)
  node.acceptedThrough = Math.max(node.acceptedThrough, slot)
  node.advanceAccepted()
}

/**
 * The snapshot that is being sent stays the same until no replica requests it. There are two
 * exceptions: it is damaged, or this node had to install another, so the log that follows the old one is gone.
 */
export function offerSnapshot(node: MultiPaxos, to: NodeId): void {
  if ((node.offered?.slot ?? 0) < node.discardedSlot || isDamaged(node, node.offered))
    node.offered = node.snapshot
  sendChunks(node, to, 0)
}

export function onLackingSnapshot(
  node: MultiPaxos,
  from: NodeId,
  { slot, offset }: Message<'lackingSnapshot'>,
): void {
  node.offered ??= node.snapshot
  if (node.offered?.slot === slot) sendChunks(node, from, offset)
}

function sendChunks(node: MultiPaxos, to: NodeId, from: number): void {
  if (node.offered === undefined) return
  const { slot, content } = node.offered
  const { snapshotPieceBytes, maxSnapshotBytesAsked } = node.parameters
  node.host.setTimer('offer', 4 * micros(node.parameters.catchUpMs))
  const store = snapshotsOf(node)
  const totalBytes = store.size(content)
  const end = Math.min(totalBytes, from + maxSnapshotBytesAsked)
  for (let offset = from; offset < end; offset += snapshotPieceBytes) {
    const data = store.read(content, offset, offset + snapshotPieceBytes)
    if (isDamaged(node, node.offered)) return
    // A snapshot holds only committed state, so the message need not wait for this node's disk.
    node.host.sendEagerly(to, {
      kind: 'snapshot',
      slot,
      totalBytes,
      offset,
      data,
    })
  }
}

export function onSnapshot(node: MultiPaxos, from: NodeId, message: Message<'snapshot'>): void {
  const { slot, totalBytes, offset, data } = message
  if (slot <= node.executedSlot || node.pendingSnapshot?.isOwn === false) return
  if (node.arriving === undefined) {
    node.arriving = {
      slot,
      totalBytes,
      from,
      received: 0,
      chunks: [],
      askedFrom: 0,
      stalled: false,
    }
    node.host.setTimer('catchUp', micros(node.parameters.catchUpMs))
  }
  const { arriving } = node
  if (arriving.slot !== slot || arriving.from !== from || arriving.received !== offset) return
  arriving.chunks.push(data)
  arriving.received += data.length
  arriving.stalled = false
  if (arriving.received >= totalBytes) assembleSnapshot(node, slot, arriving.chunks)
  else if (arriving.received - arriving.askedFrom >= node.parameters.maxSnapshotBytesAsked) {
    requestChunks(node)
  }
}

/** The requested chunks have not arrived. Retries once, and then abandons the snapshot. */
export function retryChunks(node: MultiPaxos): void {
  const { arriving } = node
  if (arriving === undefined) return
  if (arriving.stalled) {
    node.arriving = undefined
    return
  }
  arriving.stalled = true
  requestChunks(node)
}

function requestChunks(node: MultiPaxos): void {
  const { arriving } = node
  if (arriving === undefined) return
  arriving.askedFrom = arriving.received
  node.host.setTimer('catchUp', micros(node.parameters.catchUpMs))
  const { slot, received: offset, from } = arriving
  node.host.sendEagerly(from, { kind: 'lackingSnapshot', slot, offset })
}

function assembleSnapshot(node: MultiPaxos, slot: number, pieces: readonly Uint8Array[]): void {
  node.arriving = undefined
  const content = snapshotsOf(node).assemble(pieces, { index: slot, term: 0 })
  beginWriting(node, Snapshot({ slot, content }), false)
}

function installSnapshot(node: MultiPaxos, snapshot: Snapshot): void {
  const { slot } = snapshot
  node.askedThrough = 0
  // Acceptances beyond the snapshot stay in the log.
  node.record({ kind: 'snapshot', snapshot, discardedSlot: slot })
  restoreSnapshot(node, snapshot)
  node.host.output({ kind: 'restored', index: slot, term: 0 })
  node.learnChosen(slot)
  // The promises were for slots that this node no longer lacks.
  if (node.role === 'candidate') node.beginBallot()
}
