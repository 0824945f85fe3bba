import type { AnyNode, AnyNodeClass } from '../model/index.ts'
import type { FieldObject } from '../model/schema/fields.ts'
import type { Type } from '../model/schema/type.ts'
import type { RecordedChange } from './recording.ts'
import { shownSizeOf, sizeText, valueText } from './value-text.ts'

/** What is kept of a collection that is shown by its size alone. To copy it at each step would take too long. */
class Counted {
  readonly size: number

  constructor(size: number) {
    this.size = size
  }
}

/** Tells what each step of one node changed. */
export class FieldChanges {
  /** By field: its value at the last call, and the text of that if it was needed. */
  #kept: unknown[] | undefined = undefined
  #texts: (string | undefined)[] = []

  /** The node is gone: the next one is another. */
  forget(): void {
    this.#kept = undefined
    this.#texts = []
  }

  /** What has changed since the last call. What would read the same is left out. */
  since(node: AnyNode): RecordedChange[] {
    const { names, types } = (node.constructor as unknown as AnyNodeClass).state
    const fields = node as unknown as FieldObject
    const known = this.#kept
    const kept = known ?? []
    this.#kept = kept
    const changes: RecordedChange[] = []
    for (let i = 0; i < names.length; i += 1) {
      const name = names[i] as string
      const type = types[i] as Type<unknown>
      const value = fields[name]
      const earlier = kept[i]
      if (known && (earlier === value || isSame(type, earlier, value))) continue
      kept[i] = keep(type, value)
      if (!known) continue
      const before = this.#texts[i] ?? keptText(type, earlier)
      const after = keptText(type, kept[i])
      this.#texts[i] = after
      if (before !== after) changes.push({ field: inWords(name), before, after })
    }
    return changes
  }
}

function keep(type: Type<unknown>, value: unknown): unknown {
  const size = shownSizeOf(value)
  return size === undefined ? type.copy(value) : new Counted(size)
}

function isSame(type: Type<unknown>, kept: unknown, value: unknown): boolean {
  const size = shownSizeOf(value)
  return kept instanceof Counted
    ? kept.size === size
    : size === undefined && type.equal(kept, value)
}

function keptText(type: Type<unknown>, kept: unknown): string {
  return kept instanceof Counted ? sizeText(kept.size) : valueText(type, kept)
}

const words = new Map<string, string>()

/** `nextIndex` as `next index`. */
function inWords(name: string): string {
  const known = words.get(name)
  if (known !== undefined) return known
  const text = name.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)
  words.set(name, text)
  return text
}
