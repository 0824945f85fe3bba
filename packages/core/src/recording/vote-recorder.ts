import type { Micros, VotesSummary } from '../model/index.ts'
import type { RecordedVotes } from './family-recording.ts'

/** Films the votes that one node hears. What has not changed is the same object, which takes no more memory. */
export class VoteRecorder {
  filmed: RecordedVotes[] = []
  /** By the subject's number, with its text to compare. */
  readonly #known = new Map<number, { readonly text: string; readonly votes: VotesSummary }>()

  /** Begins a window with what is known. */
  begin(atMicros: Micros): void {
    this.filmed = [...this.#known.values()].map(({ votes }) => ({ atMicros, votes }))
  }

  look(glances: readonly VotesSummary[], atMicros: Micros): void {
    for (const glance of glances) this.#note(glance, atMicros)
    // What a node does not show any more is over.
    const oldest = glances[0]?.subject.number ?? 0
    for (const number of this.#known.keys()) if (number < oldest) this.#known.delete(number)
  }

  #note(glance: VotesSummary, atMicros: Micros): void {
    const { number } = glance.subject
    const text = JSON.stringify(glance)
    const known = this.#known.get(number)
    if (known?.text === text) return
    const votes = known ? merged(known.votes, glance) : glance
    this.#known.set(number, { text, votes })
    this.filmed.push({ atMicros, votes })
  }
}

/** The new votes, with what an earlier glance of the same period had and this one leaves out. */
function merged(before: VotesSummary, now: VotesSummary): VotesSummary {
  if (before.period.number !== now.period.number) return now
  const phases = before.phases.map((old) => {
    const phase = now.phases.find(({ name }) => name === old.name)
    return phase && JSON.stringify(phase) !== JSON.stringify(old) ? phase : old
  })
  const added = now.phases.filter(({ name }) => !before.phases.some((old) => old.name === name))
  return { ...now, phases: [...phases, ...added] }
}
