import { secondsText } from '@quorate/primitives/quantity'
import { type QuorumContext, reportDelayMicros } from './commit-quorums.ts'

/**
 * Finds a node that calls an index committed while its log holds another entry there. The node may be about to store
 * the right entry, so the conflict must last.
 */
export class ConflictingCommits {
  readonly #context: QuorumContext
  readonly #suspects = new Set<string>()

  constructor(context: QuorumContext) {
    this.#context = context
  }

  /** Called after each fact of a node. */
  reported(node: string): void {
    const { facts, timeline, servers, violated } = this.#context
    const entry = this.#suspects.has(node) ? undefined : facts.replicas.conflictOf(node)
    if (!entry) return
    const sinceMicros = timeline.nowMicros
    this.#suspects.add(node)
    timeline.after(reportDelayMicros, () => {
      this.#suspects.delete(node)
      const runningSinceMicros = servers.find(({ name }) => name === node)?.runningSinceMicros
      const hasKeptRunning = runningSinceMicros !== undefined && runningSinceMicros <= sinceMicros
      if (hasKeptRunning && facts.replicas.conflictOf(node)?.term === entry.term)
        violated(
          node,
          `reported that index ${entry.index} is committed, whose entry has term ${entry.term}, but ${secondsText(reportDelayMicros)} later its log still ended in an earlier term`,
        )
    })
  }
}
