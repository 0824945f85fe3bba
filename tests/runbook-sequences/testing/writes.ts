export type Entry = readonly [key: string, value: string]

/** The model of the data: which keys and values a read must return, and which it must not. */
export class Writes {
  #sent = 0
  #acknowledged: number[] = []
  /** Writes that were sent after a backup that has been restored. */
  readonly #undone = new Set<number>()

  /** Sends a write of a new key, and records it if it is acknowledged. */
  async send(write: (key: string, value: string) => Promise<unknown>): Promise<void> {
    const number = this.#sent++
    // An answer that arrives after a restore belongs to the old cluster's list.
    const acknowledged = this.#acknowledged
    await write(keyOf(number), valueFor(keyOf(number)))
    acknowledged.push(number)
  }

  /** Runs a linearizable read of all keys. @returns what is wrong with its result, if anything */
  async check(read: () => Promise<readonly Entry[]>): Promise<string | undefined> {
    const expected = this.#acknowledged.map(keyOf)
    const found = new Map(await read())
    const lost = expected.filter((key) => !found.has(key))
    if (lost.length > 0)
      return `lacks ${lost.length} of ${expected.length} acknowledged writes, such as ${lost[0]}`
    for (const [key, value] of found)
      if (value !== valueFor(key)) return `returns '${value}' for ${key}`
    const revived = [...this.#undone].map(keyOf).find((key) => found.has(key))
    return revived && `has ${revived}, which was written after the restored backup`
  }

  /** @returns a function after whose call a read may lack the writes that were acknowledged in between */
  mark(): () => void {
    const before = [...this.#acknowledged]
    return () => {
      this.#acknowledged = before
    }
  }

  /** Runs a backup. @returns the function to call when that backup is restored */
  async backUp(backup: () => Promise<unknown>): Promise<() => void> {
    const giveUpLater = this.mark()
    await backup()
    const firstAfter = this.#sent
    return () => {
      giveUpLater()
      for (let number = firstAfter; number < this.#sent; number++) this.#undone.add(number)
    }
  }
}

export const keyPrefix = 'write-'

const keyOf = (number: number) => `${keyPrefix}${number}`
const valueFor = (key: string) => `value of ${key}`
