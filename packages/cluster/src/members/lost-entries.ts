import { setTimeout as sleep } from 'node:timers/promises'
import { DecodeError, decode, encode, type NodeId } from '@quorate/protocol-api'
import {
  type LogComparison,
  type LogComparisonParts,
  LogSummary,
  SummaryRequest,
} from '@quorate/protocols/members/log-comparison'
import { MultiPaxosLogComparison } from '@quorate/protocols/members/multi-paxos-log-comparison'
import { RaftLogComparison } from '@quorate/protocols/members/raft-log-comparison'
import { MultiPaxos } from '@quorate/protocols/multi-paxos/multi-paxos'
import { Raft } from '@quorate/protocols/raft/raft'
import { Sessions } from '@quorate/state-machines/session'
import type { NodeOptions } from '../config/node-options.ts'
import type { ProcessHost } from '../host/process-host.ts'
import { PeerCallError, type PeerCalls } from '../network/peer-calls.ts'
import { afterMarking } from '../storage/marker-file.ts'
import { lastCopyError, markAsLastCopy } from './last-copy.ts'
import { NotAMemberError } from './member-identity.ts'
import { markAsOldCopy } from './old-copy.ts'

/** A node sends a `SummaryRequest`, and the peer replies with a `LogSummary`. */
const method = 'members.logSummary'
const callTimeoutMs = 5_000
/** A peer's first message may arrive before this node's own connection to that peer is open. */
const connectTimeoutMs = 500
const pauseMs = 10

export interface LostEntriesParts {
  readonly options: NodeOptions
  readonly host: ProcessHost
  readonly calls: PeerCalls
  /** Whether a member can be replaced by a new one. */
  readonly canRejoin: boolean
  readonly warn: (message: string) => void
  readonly stop: (error: Error) => void
}

/**
 * Puts a `LogComparison` in front of the node, and stops the node if the comparison shows a loss.
 * @returns undefined unless the protocol is Raft or Multi-Paxos
 */
export function watchForLostEntries(
  parts: LostEntriesParts,
): Pick<LogComparison<unknown>, 'forget'> | undefined {
  const { options, host, calls, canRejoin, warn, stop } = parts
  const warned = new Set<NodeId>()
  const stopAsOldCopy = (leader: NodeId) => {
    markAsOldCopy(options.directory)
    stop(oldCopyError(leader, options))
  }
  const stopAsLastCopy = (subject: string) => {
    const error = lastCopyError(subject, options)
    stop(afterMarking(error, () => markAsLastCopy(options.directory)))
  }
  const comparison = comparisonOf(host, {
    request: (peer, request, done) => {
      summaryOf(calls, peer, request)
        .then((summary) => host.isRunning && done(summary))
        .catch((error: Error) => host.fail(error))
    },
    deliver: (from, message) => host.deliver(from, message),
    peerLacksEntries: (peer, isLeader) => {
      if (isLeader) return stopAsLastCopy(`the leader, node ${peer},`)
      if (!warned.has(peer)) warn(incompletePeerWarning(peer))
      warned.add(peer)
    },
    // A member that cannot be replaced is better off waiting for the next leader, which sends it everything.
    lacksOwnEntries: canRejoin ? stopAsOldCopy : undefined,
  })
  if (comparison === undefined) return undefined
  host.filter = (from, message) => comparison.receive(from, message as never)
  host.acceptsSnapshot = ({ sessions }, index) => {
    const isLacking = comparison.snapshotLacksRequests({
      sessions: decode(Sessions, sessions),
      index,
    })
    if (isLacking) stopAsLastCopy("a peer's snapshot")
    return !isLacking
  }
  calls.serve(method, (body, from) =>
    encode(LogSummary, comparison.summaryFor(from, decode(SummaryRequest, body))),
  )
  return comparison
}

function comparisonOf({ node }: ProcessHost, parts: LogComparisonParts<unknown>) {
  if (node instanceof Raft) return new RaftLogComparison(node, parts)
  return node instanceof MultiPaxos ? new MultiPaxosLogComparison(node, parts) : undefined
}

async function summaryOf(
  calls: PeerCalls,
  peer: NodeId,
  request: SummaryRequest,
): Promise<LogSummary | undefined> {
  const body = encode(SummaryRequest, request)
  for (let waitedMs = 0; waitedMs < connectTimeoutMs; waitedMs += pauseMs) {
    try {
      return decode(LogSummary, await calls.call(peer, method, body, callTimeoutMs))
    } catch (error) {
      if (error instanceof DecodeError) return undefined
      if (!(error instanceof PeerCallError)) throw error
      if (error.wasSent) return undefined
    }
    await sleep(pauseMs, undefined, { ref: false })
  }
  return undefined
}

function incompletePeerWarning(peer: NodeId): string {
  return `node ${peer} lacks committed writes that this node has, and has others in their place, so this node ignores its elections and snapshots. Probably a member was started from an old copy of its directory. If the cluster stays without a leader, stop all nodes, and run 'quorate recover' on all their data directories`
}

function oldCopyError(leader: NodeId, { directory }: NodeOptions): NotAMemberError {
  return new NotAMemberError(
    `${directory} is an old copy: it lacks entries that this node has acknowledged to the leader, node ${leader}, so this node must not vote. Start it again: it then joins as a new member, and moves the old files to damaged/`,
  )
}
