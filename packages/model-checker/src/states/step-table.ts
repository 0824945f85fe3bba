import type { LocalEvent } from '../node/local-event.ts'
import type { StepOutcome } from '../node/step-outcome.ts'

const initialSteps = 256
const slotWords = 3

/** Stands for the next state if the protocol threw. */
export const threw = -1

/** The words of an outcome, counted from its first. The envelopes come last. */
export const outcomeWord = 0
export const nextWord = 1
export const visibleWord = 2
export const sentWord = 3
export const envelopesWord = 4

/**
 * The known steps of one node, packed into integers because the search looks them up constantly. At a step's
 * offset is the number of its outcomes, followed for each outcome by:
 * - its index in `outcomes`
 * - the node's next state, or `threw`
 * - 1 if it is visible (may change a history), else 0
 * - the number of envelopes sent, and then their ids, sorted by link
 */
export class StepTable {
  words = new Int32Array(initialSteps * 8)
  readonly outcomes: StepOutcome[] = []
  #end = 0
  #count = 0
  /**
   * A hash table, at most half full. Each slot has a state, an event, and the step's offset plus one; 0 is
   * free.
   */
  #slots = new Int32Array(initialSteps * 2 * slotWords)
  #mask = initialSteps * 2 - 1

  /** The offset of the step; negative if it is not known. */
  find(local: number, event: LocalEvent): number {
    const slots = this.#slots
    let slot = hashOf(local, event) & this.#mask
    for (;;) {
      const at = slot * slotWords
      const offset = (slots[at + 2] as number) - 1
      if (offset < 0 || (slots[at] === local && slots[at + 1] === event)) return offset
      slot = (slot + 1) & this.#mask
    }
  }

  /**
   * Adds a new step and returns its offset.
   * @param isVisible whether an outcome may change a history
   */
  add(
    local: number,
    event: LocalEvent,
    outcomes: readonly StepOutcome[],
    isVisible: (outcome: StepOutcome) => boolean,
  ): number {
    const offset = this.#end
    this.#write(outcomes.length)
    for (const outcome of outcomes) {
      this.#write(this.outcomes.push(outcome) - 1)
      this.#write(outcome.thrown === undefined ? outcome.next : threw)
      this.#write(outcome.thrown === undefined && isVisible(outcome) ? 1 : 0)
      this.#write(outcome.sent.length)
      for (const envelope of outcome.sent) this.#write(envelope)
    }
    this.#count += 1
    if (this.#count * 2 > this.#mask) this.#growSlots()
    this.#fill(local, event, offset + 1)
    return offset
  }

  #write(word: number): void {
    if (this.#end === this.words.length) {
      const larger = new Int32Array(this.words.length * 2)
      larger.set(this.words)
      this.words = larger
    }
    this.words[this.#end] = word
    this.#end += 1
  }

  #fill(local: number, event: LocalEvent, content: number): void {
    let slot = hashOf(local, event) & this.#mask
    while (this.#slots[slot * slotWords + 2] !== 0) slot = (slot + 1) & this.#mask
    const at = slot * slotWords
    this.#slots[at] = local
    this.#slots[at + 1] = event
    this.#slots[at + 2] = content
  }

  #growSlots(): void {
    const before = this.#slots
    this.#slots = new Int32Array(before.length * 2)
    this.#mask = this.#mask * 2 + 1
    for (let at = 0; at < before.length; at += slotWords) {
      const content = before[at + 2] as number
      if (content > 0) this.#fill(before[at] as number, before[at + 1] as number, content)
    }
  }
}

/** Every transition is looked up here, so the hash is a cheap one. */
function hashOf(local: number, event: LocalEvent): number {
  const product = Math.imul(Math.imul(local, 0x85ebca6b) + event, 0x9e3779b1)
  return product ^ (product >>> 16)
}
