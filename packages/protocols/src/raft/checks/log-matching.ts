import { FirstSeen } from '@quorate/properties/first-seen'
import { type Checker, type Moment, mix, type NodeId, type Violation } from '@quorate/protocol-api'
import { Entry, type RaftRecord } from '../raft.messages.ts'
import type { Raft } from '../raft.ts'

// The columns stored per entry: its term, and a hash of the entry and the previous entry's term.
const termFact = 0
const fingerprintFact = 1

/** An entry at an index where an entry of another term was seen first. */
interface Seen {
  readonly term: number
  readonly fingerprint: number
  readonly node: NodeId
  readonly event: number
}

/**
 * Log matching: if two logs contain an entry with the same index and term, then the logs are
 * identical in all entries up through it (dissertation, figure 3.2).
 *
 * Checked as it is proved, by induction: any server that appends the entry of an index and term appends the
 * same entry, after one of the same term. The whole history counts, crashed servers included.
 */
export class LogMatching implements Checker<Raft> {
  readonly property = 'log matching'
  readonly kind = 'safety'
  violation: Violation | undefined
  /** By index: the entry that was seen there first. */
  private readonly first = new FirstSeen(2)
  /** By index: the entries of other terms seen there, which are rare. */
  private readonly others = new Map<number, Seen[]>()
  /** The entries appended in the current step. */
  private readonly appended: { readonly index: number; readonly entries: readonly Entry[] }[] = []

  recorded(_id: NodeId, record: unknown): void {
    const recorded = record as RaftRecord
    if (recorded.kind === 'append') this.appended.push(recorded)
  }

  stepped(id: NodeId, node: Raft, moment: Moment): void {
    if (this.appended.length > 0) this.seeAppended(id, node, moment)
  }

  private seeAppended(id: NodeId, node: Raft, moment: Moment): void {
    for (const { index, entries } of this.appended) {
      // The previous entry may have been compacted, and then it is not compared.
      let before = index > node.discardedIndex ? node.termAt(index - 1) : undefined
      for (let i = 0; i < entries.length; i += 1) {
        const entry = entries[i] as Entry
        if (before !== undefined) this.see(id, index + i, entry, before, moment)
        before = entry.term
      }
    }
    // Pop one by one: `length = 0` would free the array's memory, which the next step would allocate again.
    while (this.appended.length > 0) this.appended.pop()
  }

  private see(id: NodeId, index: number, entry: Entry, before: number, moment: Moment): void {
    const { term } = entry
    const fingerprint = mix(Entry.hash(0, entry), before)
    if (!this.first.has(index)) {
      this.first.noteFact(index, termFact, term)
      this.first.noteFact(index, fingerprintFact, fingerprint)
      this.first.note(index, id, moment.event)
    } else if (this.first.factAt(index, termFact) !== term)
      this.seeOther(id, index, term, fingerprint, moment)
    else if (this.first.factAt(index, fingerprintFact) !== fingerprint) {
      this.report(id, index, term, this.first.nodeAt(index), this.first.eventAt(index), moment)
    }
  }

  private seeOther(
    id: NodeId,
    index: number,
    term: number,
    fingerprint: number,
    moment: Moment,
  ): void {
    const others = this.others.get(index) ?? []
    const seen = others.find((other) => other.term === term)
    if (seen === undefined) {
      const { event } = moment
      this.others.set(index, [...others, { term, fingerprint, node: id, event }])
    } else if (seen.fingerprint !== fingerprint) {
      this.report(id, index, term, seen.node, seen.event, moment)
    }
  }

  private report(
    id: NodeId,
    index: number,
    term: number,
    node: NodeId,
    event: number,
    moment: Moment,
  ): void {
    this.violation ??= {
      property: this.property,
      message: `nodes ${node} and ${id} differ in the entry at index ${index} of term ${term}, or in the term of the entry before it`,
      nodes: [node, id],
      events: [event, moment.event],
    }
  }
}
