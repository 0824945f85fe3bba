import type { UnknownField } from '../base/json-shape.ts'
import { didYouMean } from '../base/nearest-name.ts'

/** Where a protocol keeps the unknown keys of its declaration. A spread copies it, and JSON leaves it out. */
export const unknownKeys = Symbol.for('quorate.unknownKeys')

export type Declared = { readonly name: string; readonly [unknownKeys]?: readonly UnknownField[] }

/** One warning for each key of a protocol's declaration that has no effect. */
export function declarationWarnings(protocol: Declared): string[] {
  return (protocol[unknownKeys] ?? []).map(
    ({ path, name, known }) =>
      `${protocol.name}: the unknown key '${path}' is ignored${didYouMean(name, known)}`,
  )
}
