import {
  DecodeError,
  decode,
  encode,
  list,
  type NodeId,
  natural,
  nodeId,
} from '@quorate/protocol-api'
import type { Raft } from '@quorate/protocols/raft/raft'
import { PeerCallError } from '../network/peer-calls.ts'
import type { Transport } from '../network/transport.ts'

/** The leader sends the stalled members, and a peer replies with the last index of its log. */
const method = 'members.stalled'
const Stalled = list(nodeId)
const callTimeoutMs = 5_000

/**
 * After how many checks without progress a member counts as stalled. A follower answers in order, so one that answers
 * heartbeats has nothing left to write. A silent one may merely have a slow disk.
 */
const maxChecks = { answering: 5, silent: 30 }

/** What the leader has seen of one follower. */
interface Progress {
  /** Changes whenever replication gets any further. */
  readonly position: string
  readonly round: number
  /** The checks since `position` changed, and those of them before which the follower had answered a heartbeat. */
  readonly checks: number
  readonly answeredChecks: number
}

/**
 * Finds members that are connected, but whose log does not advance. That happens if a disk hangs, or if a member keeps
 * running on an old copy of its directory, since the leader does not send acknowledged entries again. Only the leader
 * can see this, so it tells the others.
 */
export class StalledMembers {
  readonly #raft: Raft
  readonly #transport: Transport
  readonly #changed: (node: NodeId, isStalled: boolean) => void
  readonly #progress = new Map<NodeId, Progress>()
  /** The last index that each peer has reported. It shows lost entries even while nothing is written. */
  readonly #lastIndexes = new Map<NodeId, number>()
  #stalled: readonly NodeId[] = []
  /** The leader's last index at the previous check, which a healthy follower has reached by now. */
  #expectedIndex = 0

  constructor(
    raft: Raft,
    transport: Transport,
    changed: (node: NodeId, isStalled: boolean) => void,
  ) {
    this.#raft = raft
    this.#transport = transport
    this.#changed = changed
    transport.calls.serve(method, (body, from) => {
      if (from === raft.leader) this.#update(decode(Stalled, body))
      return encode(natural, raft.lastIndex)
    })
  }

  /** Call this once a second. Counting calls, and not time, keeps a pause of this process from causing a warning. */
  check(): void {
    const raft = this.#raft
    if (raft.role !== 'leader') {
      this.#progress.clear()
      this.#lastIndexes.clear()
    } else {
      const connected = this.#transport.connected()
      const followers = raft.members.filter((node) => node !== raft.leader)
      this.#update(followers.filter((node) => this.#isStalled(node, connected.includes(node))))
      for (const peer of connected) void this.#tell(peer)
    }
    this.#expectedIndex = raft.lastIndex
  }

  #isStalled(node: NodeId, isConnected: boolean): boolean {
    const { matchIndex, nextIndex, flows, acknowledgedRound } = this.#raft
    const matched = matchIndex[node] ?? 0
    const index = Math.min(matched, this.#lastIndexes.get(node) ?? matched)
    const wasStalled = this.#stalled.includes(node)
    const hasCaughtUp = index >= this.#expectedIndex
    // The leader abandons a snapshot if the follower falls silent, so a transfer is always making progress.
    if (hasCaughtUp || !isConnected || flows[node]?.state === 'snapshot') {
      this.#progress.delete(node)
      return wasStalled && !hasCaughtUp
    }
    // While the leader searches for the end of the follower's log, only nextIndex moves.
    const searched = flows[node]?.state === 'probe' ? nextIndex[node] : ''
    const position = `${matched} ${index} ${searched}`
    const round = acknowledgedRound[node] ?? 0
    const last = this.#progress.get(node)
    const isSame = last?.position === position
    const checks = isSame ? last.checks + 1 : 0
    const answeredChecks = isSame ? last.answeredChecks + Number(round > last.round) : 0
    this.#progress.set(node, { position, round, checks, answeredChecks })
    return wasStalled || answeredChecks >= maxChecks.answering || checks >= maxChecks.silent
  }

  async #tell(peer: NodeId): Promise<void> {
    try {
      const body = encode(Stalled, [...this.#stalled])
      const reply = await this.#transport.calls.call(peer, method, body, callTimeoutMs)
      this.#lastIndexes.set(peer, decode(natural, reply))
    } catch (error) {
      if (!(error instanceof PeerCallError || error instanceof DecodeError)) throw error
      this.#lastIndexes.delete(peer)
    }
  }

  #update(stalled: readonly NodeId[]): void {
    const before = this.#stalled
    this.#stalled = stalled
    for (const node of stalled) if (!before.includes(node)) this.#changed(node, true)
    for (const node of before) if (!stalled.includes(node)) this.#changed(node, false)
  }
}
