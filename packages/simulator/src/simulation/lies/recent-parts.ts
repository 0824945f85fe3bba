import type { Type } from '@quorate/protocol-api'
import { type Part, partsOf } from '@quorate/protocol-api/lies/parts'

/** Frequent kinds would crowd out the others, so each kind keeps this many values. */
const valuesPerKind = 4

/** The latest messages or commands of each kind, from which lies take their parts. */
export class RecentParts {
  readonly #type: Type<unknown>
  readonly #byKind = new Map<string, unknown[]>()

  constructor(type: Type<unknown>) {
    this.#type = type
  }

  add(value: unknown): void {
    const { kind } = value as { readonly kind: string }
    const values = this.#byKind.get(kind) ?? []
    this.#byKind.set(kind, values)
    if (values.some((known) => this.#type.equal(known, value))) return
    if (values.push(value) > valuesPerKind) values.shift()
  }

  parts(): Part[] {
    return [...this.#byKind.values()].flat().flatMap((value) => partsOf(this.#type, value))
  }
}
