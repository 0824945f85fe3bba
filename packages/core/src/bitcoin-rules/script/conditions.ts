/**
 * The branches of OP_IF that a script is in. An instruction is executed if all of them are taken. Since
 * a tapscript may nest them without end, no list is searched: the depth of the first that is not taken
 * tells all there is to know.
 */
export class Conditions {
  depth = 0
  #firstSkipped: number | undefined

  get allTaken(): boolean {
    return this.#firstSkipped === undefined
  }

  enter(taken: boolean): void {
    this.depth += 1
    if (!taken && this.allTaken) this.#firstSkipped = this.depth
  }

  /** OP_ELSE: the other branch of the innermost. */
  turn(): void {
    if (this.allTaken) this.#firstSkipped = this.depth
    else if (this.#firstSkipped === this.depth) this.#firstSkipped = undefined
  }

  leave(): void {
    if (this.#firstSkipped === this.depth) this.#firstSkipped = undefined
    this.depth -= 1
  }
}
