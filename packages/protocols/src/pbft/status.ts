/**
 * Status messages (thesis, §5.2): a stalled replica broadcasts its progress, and the others retransmit what
 * it lacks.
 */

import type { NodeId } from '@quorate/protocol-api'
import type { PbftMessage } from './pbft.messages.ts'
import type { LogEntry } from './pbft.state.ts'
import type { Pbft } from './pbft.ts'

/** The phase that a sequence number has reached at a replica. */
export const progress = { nothing: 0, prePrepared: 1, prepared: 2, committed: 3 } as const
/** A flag: the digest is known, but the batch is missing. */
export const batchMissing = 4

/** An idle replica still sends its status once in this many ticks, in case it has missed everything. */
export const quietTicks = 10

/** At every tick: broadcasts this replica's status if it has made no progress since the last one. */
export function sendStatusIfStalled(replica: Pbft): void {
  const { view, changing, executed, tickedAt } = replica
  const stuck =
    tickedAt.view === view && tickedAt.changing === changing && tickedAt.executed === executed
  replica.tickedAt = { view, changing, executed }
  const quiet = replica.ticks % quietTicks === 0
  if (quiet || replica.heardAhead || (stuck && waitsForSomething(replica))) broadcastStatus(replica)
}

function waitsForSomething(replica: Pbft): boolean {
  return (
    replica.changing ||
    replica.highest > replica.executed ||
    replica.requests.size > 0 ||
    replica.ownCheckpoints.length > 0
  )
}

/** Each status names the next replica in turn as the helper, which also resends what others have signed. */
export function broadcastStatus(replica: Pbft): void {
  replica.heardAhead = false
  const { peers } = replica.host
  if (peers.length === 0) return
  const status = statusFor(replica, peers[replica.asked % peers.length] as NodeId)
  replica.asked += 1
  for (const peer of peers) replica.host.sendEagerly(peer, status)
}

export function sendStatusTo(replica: Pbft, to: NodeId): void {
  replica.host.sendEagerly(to, statusFor(replica, to))
}

function statusFor(replica: Pbft, helper: NodeId): PbftMessage {
  const viewChanges: NodeId[] = []
  if (replica.changing) {
    for (const viewChange of replica.viewChanges) {
      if (viewChange?.view === replica.view) viewChanges.push(viewChange.replica)
    }
  }
  return {
    kind: 'status',
    view: replica.view,
    changing: replica.changing,
    executed: replica.executed,
    stable: replica.lowWatermark,
    progress: progressAhead(replica),
    viewChanges,
    helper,
  }
}

/** The progress of each sequence number after the last executed one. */
function progressAhead(replica: Pbft): Uint8Array {
  const { executed, highest, highWatermark } = replica
  const ahead = new Uint8Array(Math.max(0, Math.min(highest, highWatermark) - executed))
  for (let i = 0; i < ahead.length; i += 1) {
    const entry = replica.log.get(executed + 1 + i)
    if (entry !== undefined) ahead[i] = progressOf(replica, entry)
  }
  return ahead
}

function progressOf(replica: Pbft, entry: LogEntry): number {
  const { committed, prePrepare, prepared } = entry
  if (committed !== undefined) {
    const missing = replica.batchOf(entry, committed.digest) === undefined
    return progress.committed + (missing ? batchMissing : 0)
  }
  if (prePrepare?.view !== replica.view) return progress.nothing
  const missing = replica.batchOf(entry, prePrepare.digest) === undefined ? batchMissing : 0
  const isPrepared = prepared?.prePrepare.view === replica.view
  return missing + (isPrepared ? progress.prepared : progress.prePrepared)
}
