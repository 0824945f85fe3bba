import { isDeepStrictEqual } from 'node:util'
import { BadRequestError } from '../../client/client-errors.ts'
import { selectFrom } from '../values/read-only.ts'
import type { MachineCoordinator } from './machine-coordinator.ts'
import { Previews } from './previews.ts'
import type { Version } from './versions.ts'
import type { VouchedAnswers } from './vouched-answers.ts'

type Select<Result> = (state: never) => Result

/** A reader's value, or why it has none: it depends on a switch that is yet to come, or nothing vouches for the state. */
export type Selected<Result> = { readonly value: Result } | 'undecided' | 'unvouched'

/**
 * Runs readers. Until the cluster has switched to this release's version, a reader without a function for the old state
 * gets a preview of the migration.
 */
export class ReadCalls {
  readonly #coordinator: MachineCoordinator
  readonly #previews: Previews
  readonly #answers: VouchedAnswers

  constructor(coordinator: MachineCoordinator, answers: VouchedAnswers) {
    this.#answers = answers
    this.#coordinator = coordinator
    this.#previews = new Previews(coordinator)
  }

  /**
   * A copy of what `select` picks from a state that has every command which has run here so far.
   * @param previous takes its place while an earlier version runs
   * @throws Error if the migration fails, RefusedError if the value must wait for a switch that does not come in time,
   * and what the function throws
   */
  async select<Result>(select: Select<Result>, previous?: Select<Result>): Promise<Result> {
    const coordinator = this.#coordinator
    const { machine } = coordinator
    let deadlineMs: number | undefined
    for (;;) {
      const { version } = machine
      const selected = await this.trySelect(select, previous)
      if (selected === 'unvouched') throw await coordinator.refusal('read', this.#answers.reason)
      if (selected !== 'undecided') return selected.value
      deadlineMs ??= performance.now() + coordinator.timeoutMs
      if (!(await coordinator.until(() => machine.version !== version, deadlineMs)))
        throw await coordinator.refusal(
          'read',
          `its result depends on the time or the random numbers that migrate gets at the switch, and ${coordinator.rollout.reasonToWait}. To read the old state until then, give read() the option 'previous'`,
        )
    }
  }

  /** Like `select`, but does not wait for a switch. */
  async trySelect<Result>(
    select: Select<Result>,
    previous?: Select<Result>,
  ): Promise<Selected<Result>> {
    if (typeof select !== 'function')
      throw new BadRequestError(
        'read and observe need a function that selects from the state, such as (state) => state',
      )
    const selectNow = () => this.#selectNow(select, previous)
    if (!this.#answers.mustWait) return await selectNow()
    return (await this.#answers.read(selectNow))?.value ?? 'unvouched'
  }

  async #selectNow<Result>(
    select: Select<Result>,
    previous?: Select<Result>,
  ): Promise<Selected<Result>> {
    const { machine } = this.#coordinator
    const needed = machine.commandsRun
    for (let hasWaited = false; ; hasWaited = true) {
      const isEarly = previous !== undefined && machine.version !== machine.newest
      const target = isEarly ? (machine.versions.at(-2) as Version) : machine.newest
      const states = this.#previews.statesAt(target, needed)
      if (states) {
        const selected = this.#commonValue(states, isEarly ? previous : select)
        // The preview may be of a later state than the one at which the reader was called.
        const mustWait = hasWaited && this.#answers.mustWait
        return mustWait && !(await this.#answers.vouched()) ? 'unvouched' : selected
      }
      await this.#previews.copy(target)
    }
  }

  /** What the reader picks from each of the states, if that is the same. @throws if it throws for all of them */
  #commonValue<Result>(states: readonly object[], select: Select<Result>): Selected<Result> {
    const errors: unknown[] = []
    const values: Result[] = []
    for (const state of states) {
      try {
        values.push(selectFrom(state as never, select, this.#warnOfChange))
      } catch (error) {
        errors.push(error)
      }
    }
    if (values.length === 0) throw errors[0]
    const value = values[0] as Result
    const isCommon = errors.length === 0 && values.every((one) => isDeepStrictEqual(one, value))
    return isCommon ? { value } : 'undecided'
  }

  readonly #warnOfChange = (): void => {
    const message =
      'a reader tried to change the state, as sort() does, so it was given a slow copy of all of it: copy what you change'
    this.#coordinator.report({ kind: 'machine', level: 'warning', message })
  }
}
