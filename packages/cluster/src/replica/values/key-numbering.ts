import { Numbering } from './numbering.ts'

/** A power of two. */
const cachedLists = 32

/** Numbers the names of properties. Most objects have the same names as a recent object, so recent lists are cached. */
export class KeyNumbering extends Numbering<string> {
  readonly #lists: (readonly string[] | undefined)[] = []
  readonly #numbers: (readonly number[])[] = []

  /** @returns undefined if some key has not been added */
  numbersOf(keys: readonly string[]): readonly number[] | undefined {
    const slot = (5 * keys.length + (keys[0]?.length ?? 0)) & (cachedLists - 1)
    if (areSame(keys, this.#lists[slot])) return this.#numbers[slot]
    const numbers = keys.map((key) => this.numberOf(key))
    if (numbers.includes(-1)) return undefined
    this.#lists[slot] = keys
    this.#numbers[slot] = numbers
    return numbers
  }
}

function areSame(keys: readonly string[], others: readonly string[] | undefined): boolean {
  if (keys.length !== others?.length) return false
  for (let i = 0; i < keys.length; i += 1) if (keys[i] !== others[i]) return false
  return true
}
