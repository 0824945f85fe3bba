import { type Micros, microsPerSecond } from '@quorate/protocol-api'

/** A node that always has some work must still be checked. */
const maxHeldMicros = microsPerSecond

/** A node at the end of a step. */
interface StepEnd {
  readonly nowMicros: Micros
  /** Whether it has asynchronous work under way, and its log ends in an old term. */
  readonly mayReplaceEntries: boolean
  readonly waitsForDisk: boolean
}

/**
 * The facts about a node's log that do not count yet. A crash may undo what the node has said in an unfinished step.
 * And a follower with a stale entry may report a commit first, and only then await the write of the entry that it means.
 */
export class HeldFacts {
  #ofStep: string[] | undefined
  #commits: { readonly text: string; readonly atMicros: Micros }[] = []
  /** The latest time at which the node was seen to wait for a slow disk, or to be paused. */
  #waitedMicros: Micros = 0
  #waitsForDisk = false

  beginStep(): void {
    this.#ofStep = []
  }

  /** @returns false if the fact counts at once */
  hold(text: string): boolean {
    const isAboutLog = /^(stored|committed|applied) /.test(text)
    if (isAboutLog) this.#ofStep?.push(text)
    return isAboutLog && this.#ofStep !== undefined
  }

  /** @returns the facts that count from now on */
  endStep({ nowMicros, mayReplaceEntries, waitsForDisk }: StepEnd): string[] {
    const ofStep = this.#ofStep ?? []
    this.#ofStep = undefined
    if (waitsForDisk || this.#waitsForDisk) this.#waitedMicros = nowMicros
    this.#waitsForDisk = waitsForDisk
    if (!mayReplaceEntries && this.#commits.length === 0) return ofStep
    const stored = ofStep.filter((text) => text.startsWith('stored '))
    for (const text of ofStep)
      if (!text.startsWith('stored ')) this.#commits.push({ text, atMicros: nowMicros })
    const young = this.#commits.findIndex(
      ({ atMicros }) => nowMicros - Math.max(atMicros, this.#waitedMicros) < maxHeldMicros,
    )
    const count = mayReplaceEntries && young >= 0 ? young : this.#commits.length
    return [...stored, ...this.#commits.splice(0, count).map(({ text }) => text)]
  }

  resumed(nowMicros: Micros): void {
    this.#waitedMicros = nowMicros
  }

  clear(): void {
    this.#ofStep = undefined
    this.#commits = []
    this.#waitsForDisk = false
  }
}
