import type { Holders } from '@quorate/properties/holders'
import type {
  Checker,
  CheckerContext,
  Moment,
  NodeId,
  Output,
  Violation,
} from '@quorate/protocol-api'
import type { Configuration, Entry, RaftRecord } from '../raft.messages.ts'
import type { Raft } from '../raft.ts'

/**
 * When an entry is first committed, a majority of the voters has it on disk; in joint consensus, a majority
 * of the old voters too (dissertation, §3.5, §3.8, §4.3). The check inspects the disks and ignores the
 * leader's count, so it catches a leader that counts a wrong acknowledgement or a learner.
 */
export class QuorumOnDisk implements Checker<Raft> {
  readonly property = 'quorum on disk'
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly holders: Holders
  private readonly byzantine: ReadonlySet<NodeId>
  /** The nodes as last seen, for their current configurations. */
  private readonly nodes: (Raft | undefined)[] = []

  /** @param holders records which disks hold which entries, for other checkers */
  constructor(holders: Holders, { byzantine }: Pick<CheckerContext, 'byzantine'>) {
    this.holders = holders
    this.byzantine = byzantine
  }

  stepped(id: NodeId, node: Raft): void {
    if (this.nodes[id] !== node) this.nodes[id] = node
  }

  written(id: NodeId, record: unknown): void {
    const written = record as RaftRecord
    if (written.kind !== 'append') return
    const { index, entries } = written
    for (let i = 0; i < entries.length; i += 1) {
      this.holders.note(index + i, (entries[i] as Entry).term, id)
    }
  }

  output(id: NodeId, output: Output, moment: Moment): void {
    if (output.kind !== 'committed' || output.index <= this.holders.forgottenThrough) return
    const { index, term } = output
    const configuration = this.nodes[id]?.configuration
    if (configuration !== undefined) this.judge(id, index, term, configuration, moment)
    this.holders.forgetThrough(index)
  }

  private judge(
    id: NodeId,
    index: number,
    term: number,
    { voters, oldVoters }: Configuration,
    moment: Moment,
  ): void {
    const lacking = this.lacksMajority(index, term, voters)
      ? voters
      : oldVoters.length > 0 && this.lacksMajority(index, term, oldVoters)
        ? oldVoters
        : undefined
    if (lacking === undefined || this.violation) return
    const have = lacking.filter((voter) => this.has(index, term, voter))
    const who = have.length === 0 ? 'none' : `only ${have.join(', ')}`
    this.violation = {
      property: this.property,
      message: `node ${id} committed entry ${index} of term ${term}, which ${who} of the voters ${lacking.join(', ')} had on disk`,
      nodes: [id, ...lacking.filter((node) => node !== id && !have.includes(node))],
      events: [moment.event],
    }
  }

  private lacksMajority(index: number, term: number, voters: readonly NodeId[]): boolean {
    let count = 0
    for (const voter of voters) if (this.has(index, term, voter)) count += 1
    return 2 * count <= voters.length
  }

  /** A Byzantine server's disk is unknown, so it counts as holding every entry. */
  private has(index: number, term: number, voter: NodeId): boolean {
    return this.holders.has(index, term, voter) || this.byzantine.has(voter)
  }
}
