import { DeferredChecker } from '@quorate/properties/deferred-checker'
import type { Checker, CheckerContext, Moment, NodeId, Output } from '@quorate/protocol-api'
import { examined } from '@quorate/protocol-api/contract/verdict'
import { Configuration, type RaftRecord, type Snapshot } from '../raft.messages.ts'
import { membersText } from './configuration-invariants.ts'

/**
 * A snapshot replaces a committed prefix of the log, so it carries the term of that prefix's last
 * entry and the last configuration in it (dissertation, §5.1). A wrong one does harm only much
 * later, when the entries that contradict it are gone.
 */
export class SnapshotsMatchLog extends DeferredChecker implements Checker {
  readonly property = 'snapshots match the log'
  examined = examined(0, 'snapshot')
  /** Configurations in any log that are not committed yet, by index and then by term. */
  private readonly appended = new Map<number, Map<number, Configuration>>()
  private readonly committed: { readonly index: number; readonly value: Configuration }[] = []
  /** Where each term begins in the committed log. */
  private readonly terms: { readonly index: number; readonly term: number }[] = []
  private commitIndex = 0
  /** False if a Byzantine node, which checkers do not observe, committed entries. */
  private isComplete = true
  private readonly initial: Configuration

  constructor({ nodes, parameters }: Pick<CheckerContext, 'nodes' | 'parameters'>) {
    super()
    const voters = parameters.initialVoters || nodes.length
    const learners = nodes.slice(voters, voters + (parameters.initialLearners ?? 0))
    this.initial = Configuration({ voters: nodes.slice(0, voters), learners, oldVoters: [] })
  }

  recorded(id: NodeId, written: unknown, moment: Moment): void {
    const record = written as RaftRecord
    if (record.kind === 'snapshot') this.check(id, record.snapshot, moment)
    if (record.kind !== 'append') return
    for (let i = 0; i < record.entries.length; i++) {
      const entry = record.entries[i]
      if (entry?.content.kind === 'configuration')
        this.recordConfiguration(record.index + i, entry.term, entry.content.configuration)
    }
  }

  output(_id: NodeId, output: Output): void {
    if (output.kind === 'committed' && output.index > this.commitIndex)
      this.commit(output.index, output.term)
  }

  private recordConfiguration(index: number, term: number, configuration: Configuration): void {
    if (index <= this.commitIndex) return
    this.appended.set(index, (this.appended.get(index) ?? new Map()).set(term, configuration))
  }

  private commit(index: number, term: number): void {
    if (index > this.commitIndex + 1) this.isComplete = false
    this.commitIndex = index
    if (this.terms.at(-1)?.term !== term) this.terms.push({ index, term })
    if (this.appended.size === 0) return
    const value = this.appended.get(index)?.get(term)
    if (value) this.committed.push({ index, value })
    this.appended.delete(index)
  }

  private check(id: NodeId, snapshot: Snapshot, { event }: Moment): void {
    if (!this.isComplete || snapshot.index > this.commitIndex) return
    this.examined = examined(this.examined.count + 1, 'snapshot')
    const wrong = this.defectOf(snapshot)
    if (!wrong) return
    const message = `node ${id} saved a snapshot at index ${snapshot.index} with ${wrong}`
    this.report(message, [id], event)
  }

  private defectOf({ index, term, configuration }: Snapshot): string | undefined {
    const committedTerm = this.terms.findLast((one) => one.index <= index)?.term
    if (term !== committedTerm) return `term ${term}, but that entry has term ${committedTerm}`
    const due = this.committed.findLast((one) => one.index <= index)?.value ?? this.initial
    if (Configuration.equal(configuration, due)) return undefined
    return `${membersText(configuration)}, but the committed log has ${membersText(due)} there`
  }
}
