/** Up to this many items, a linear search is cheaper than a Map, which most values of a command then never need. */
const maxListed = 16
/**
 * A Map that grows rehashes all of its entries in one step, which takes over 100 ms for half a million. So a full Map
 * is set aside. The limit rises with the number of items, which keeps the number of Maps logarithmic.
 */
const minFullSize = 1 << 18

/** Numbers distinct items from 0, in the order in which they are added. */
export class Numbering<Item> {
  size = 0
  readonly #listed: Item[] = []
  #numbers: Map<Item, number> | undefined
  #full: Map<Item, number>[] | undefined

  /** @returns -1 if the item has not been added */
  numberOf(item: Item): number {
    if (!this.#numbers) return this.#listed.indexOf(item)
    let number = this.#numbers.get(item)
    const full = this.#full
    for (let i = 0; full && number === undefined && i < full.length; i += 1)
      number = full[i]?.get(item)
    return number ?? -1
  }

  /** @returns the number of the item, which must be new */
  add(item: Item): number {
    if (this.size === maxListed) this.#numbers = new Map(this.#listed.map((one, i) => [one, i]))
    if (this.#numbers && this.#numbers.size >= Math.max(minFullSize, this.size / 8)) {
      this.#full = [...(this.#full ?? []), this.#numbers]
      this.#numbers = new Map()
    }
    if (this.#numbers) this.#numbers.set(item, this.size)
    else this.#listed.push(item)
    return this.size++
  }
}
