import type { Micros, VotesSummary } from '@quorate/protocol-api'
import type { RecordedVotes } from './family-recording.ts'

/** Records the votes that one node receives. Unchanged phases share one object, to save memory. */
export class VoteRecorder {
  recorded: RecordedVotes[] = []
  /** The latest votes on each subject, with their JSON for comparison. */
  readonly #known = new Map<number, { readonly text: string; readonly votes: VotesSummary }>()

  /** Starts a new window with the votes received so far. */
  begin(atMicros: Micros): void {
    this.recorded = [...this.#known.values()].map(({ votes }) => ({ atMicros, votes }))
  }

  observe(summaries: readonly VotesSummary[], atMicros: Micros): void {
    for (const summary of summaries) this.#recordSummary(summary, atMicros)
    // Forget the decisions that the node no longer reports.
    const oldest = summaries[0]?.subject.number ?? 0
    for (const number of this.#known.keys()) if (number < oldest) this.#known.delete(number)
  }

  #recordSummary(summary: VotesSummary, atMicros: Micros): void {
    const { number } = summary.subject
    const text = JSON.stringify(summary)
    const known = this.#known.get(number)
    if (known?.text === text) return
    const votes = known ? merged(known.votes, summary) : summary
    this.#known.set(number, { text, votes })
    this.recorded.push({ atMicros, votes })
  }
}

/** The new votes, plus the phases that they omit but an earlier summary of the same period had. */
function merged(before: VotesSummary, now: VotesSummary): VotesSummary {
  if (before.period.number !== now.period.number) return now
  const phases = before.phases.map((old) => {
    const phase = now.phases.find(({ name }) => name === old.name)
    return phase && JSON.stringify(phase) !== JSON.stringify(old) ? phase : old
  })
  const added = now.phases.filter(({ name }) => !before.phases.some((old) => old.name === name))
  return { ...now, phases: [...phases, ...added] }
}
