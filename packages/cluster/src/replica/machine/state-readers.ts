import { withoutPauses } from '@quorate/core/machines'
import { inSlices } from '../../runtime/time-slices.ts'

/** A computation that reads the whole state, in steps. */
export class StateReader<T> {
  isDone = false
  /** The time that its steps have taken. */
  costMs = 0
  readonly #steps: Generator<void, T>
  #outcome: { readonly value: T } | { readonly error: unknown } | undefined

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
    return this.isDone ? withoutPauses(this.finishing()) : await inSlices(this.finishing())
  }
}

/**
 * Commands change the state in place, so a snapshot or a hash must be complete before the next one runs. The node
 * holds that command back and goes on with its heartbeats, which a large state would otherwise delay.
 */
export class StateReaders {
  #pending: StateReader<unknown>[] = []

  start<T>(steps: Generator<void, T>): StateReader<T> {
    const reader = new StateReader(steps)
    reader.step()
    if (!reader.isDone) this.#pending.push(reader)
    return reader
  }

  /** @returns whether the state may change now */
  workFor(durationMs: number): boolean {
    if (this.#pending.length === 0) return true
    const endMs = performance.now() + durationMs
    for (const reader of this.#pending)
      while (!reader.isDone && performance.now() < endMs) reader.step()
    this.#pending = this.#pending.filter(({ isDone }) => !isDone)
    return this.#pending.length === 0
  }
}
