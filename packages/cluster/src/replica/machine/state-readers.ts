import { setImmediate as nextTurn } from 'node:timers/promises'
import { sliceMs } from '@quorate/operating-system/time-slices'
import { withoutPauses } from '@quorate/state-machines/pieces'

/** A computation that reads the whole state, in steps. */
export class StateReader<T> {
  isDone = false
  /** The time that its steps have taken. */
  costMs = 0
  readonly #steps: Generator<void, T>
  #outcome: { readonly value: T } | { readonly error: unknown } | undefined
  #stepsTaken = 0
  #finished: Promise<void> | undefined

  constructor(steps: Generator<void, T>) {
    this.#steps = steps
  }

  step(): void {
    if (this.isDone) return
    const startMs = performance.now()
    try {
      const { done, value } = this.#steps.next()
      if (done) this.#outcome = { value }
    } catch (error) {
      this.#outcome = { error }
    }
    this.#stepsTaken += 1
    this.isDone = this.#outcome !== undefined
    this.costMs += performance.now() - startMs
  }

  /** Takes the steps that are left. @throws what the computation has thrown */
  *finishing(): Generator<void, T> {
    for (this.step(); this.#outcome === undefined; this.step()) yield
    if ('error' in this.#outcome) throw this.#outcome.error
    return this.#outcome.value
  }

  /** Takes the steps that are left, in time slices. @throws what the computation has thrown */
  async result(): Promise<T> {
    if (!this.isDone) await this.finished()
    return withoutPauses(this.finishing())
  }

  /** However many callers wait, it takes one time slice in each turn of the event loop. */
  finished(): Promise<void> {
    this.#finished ??= this.#finish()
    return this.#finished
  }

  async #finish(): Promise<void> {
    while (!this.isDone) {
      const before = this.#stepsTaken
      await nextTurn()
      // The writer of a snapshot takes steps too.
      if (this.#stepsTaken > before) continue
      const endMs = performance.now() + sliceMs
      do this.step()
      while (!this.isDone && performance.now() < endMs)
    }
  }
}

/** Commands change the state in place, so a snapshot or a hash must be complete before the next one runs. */
export class StateReaders {
  readonly #pending: StateReader<unknown>[] = []

  start<T>(steps: Generator<void, T>): StateReader<T> {
    const reader = new StateReader(steps)
    reader.step()
    if (!reader.isDone) this.#pending.push(reader)
    return reader
  }

  /** Whether the state may change now. */
  get areDone(): boolean {
    while (this.#pending[0]?.isDone) this.#pending.shift()
    return this.#pending.length === 0
  }

  /** Completes the readers in time slices. */
  async finished(): Promise<void> {
    while (!this.areDone) await this.#pending[0]?.finished()
  }

  finishNow(): void {
    while (!this.areDone) this.#pending[0]?.step()
  }
}
