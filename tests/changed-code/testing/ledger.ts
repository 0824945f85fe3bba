/** A call's id, and the value that `run` or `read` has returned for that call. */
export type Sighting = readonly [id: string, value: string]

/** An id shows the call itself, as in `deposit(5) #2.17`, so the ledger knows what the original release books. */
export const idOf = (command: string, amount: number, serial: string) =>
  `${command}(${amount}) #${serial}`

/** The oracle: the first value that anybody has seen for each call. */
export class Ledger {
  /** The first contradiction among the calls from before the deployment, and among the later calls. */
  readonly changes: { earlier?: string; later?: string } = {}
  /** Whether anybody has seen a value that the original release cannot compute. */
  hasNewMeaning = false
  isDeployed = false
  readonly #first = new Map<string, { value: string; witness: string; isLater: boolean }>()

  add([id, value]: Sighting, witness: string): void {
    if (!id.includes(`(${Number.parseInt(value, 10)})`)) this.hasNewMeaning = true
    const first = this.#first.get(id)
    if (first === undefined) this.#first.set(id, { value, witness, isLater: this.isDeployed })
    else if (first.value !== value)
      this.changes[first.isLater ? 'later' : 'earlier'] ??=
        `${id} was "${first.value}" in ${first.witness}, and then "${value}" in ${witness}`
  }

  /** The calls that every later linearizable read must show. A price may have been overwritten. */
  lastingIds(): string[] {
    return [...this.#first.keys()].filter((id) => !id.startsWith('setPrice'))
  }
}
