/** The model of the data: which keys a read must return, and which it must not. */
export class Writes {
  #sent = 0
  #acknowledged: number[] = []
  /** Writes that were sent after a backup that has been restored. */
  readonly #undone = new Set<number>()

  /** Sends a write of a new key, and records it if it is acknowledged. */
  async send(write: (key: string) => Promise<unknown>): Promise<void> {
    const number = this.#sent++
    // An answer that arrives after a restore belongs to the old cluster's list.
    const acknowledged = this.#acknowledged
    await write(keyOf(number))
    acknowledged.push(number)
  }

  /** Runs a linearizable read of all keys. @returns what is wrong with its result, if anything */
  async check(read: () => Promise<readonly string[]>): Promise<string | undefined> {
    const expected = this.#acknowledged.map(keyOf)
    const found = new Set(await read())
    const lost = expected.filter((key) => !found.has(key))
    if (lost.length > 0)
      return `lacks ${lost.length} of ${expected.length} acknowledged writes, such as ${lost[0]}`
    const revived = [...this.#undone].map(keyOf).find((key) => found.has(key))
    return revived && `has ${revived}, which was written after the restored backup`
  }

  /** Runs a backup. @returns the function to call when that backup is restored */
  async backUp(backup: () => Promise<unknown>): Promise<() => void> {
    const before = [...this.#acknowledged]
    await backup()
    const firstAfter = this.#sent
    return () => {
      this.#acknowledged = before
      for (let number = firstAfter; number < this.#sent; number++) this.#undone.add(number)
    }
  }
}

export const keyPrefix = 'write-'

const keyOf = (number: number) => `${keyPrefix}${number}`
