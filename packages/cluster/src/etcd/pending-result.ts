import { failures } from '../wire/method.ts'

/**
 * What a state machine returns for a command that it will run later. It stands in the client's session until then, so a
 * retry waits for the same result. It has no bytes, and must never be saved or sent.
 */
export class PendingResult extends Uint8Array {
  result: Uint8Array | undefined
  #waiters: ((result: Uint8Array) => void)[] | undefined

  settle(result: Uint8Array): void {
    this.result = result
    for (const wake of this.#waiters ?? []) wake(result)
    this.#waiters = undefined
  }

  /** @throws CallError at the deadline */
  async settled(deadlineMs: number): Promise<Uint8Array> {
    if (this.result) return this.result
    return await new Promise((resolve, reject) => {
      const leftMs = Math.max(0, deadlineMs - performance.now())
      const timer = setTimeout(() => reject(failures.timedOut()), leftMs).unref()
      this.#waiters ??= []
      this.#waiters.push((result) => {
        clearTimeout(timer)
        resolve(result)
      })
    })
  }
}
