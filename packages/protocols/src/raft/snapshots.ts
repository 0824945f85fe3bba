import { decode, encode, type NodeId } from '@quorate/protocol-api'
import { snapshotsOf } from '@quorate/state-machines/inline-snapshots'
import { Sessions } from '@quorate/state-machines/session'
import { bytesOf } from './flow-control.ts'
import { AddressBook, type Message, Snapshot } from './raft.messages.ts'
import type { Flow } from './raft.state.ts'
import type { Raft } from './raft.ts'

/**
 * Log compaction and InstallSnapshot (dissertation, §5.1, figure 5.3). A server replaces a prefix of its log
 * with a snapshot. A leader sends the snapshot to a follower that needs compacted entries.
 */
export function takeSnapshotIfDue(raft: Raft): void {
  const index = raft.lastApplied
  const entries = index - raft.snapshotIndex
  if (raft.pendingSnapshot !== undefined) return
  const store = snapshotsOf(raft)
  if (store.canSave === false) return
  const isDue = entries > 0 && store.isDue(entries >= raft.parameters.snapshotEntries)
  if (!isDue && !isDamaged(raft, raft.snapshot)) return
  const head = {
    sessions: encode(Sessions, raft.sessionsToSave()),
    addressBook: raft.addressBook ? encode(AddressBook, raft.addressBook) : new Uint8Array(0),
  }
  const term = raft.termAt(index)
  const content = store.save(head, { index, term })
  const configuration = raft.configurationAt(index)
  beginWriting(raft, Snapshot({ index, term, configuration, content }), undefined)
}

/** The server keeps running while a snapshot is written, and keeps its log until then (§5.1.1). */
function beginWriting(raft: Raft, snapshot: Snapshot, receivedInTerm: number | undefined): void {
  raft.pendingSnapshot = { snapshot, receivedInTerm }
  if (snapshotsOf(raft).isInstant) snapshotWritten(raft)
}

export function snapshotWritten(raft: Raft): void {
  if (raft.pendingSnapshot === undefined) return
  const { snapshot, receivedInTerm } = raft.pendingSnapshot
  raft.pendingSnapshot = undefined
  // The leader sends a corrupt snapshot again, since this server then reports that it has no chunks.
  if (isDamaged(raft, snapshot)) return
  if (receivedInTerm === undefined) {
    const trailing = trailingStart(raft, snapshot.index)
    raft.saveSnapshot(snapshot, Math.max(raft.discardedIndex, compactableIndex(raft, trailing)))
  } else if (receivedInTerm === raft.currentTerm && snapshot.index > raft.commitIndex) {
    // Otherwise an election or late entries made the snapshot obsolete while it was being written.
    installSnapshot(raft, snapshot)
  }
}

function isDamaged(raft: Raft, snapshot: Snapshot | undefined): boolean {
  return snapshot !== undefined && snapshotsOf(raft).isDamaged?.(snapshot.content) === true
}

/** The index after which the log is kept for followers that are slightly behind, limited in entries and bytes. */
function trailingStart(raft: Raft, index: number): number {
  const first = Math.max(raft.discardedIndex, index - raft.parameters.trailingEntries)
  let roomBytes = snapshotsOf(raft).maxTrailingBytes
  if (roomBytes === undefined) return first
  for (let start = index; start > first; start -= 1) {
    roomBytes -= bytesOf(raft.entryAt(start))
    if (roomBytes < 0) return start
  }
  return first
}

/** While a snapshot is being sent, the log that follows it must stay: the follower will soon need it. */
function compactableIndex(raft: Raft, index: number): number {
  let needed = index
  for (const member of raft.members) {
    const snapshot = raft.flows[member]?.snapshot
    if (snapshot !== undefined) needed = Math.min(needed, snapshot.index)
  }
  return needed
}

/** Restores the state machine and the sessions from a snapshot, which holds only committed state. */
export function restoreSnapshot(raft: Raft, snapshot: Snapshot): void {
  const { sessions, addressBook } = snapshotsOf(raft).restore(snapshot.content)
  raft.sessions = decode(Sessions, sessions)
  raft.addressBook = addressBook.length > 0 ? decode(AddressBook, addressBook) : undefined
  raft.commitIndex = snapshot.index
  raft.lastApplied = snapshot.index
}

// ── The leader sends chunks within the inflight window. Any may be lost, duplicated or late. ──

export function beginSnapshot(raft: Raft, to: NodeId): void {
  const flow = raft.flows[to] as Flow
  flow.state = 'snapshot'
  flow.snapshot = raft.snapshot
  flow.snapshotOffset = 0
  flow.snapshotReceived = 0
  flow.snapshotStalled = false
  sendChunks(raft, to, flow)
}

/** Sends as many chunks as the inflight window allows. */
function sendChunks(raft: Raft, to: NodeId, flow: Flow): void {
  const totalBytes = flow.snapshot ? snapshotsOf(raft).size(flow.snapshot.content) : 0
  while (
    flow.snapshotOffset < totalBytes &&
    flow.snapshotOffset - flow.snapshotReceived < raft.parameters.maxBytesInFlight
  ) {
    sendChunk(raft, to, flow)
  }
}

