import { encode } from '@quorate/protocol-api'
import { type MultiPaxos, type MultiPaxosMessage, Value } from '../multi-paxos/multi-paxos.ts'
import type { EntryId } from './entry-id.ts'
import { type AppliedSessions, LogComparison, type LogComparisonParts } from './log-comparison.ts'

/**
 * Checks at run time that a leader has recovered every chosen value (P2c). A replica never replaces an executed slot,
 * so it would otherwise differ from the others without noticing, until a snapshot replaced its state.
 *
 * A replica requests the slots that it lacks, so an old copy of a directory catches up by itself.
 */
export class MultiPaxosLogComparison extends LogComparison<MultiPaxosMessage> {
  readonly #node: MultiPaxos
  #notedBallot = 0

  constructor(node: MultiPaxos, parts: LogComparisonParts<MultiPaxosMessage>) {
    super(parts)
    this.#node = node
  }

  protected get term(): number {
    return this.#node.promised
  }

  protected get isLeader(): boolean {
    return this.#node.role === 'leader'
  }

  protected get lastIndex(): number {
    return this.#node.lastSlot
  }

  /** An executed value was chosen in its own ballot or before. A snapshot does not say in which ballots it was chosen. */
  protected get lastCommitted(): EntryId | undefined {
    const index = this.#node.executedSlot
    const pvalue = this.#node.pvalueAt(index)
    return pvalue && { index, term: pvalue.ballot }
  }

  protected get applied(): AppliedSessions {
    return { sessions: this.#node.sessions, index: this.#node.executedSlot }
  }

  protected digestAt(slot: number): Uint8Array | undefined {
    const pvalue = this.#node.pvalueAt(slot)
    return pvalue && this.#node.host.hash(encode(Value, pvalue.value))
  }

  /** Phase 1 has shown the leader that no earlier ballot can choose a value beyond the slots that it has recovered. */
  protected noteTermStarts(): void {
    const { ballot, recoveredThrough } = this.#node
    if (!this.isLeader || ballot === this.#notedBallot) return
    this.#notedBallot = ballot
    this.noteTermStart({ index: recoveredThrough + 1, term: ballot })
  }

  protected leaderTermOf(message: MultiPaxosMessage): number | undefined {
    return message.kind === 'accept' ? message.ballot : undefined
  }

  /** Phase 1 leaves out the slots that the candidate has executed, and any node may send a snapshot to a candidate. */
  protected occasionOf(message: MultiPaxosMessage): string | undefined {
    if (message.kind === 'prepare' && this.#node.executedSlot > 0)
      return `candidate with ballot ${message.ballot}`
    return message.kind === 'snapshot' ? `snapshot of slot ${message.slot}` : undefined
  }
}
