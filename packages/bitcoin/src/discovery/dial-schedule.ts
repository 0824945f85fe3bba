const firstDelayMs = 1_000
const maxDelayMs = 30_000
/** Twice what the address book holds. */
const maxEntries = 2_000

interface Attempts {
  readonly failures: number
  readonly dueMs: number
}

/** When each address may be dialled again. Times are by `performance.now`. */
export class DialSchedule {
  readonly #attempts = new Map<string, Attempts>()

  isDue(address: string): boolean {
    return (this.#attempts.get(address)?.dueMs ?? 0) <= performance.now()
  }

  failuresOf(address: string): number {
    return this.#attempts.get(address)?.failures ?? 0
  }

  /** No node of this network has answered, or it had no free slot. The delay doubles with each failure in a row. */
  failed(address: string, limitMs = maxDelayMs): void {
    const failures = this.failuresOf(address)
    this.#set(address, failures + 1, Math.min(firstDelayMs * 2 ** failures, limitMs))
  }

  /** A connection to a node of this network has ended. */
  ended(address: string, delayMs = firstDelayMs): void {
    this.#set(address, 0, delayMs)
  }

  reset(): void {
    this.#attempts.clear()
  }

  #set(address: string, failures: number, delayMs: number): void {
    this.#attempts.delete(address)
    this.#attempts.set(address, { failures, dueMs: performance.now() + delayMs })
    const [oldest] = this.#attempts.keys()
    if (this.#attempts.size > maxEntries) this.#attempts.delete(oldest as string)
  }
}