function sendChunk(raft: Raft, to: NodeId, flow: Flow): void {
  const snapshot = flow.snapshot as Snapshot
  const store = snapshotsOf(raft)
  const totalBytes = store.size(snapshot.content)
  const offset = flow.snapshotOffset
  const end = Math.min(offset + raft.parameters.snapshotChunkBytes, totalBytes)
  flow.snapshotOffset = end
  // A snapshot holds only committed state, so the message need not wait for this node's disk.
  raft.host.sendEagerly(to, {
    kind: 'installSnapshot',
    term: raft.currentTerm,
    lastIncludedIndex: snapshot.index,
    lastIncludedTerm: snapshot.term,
    configuration: snapshot.configuration,
    totalBytes,
    offset,
    data: store.read(snapshot.content, offset, end),
  })
}

/** At every heartbeat: resends the first unacknowledged chunk to followers that made no progress. */
export function resumeSnapshots(raft: Raft): void {
  for (const member of raft.members) {
    const flow = raft.flows[member] as Flow
    if (flow.state !== 'snapshot') continue
    if (isDamaged(raft, flow.snapshot)) {
      // The transfer starts again once the snapshot has been replaced.
      if (!isDamaged(raft, raft.snapshot)) beginSnapshot(raft, member)
      continue
    }
    if (flow.snapshotStalled) {
      flow.snapshotOffset = flow.snapshotReceived
      sendChunk(raft, member, flow)
    }
    flow.snapshotStalled = true
  }
}

/** At every CheckQuorum: aborts transfers to silent followers, so that they do not hold up log compaction. */
export function abandonSnapshots(raft: Raft): void {
  for (const member of raft.members) {
    const flow = raft.flows[member] as Flow
    if (flow.state === 'snapshot' && !flow.heard) {
      flow.state = 'probe'
      flow.awaitingProbe = false
      flow.snapshot = undefined
      raft.nextIndex[member] = raft.lastIndex + 1
    }
    flow.heard = false
  }
}

export function onInstallSnapshotReply(
  raft: Raft,
  from: NodeId,
  message: Message<'installSnapshotReply'>,
): void {
  if (raft.role !== 'leader' || message.term !== raft.currentTerm) return
  const flow = raft.flows[from] as Flow
  flow.heard = true
  if (flow.snapshot?.index !== message.lastIncludedIndex) return
  const { received } = message
  if (received > flow.snapshotReceived) {
    flow.snapshotOffset = Math.max(flow.snapshotOffset, received)
  } else if (received < flow.snapshotReceived && flow.snapshotStalled) {
    // The count went down and the transfer is stalled: the follower has restarted, so resend from there.
    flow.snapshotOffset = received
  } else return
  flow.snapshotReceived = received
  flow.snapshotStalled = false
  sendChunks(raft, from, flow)
}

// ── The follower assembles the chunks and installs the snapshot. ──

export function onInstallSnapshot(
  raft: Raft,
  from: NodeId,
  message: Message<'installSnapshot'>,
): void {
  if (message.term < raft.currentTerm) {
    raft.rejectStaleLeader(from)
    return
  }
  raft.hearLeader(from)
  if (message.lastIncludedIndex <= raft.commitIndex) {
    raft.arrivingSnapshot = undefined
    raft.accept(from, raft.commitIndex, 0)
    return
  }
  const pending = raft.pendingSnapshot
  const isBeingWritten =
    pending?.receivedInTerm === raft.currentTerm &&
    pending.snapshot.index >= message.lastIncludedIndex
  const received = isBeingWritten ? message.totalBytes : receiveChunk(raft, message)
  if (isBeingWritten || received < message.totalBytes) {
    raft.host.send(from, {
      kind: 'installSnapshotReply',
      term: raft.currentTerm,
      lastIncludedIndex: message.lastIncludedIndex,
      received,
    })
  } else assembleSnapshot(raft, message)
}

/** Adds the chunk if it is the next one. Returns the number of bytes received so far. */
function receiveChunk(raft: Raft, message: Message<'installSnapshot'>): number {
  const { lastIncludedIndex: index, lastIncludedTerm: term, data, offset } = message
  let arriving = raft.arrivingSnapshot
  if (arriving === undefined || !raft.isOfSnapshot(arriving, message)) {
    arriving = { index, term, received: 0, chunks: [] }
    raft.arrivingSnapshot = arriving
  }
  if (offset === arriving.received) {
    arriving.chunks.push(data)
    arriving.received += data.length
  }
  return arriving.received
}

function assembleSnapshot(raft: Raft, message: Message<'installSnapshot'>): void {
  const { lastIncludedIndex: index, lastIncludedTerm: term, configuration } = message
  const content = snapshotsOf(raft).assemble(raft.arrivingSnapshot?.chunks ?? [], { index, term })
  raft.arrivingSnapshot = undefined
  beginWriting(raft, Snapshot({ index, term, configuration, content }), raft.currentTerm)
}

function installSnapshot(raft: Raft, snapshot: Snapshot): void {
  const { index, term } = snapshot
  raft.saveSnapshot(snapshot, index)
  restoreSnapshot(raft, snapshot)
  raft.host.output({ kind: 'restored', index, term })
  raft.afterCommit()
  if (raft.leader !== undefined) raft.accept(raft.leader, index, 0)
}
