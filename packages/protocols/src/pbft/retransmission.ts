/**
 * Retransmission (thesis, §5.2). Every replica that receives the status of a stalled replica resends its own
 * messages. The designated helper also sends what others have signed, which carries its own proof:
 * certificates and new-view messages.
 */

import type { NodeId } from '@quorate/protocol-api'
import type { Message } from './pbft.messages.ts'
import type { LogEntry } from './pbft.state.ts'
import type { Pbft } from './pbft.ts'
import { isCommittedProof } from './proofs.ts'
import { batchMissing, progress, sendStatusTo } from './status.ts'

/** The maximum number of messages in response to one status. */
const maxResentMessages = 64

export function answerStatus(replica: Pbft, from: NodeId, status: Message<'status'>): void {
  const { host, stable } = replica
  const entered = status.view > replica.view && !status.changing
  if (entered || status.executed > replica.executed) replica.heardAhead = true
  if (status.progress.length > replica.parameters.logWindow) return
  resendView(replica, from, status)
  resendCheckpoint(replica, from, status)
  const helps = status.helper === host.self
  if (status.executed >= replica.lowWatermark) resendLog(replica, from, status, helps)
  else if (helps && stable !== undefined) host.send(from, { kind: 'stable', certificate: stable })
}

function resendView(replica: Pbft, to: NodeId, status: Message<'status'>): void {
  const { host, view, newView } = replica
  const { self } = host
  const lacksView = status.view < view || (status.view === view && status.changing)
  if (!lacksView) return
  if (replica.changing) {
    const viewChange = replica.viewChanges[self]
    const knows = status.view === view && status.viewChanges.includes(self)
    if (viewChange !== undefined && !knows) host.send(to, { kind: 'viewChange', viewChange })
  } else if (newView !== undefined && (status.helper === self || replica.isPrimary)) {
    host.send(to, { kind: 'newView', newView })
  }
}

/** The peer may lack votes to make its checkpoint stable. */
function resendCheckpoint(replica: Pbft, to: NodeId, status: Message<'status'>): void {
  const { host, stable } = replica
  if (stable !== undefined && stable.sequence > status.stable) {
    if (stable.sequence <= status.executed) host.send(to, { kind: 'stable', certificate: stable })
    return
  }
  for (const { replica: voter, sequence, digest, signature } of replica.checkpointVotes) {
    if (voter !== host.self || sequence <= status.stable) continue
    host.send(to, { kind: 'checkpoint', sequence, digest, signature })
  }
}

function resendLog(replica: Pbft, to: NodeId, status: Message<'status'>, helps: boolean): void {
  const { executed, view, changing } = status
  const together = view === replica.view && !changing && !replica.changing
  const last = Math.max(replica.highest, replica.executed)
  let left = maxResentMessages
  for (let n = executed + 1; n <= last && left > 0; n += 1) {
    const entry = replica.log.get(n)
    if (entry === undefined) continue
    const reached = status.progress[n - executed - 1] ?? progress.nothing
    if (helps) left -= resendProof(replica, to, n, entry, reached, left === 1)
    if (together && entry.committed === undefined) left -= resendOwn(replica, to, n, entry, reached)
  }
}

/**
 * Sends a committed batch with its certificate, or a batch that the peer lacks. Returns the number of
 * messages.
 */
function resendProof(
  replica: Pbft,
  to: NodeId,
  sequence: number,
  entry: LogEntry,
  reached: number,
  isLast: boolean,
): number {
  const { committed } = entry
  const stage = reached % batchMissing
  const digest = committed?.digest ?? entry.prePrepare?.digest
  const known = digest === undefined ? undefined : replica.batchOf(entry, digest)
  if (committed !== undefined && stage !== progress.committed) {
    const lacksBatch = reached >= batchMissing || stage === progress.nothing
    const more = isLast && sequence < replica.executed
    const batch = lacksBatch ? known : undefined
    replica.host.send(to, { kind: 'committed', certificate: committed, batch, more })
    return 1
  }
  if (reached < batchMissing || known === undefined) return 0
  replica.host.send(to, { kind: 'batch', sequence, batch: known })
  return 1
}

/** Resends this replica's own messages for a sequence number that is not committed here. */
function resendOwn(
  replica: Pbft,
  to: NodeId,
  sequence: number,
  entry: LogEntry,
  reached: number,
): number {
  const { host, view } = replica
  const { prePrepare } = entry
  const stage = reached % batchMissing
  if (prePrepare?.view !== view) return 0
  let sent = 0
  const batch = replica.batchOf(entry, prePrepare.digest)
  if (stage === progress.nothing && replica.isPrimary && batch !== undefined) {
    host.send(to, { kind: 'prePrepare', prePrepare, batch })
    sent += 1
  }
  const ballots = replica.ballots.get(sequence)
  const prepare = ballots?.prepares[host.self]
  if (stage < progress.prepared && prepare?.view === view) {
    host.send(to, { kind: 'prepare', sequence, ...prepare })
    sent += 1
  }
  const commit = ballots?.commits[host.self]
  if (stage < progress.committed && commit?.view === view) {
    host.send(to, { kind: 'commit', sequence, ...commit })
    sent += 1
  }
  return sent
}

// ── The stalled replica handles the responses. ──

export function onCommitted(replica: Pbft, from: NodeId, message: Message<'committed'>): void {
  const { certificate, batch, more } = message
  const { sequence, digest } = certificate
  if (!replica.isInWindow(sequence)) return
  const entry = replica.log.get(sequence)
  if (entry?.committed === undefined) {
    if (batch !== undefined && !replica.isDigestOf(batch, digest)) return
    if (!isCommittedProof(replica, certificate)) return
    replica.highest = Math.max(replica.highest, sequence)
    replica.record({ kind: 'committed', certificate, batch })
    if (replica.executeCommitted(true)) replica.proposeBatches()
  } else if (batch !== undefined) onBatch(replica, { kind: 'batch', sequence, batch })
  if (more && replica.executed >= sequence) sendStatusTo(replica, from)
}

export function onBatch(replica: Pbft, { sequence, batch }: Message<'batch'>): void {
  const entry = replica.log.get(sequence)
  const digest = entry?.committed?.digest ?? entry?.prePrepare?.digest
  if (entry === undefined || digest === undefined) return
  if (replica.batchOf(entry, digest) !== undefined || !replica.isDigestOf(batch, digest)) return
  replica.record({ kind: 'batch', sequence, digest, batch })
  if (replica.executeCommitted(true)) replica.proposeBatches()
}
