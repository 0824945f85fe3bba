import type { AnyNode, AnyNodeClass } from '@quorate/protocol-api'
import type { FieldObject, Type } from '@quorate/protocol-api/contract/schema/type'
import type { RecordedChange } from './recording.ts'
import { nodeFieldText, shownSizeOf, sizeText } from './value-text.ts'

/** Replaces a collection of which only the size is shown. Copying the collection at every step would be too slow. */
class Counted {
  readonly size: number

  constructor(size: number) {
    this.size = size
  }
}

/** Computes which fields of a node changed in each step. */
export class FieldChanges {
  /** For each field, its value at the last call, and that value as text if it has been formatted. */
  #kept: unknown[] | undefined = undefined
  #texts: (string | undefined)[] = []

  /** Call this when the node crashes: after a restart it is a new object. */
  forget(): void {
    this.#kept = undefined
    this.#texts = []
  }

  /** The fields that have changed since the last call, except those whose text is the same. */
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
      if (before !== after) changes.push({ field: name, before, after })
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
  return kept instanceof Counted ? sizeText(kept.size) : nodeFieldText(type, kept)
}
