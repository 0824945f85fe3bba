import { equalBytes } from '@quorate/primitives/equal-bytes'
import {
  bool,
  bytes,
  type Infer,
  list,
  type NodeId,
  natural,
  option,
  struct,
} from '@quorate/protocol-api'
import { lacksRequests, type RequestRun } from '@quorate/state-machines/lost-sessions'
import { EntryId } from './entry-id.ts'

/**
 * The last request of each of the clients that have written last. Sessions outlast compaction, so any peer can tell
 * whether these requests have run. One client is not enough, since it may have gone on writing in another history.
 */
const LastRequests = list(struct({ client: natural, sequence: natural, lastUsed: natural }))
type LastRequests = Infer<typeof LastRequests>

/** What a node tells a peer whose summary it wants. */
export const SummaryRequest = struct({ commitIndex: natural, lastRequests: LastRequests })
export type SummaryRequest = Infer<typeof SummaryRequest>

/** The answer to a `SummaryRequest`. */
export const LogSummary = struct({
  /** From each of these indexes on, no entry of an earlier term is committed. They outlast compaction. */
  termStarts: list(EntryId),
  /** The hash of the entry at the peer's commit index, if this node has that entry and knows it to be committed. */
  committedDigest: option(bytes),
  lastRequests: LastRequests,
  /** Whether this node has applied another entry in place of one of the peer's last requests. */
  lacksLastRequest: bool,
  /** Set if the node leads. */
  leader: option(
    struct({
      term: natural,
      lastIndex: natural,
      /** The hash of the entry at the peer's commit index, unless that entry is compacted. */
      digest: option(bytes),
      /** The last entry that the peer has acknowledged in this term. Its term is 0 if it is compacted. */
      acknowledged: option(EntryId),
    }),
  ),
})
export type LogSummary = Infer<typeof LogSummary>

/** The sessions of a state that has applied the entries up to `index`. */
export type AppliedSessions = Parameters<typeof lacksRequests>[0]

export interface LogComparisonParts<Message> {
  /** Gets a peer's summary, and calls `done` later. */
  request(
    peer: NodeId,
    request: SummaryRequest,
    done: (summary: LogSummary | undefined) => void,
  ): void
  /** Hands a message to the protocol. */
  deliver(from: NodeId, message: Message): void
  /** A peer lacks committed entries that this node has, so its message was dropped. */
  peerLacksEntries(peer: NodeId, isLeader: boolean): void
  /** This node lacks entries that it has acknowledged to the leader. Without this function, it goes on. */
  readonly lacksOwnEntries: ((leader: NodeId) => void) | undefined
}

const maxTermStarts = 1_000
const maxLastRequests = 64

/**
 * Finds lost entries before the protocol builds on the loss. Raft and Multi-Paxos assume that a disk never goes back in
 * time. If a member starts from an old copy of its directory, it lacks entries that it has acknowledged, and it may
 * help to elect a leader that lacks committed entries.
 *
 * So a node compares its log with that of each new leader or candidate, and holds that peer's messages meanwhile. Every
 * test is a statement that stays true in a correct run, however late it is checked. Crashes and delays therefore cause
 * no false alarm. The class only delays and drops messages, so it cannot weaken the protocol's own guarantees.
 */
export abstract class LogComparison<Message> {
  readonly #parts: LogComparisonParts<Message>
  /** The first index of each term, as far as this node has seen it or a leader has reported it. */
  readonly #termStarts = new Map<number, number>()
  /** For each peer, the term in which it was last compared as a leader. */
  readonly #comparedTerms = new Map<NodeId, number>()
  /** For each peer, the other occasion on which it was last compared. */
  readonly #comparedOccasions = new Map<NodeId, string>()
  /** The messages of each peer whose summary is awaited. */
  readonly #held = new Map<NodeId, Message[]>()

  constructor(parts: LogComparisonParts<Message>) {
    this.#parts = parts
  }

