import { decode, encode, type NodeId } from '@quorate/protocol-api'
import type { KnownMembers } from '@quorate/protocols/members/known-members'
import { MemberTable } from '@quorate/protocols/members/member-identity'
import type { Raft } from '@quorate/protocols/raft/raft'
import { AddressBook } from '@quorate/protocols/raft/raft.messages'
import type { ProcessHost } from '../host/process-host.ts'
import type { Transport } from '../network/transport.ts'
import { internalRequest } from './internal-request.ts'
import type { MemberSearch } from './member-search.ts'
import {
  activeEntries,
  applyChange,
  type Change,
  type Changed,
  type Health,
  withMoves,
} from './member-table.ts'
import { MembershipError } from './membership.ts'

/** How long the leader waits for one entry to be committed. */
export const commitTimeoutMs = 4_000
/** A learner that lags by at most this many entries may be promoted. */
const maxLearnerLag = 1_000

/**
 * Replicates the member table as Raft's address book. A membership change only commits a new table. The
 * leader then reconciles Raft's configuration with it, so a change completes even if the leader that
 * accepted it crashes.
 */
export class RaftMembership implements Health {
  readonly raft: Raft
  readonly #host: ProcessHost
  readonly #transport: Transport
  readonly #known: KnownMembers
  readonly #search: MemberSearch

  constructor(
    raft: Raft,
    { host, transport }: { readonly host: ProcessHost; readonly transport: Transport },
    known: KnownMembers,
    search: MemberSearch,
  ) {
    this.raft = raft
    this.#host = host
    this.#transport = transport
    this.#known = known
    this.#search = search
  }

  isRunning(node: NodeId): boolean {
    return node === this.#host.self || this.#transport.connected().includes(node)
  }

  isVoting(node: NodeId): boolean {
    return this.raft.isVoter(node)
  }

  hasCaughtUp(node: NodeId): boolean {
    const { matchIndex, commitIndex } = this.raft
    return (
      this.isRunning(node) && (matchIndex[node] ?? 0) >= Math.max(1, commitIndex - maxLearnerLag)
    )
  }

  /** @throws MembershipError; with `no leader`, the change may be tried again */
  async change(change: Change): Promise<Changed> {
    if (!this.#leads) throw new MembershipError('no leader')
    const changed = applyChange(this.#table(), change, this, this.#search.moves())
    const outcome = await this.#commit(changed.table)
    if (outcome?.kind !== 'done') throw new MembershipError(outcome ? 'no leader' : 'timed out')
    return changed
  }

  /**
   * On the leader, commits the addresses of members that have moved, or else takes Raft's configuration one step
   * towards the member table. A failed step is retried on the next call.
   */
  async reconcile(): Promise<void> {
    const { raft } = this
    const table = this.#table()
    if (!this.#leads) return
    const moved = withMoves(table, this.#search.moves())
    if (moved) await this.#commit({ ...moved, version: table.version + 1 })
    if (moved || table.version === 0 || raft.isJoint || raft.commitIndex < raft.configurationIndex)
      return
    const entries = activeEntries(table)
    const voters = entries
      .filter(
        ({ node, role }) => role === 'voter' && (this.isVoting(node) || this.hasCaughtUp(node)),
      )
      .map(({ node }) => node)
    const learners = entries.map(({ node }) => node).filter((node) => !voters.includes(node))
    const present = raft.configuration
    if (raft.change || !isSame(voters, present.voters) || !isSame(learners, present.learners)) {
      await internalRequest(this.#host, { kind: 'configure', voters, learners }, commitTimeoutMs)
    } else if (entries.length < table.entries.length) {
      // Only now are the votes of the leaving members no longer needed.
      await this.#commit({ ...table, version: table.version + 1, entries })
    }
  }

  /** Whether this node leads, and has applied all that earlier leaders committed. */
  get #leads(): boolean {
    return this.raft.role === 'leader' && this.raft.lastApplied >= this.raft.termStart
  }

  #table(): MemberTable {
    const book = this.raft.addressBook
    if (book && book.version > this.#known.identity.table.version)
      this.#known.adopt(decode(MemberTable, book.content))
    return this.#known.identity.table
  }

  async #commit(table: MemberTable) {
    const book = AddressBook({ version: table.version, content: encode(MemberTable, table) })
    const outcome = await internalRequest(
      this.#host,
      { kind: 'addressBook', book },
      commitTimeoutMs,
    )
    if (outcome?.kind === 'done') this.#known.adopt(table)
    return outcome
  }
}

function isSame(left: readonly NodeId[], right: readonly NodeId[]): boolean {
  return left.join() === right.join()
}
