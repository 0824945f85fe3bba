import { isDeepStrictEqual } from 'node:util'
import { idText } from '../../client/entries.ts'
import type { Answers } from './machine-file.ts'
import type { MachineParts } from './machine-parts.ts'
import { allCodeOf } from './versions.ts'

/**
 * Records who may have answered from a state after this replica's last saved hash. A clean stop under load can leave
 * entries that no member has run. If all members' records show that, no caller has seen the results of those entries, and
 * changed code may run them.
 */
export class AnswerRecord {
  readonly #parts: MachineParts
  readonly #own: readonly number[]

  constructor(parts: MachineParts) {
    this.#parts = parts
    this.#own = allCodeOf(parts.machine.versions).map(({ fingerprint }) => fingerprint)
  }

  /** Whether this replica may have answered with one of these texts, or a member that can no longer be asked. */
  mayHaveAnswered(fingerprints: readonly number[]): boolean {
    const { answers } = this.#parts.file
    if (answers === undefined) return true
    const members = this.#members()
    return (
      fingerprints.some((one) => answers.fingerprints.includes(one)) ||
      answers.members.some((one) => !members.includes(one))
    )
  }

  /** The replica must not answer before this has resolved. */
  async starting(): Promise<void> {
    const { file } = this.#parts
    if (file.answers === undefined) return
    this.#save({ ...file.answers, fingerprints: union(file.answers.fingerprints, this.#own) })
    await file.written()
  }

  /**
   * A saved hash now covers all that happened before this replica started.
   * @param hasUnvouchedChanges whether it has run changed code since, which a member that has left may have answered
   */
  compared(hasUnvouchedChanges: boolean): void {
    const earlier = hasUnvouchedChanges ? (this.#parts.file.answers?.members ?? []) : []
    this.#save({ fingerprints: this.#own, members: union(earlier, this.#members()) })
  }

  /** A saved hash covers this replica's last state. */
  closed(): void {
    this.#save({ fingerprints: [], members: this.#members() })
  }

  #members(): string[] {
    return this.#parts.node.members.list().map(({ id }) => idText(id))
  }

  #save(answers: Answers): void {
    const { file } = this.#parts
    if (!isDeepStrictEqual(answers, file.answers)) file.saveAnswers(answers)
  }
}

function union<Item>(one: readonly Item[], other: readonly Item[]): Item[] {
  return [...new Set([...one, ...other])]
}