  /** Passes a message on to the protocol: now, after a comparison, or never. */
  receive(from: NodeId, message: Message): void {
    this.noteTermStarts()
    const held = this.#held.get(from)
    if (held !== undefined) return void held.push(message)
    const term = this.leaderTermOf(message)
    if (term !== undefined && term >= this.term) {
      if (this.contradicts(message)) return this.#parts.peerLacksEntries(from, true)
      if (term > (this.#comparedTerms.get(from) ?? 0))
        return this.#compare(from, message, () => this.#comparedTerms.set(from, term))
    }
    const occasion = this.occasionOf(message)
    if (occasion !== undefined && occasion !== this.#comparedOccasions.get(from))
      return this.#compare(from, message, () => this.#comparedOccasions.set(from, occasion))
    this.#parts.deliver(from, message)
  }

  /** Call this for each new connection. A virtual machine may have been reset to a snapshot, with its memory. */
  forget(peer: NodeId): void {
    this.#comparedTerms.delete(peer)
    this.#comparedOccasions.delete(peer)
  }

  summaryFor(peer: NodeId, { commitIndex, lastRequests }: SummaryRequest): LogSummary {
    this.noteTermStarts()
    const { term, lastIndex } = this
    const digest = this.digestAt(commitIndex)
    return {
      termStarts: [...this.#termStarts].map(([term, index]) => ({ index, term })),
      committedDigest: commitIndex <= (this.lastCommitted?.index ?? 0) ? digest : undefined,
      lastRequests: this.#lastRequests,
      lacksLastRequest: this.#lacksAny(lastRequests),
      leader: this.isLeader
        ? { term, lastIndex, digest, acknowledged: this.acknowledgedBy(peer) }
        : undefined,
    }
  }

  /** Whether a peer's snapshot lacks requests that this node knows to be committed. This needs no summary. */
  snapshotLacksRequests(snapshot: AppliedSessions): boolean {
    return lacksRequests(snapshot, [...this.applied.sessions, ...this.unappliedRuns()])
  }

  protected abstract get term(): number
  protected abstract get isLeader(): boolean
  protected abstract get lastIndex(): number
  /** The last entry that this node knows to be committed; undefined if it cannot be compared. */
  protected abstract get lastCommitted(): EntryId | undefined
  protected abstract get applied(): AppliedSessions
  /** The hash of an entry; undefined if the log does not have it. */
  protected abstract digestAt(index: number): Uint8Array | undefined
  /** Calls `noteTermStart` for what this node has learnt since the last call. */
  protected abstract noteTermStarts(): void
  /** The term of a message that only a leader sends; undefined for other messages. */
  protected abstract leaderTermOf(message: Message): number | undefined
  /** Names another message that calls for a comparison. Messages with the same name share one comparison. */
  protected abstract occasionOf(message: Message): string | undefined

  /** Whether a message of the current leader shows by itself that the leader lacks a committed entry. */
  protected contradicts(_message: Message): boolean {
    return false
  }

  /** By client, the committed requests that this node has not applied yet, but that are certain to run. */
  protected unappliedRuns(): [number, RequestRun][] {
    return []
  }

  protected acknowledgedBy(_peer: NodeId): EntryId | undefined {
    return undefined
  }

  /** Whether this node lacks an entry that it has acknowledged in this term. */
  protected hasLost(_acknowledged: EntryId, _term: number): boolean {
    return false
  }

  protected noteTermStart({ index, term }: EntryId): void {
    const starts = this.#termStarts
    starts.set(term, Math.min(index, starts.get(term) ?? index))
    if (starts.size > maxTermStarts)
      starts.delete([...starts.keys()].reduce((left, right) => Math.min(left, right)))
  }

  #compare(peer: NodeId, message: Message, markCompared: () => void): void {
    const held = [message]
    this.#held.set(peer, held)
    const { term, lastCommitted } = this
    const request = { commitIndex: lastCommitted?.index ?? 0, lastRequests: this.#lastRequests }
    this.#parts.request(peer, request, (summary) => {
      this.#held.delete(peer)
      if (summary === undefined) return
      // A deposed leader may lack what its successors have committed.
      const leader = summary.leader && summary.leader.term >= term ? summary.leader : undefined
      if (this.#hasOtherHistory(lastCommitted, { ...summary, leader }))
        return this.#parts.peerLacksEntries(peer, leader !== undefined)
      const { lacksOwnEntries } = this.#parts
      if (lacksOwnEntries && leader?.acknowledged && this.hasLost(leader.acknowledged, leader.term))
        return lacksOwnEntries(peer)
      if (leader) for (const start of summary.termStarts) this.noteTermStart(start)
      markCompared()
      for (const next of held) this.receive(peer, next)
    })
  }

  #hasOtherHistory(committed: EntryId | undefined, summary: LogSummary): boolean {
    const { termStarts, committedDigest, leader, lacksLastRequest, lastRequests } = summary
    if (committed !== undefined) {
      if (termStarts.some(({ index, term }) => index <= committed.index && term > committed.term))
        return true
      if (leader && leader.lastIndex < committed.index) return true
      // A member that has forgotten its vote can give a term a second leader, so equal terms prove nothing.
      const own = this.digestAt(committed.index)
      const theirs = leader?.digest ?? committedDigest
      // If the logs agree and the sessions do not, then one store is wrong, which the comparison of stores finds.
      if (own !== undefined && theirs !== undefined) return !equalBytes(own, theirs)
    }
    return lacksLastRequest || this.#lacksAny(lastRequests)
  }

  get #lastRequests(): LastRequests {
    return [...this.applied.sessions]
      .map(([client, { sequence, lastUsed }]) => ({ client, sequence, lastUsed }))
      .filter(({ lastUsed }) => lastUsed > 0)
      .sort((left, right) => right.lastUsed - left.lastUsed)
      .slice(0, maxLastRequests)
  }

  #lacksAny(requests: LastRequests): boolean {
    return lacksRequests(
      this.applied,
      requests.map((request) => [request.client, request]),
    )
  }
}
