import type { FieldLoops } from './field-loops.ts'
import type { Type } from './type.ts'

/** The operations on a list of fields that hosts use most. */
export type FieldCode = Pick<
  FieldLoops,
  | 'write'
  | 'readInto'
  | 'size'
  | 'hash'
  | 'measure'
  | 'equal'
  | 'copyInto'
  | 'assign'
  | 'read'
  | 'readKind'
  | 'copy'
>

/**
 * Generates specialized code for `FieldLoops` on one list of fields. A loop looks up each field by name, and
 * its call site is megamorphic. The generated code avoids both, and is several times as fast.
 *
 * Only plain identifiers get into the code. Returns undefined for any other name, and if the host forbids
 * code generation.
 */
export function compiledFields(
  names: readonly string[],
  types: readonly Type<unknown>[],
): FieldCode | undefined {
  if (!names.every((name) => /^[a-z]\w*$/i.test(name))) return undefined
  const each = (code: (name: string, i: number) => string) => names.map(code).join(' ')
  const size = `0 ${each((name, i) => `+ size${i}(source.${name})`)}`
  const hash = each((name, i) => `seed = hash${i}(seed, source.${name});`)
  const read = each((name, i) => `${name}: read${i}(reader),`)
  const code = `'use strict';
    ${each((_, i) => `const { write: write${i}, read: read${i}, size: size${i} } = types[${i}];`)}
    ${each((_, i) => `const { hash: hash${i}, equal: equal${i}, copy: copy${i} } = types[${i}];`)}
    return {
      write(writer, source) { ${each((name, i) => `write${i}(writer, source.${name});`)} },
      read: (reader) => ({ ${read} }),
      readKind: (kind, reader) => ({ kind, ${read} }),
      readInto(reader, target) { ${each((name, i) => `target.${name} = read${i}(reader);`)} },
      size: (source) => ${size},
      hash(seed, source) { ${hash} return seed },
      measure(seed, source, into) { into.bytes = ${size}; ${hash} into.hash = seed },
      equal: (left, right) => true ${each((name, i) => `&& equal${i}(left.${name}, right.${name})`)},
      copy: (source) => ({ ${each((name, i) => `${name}: copy${i}(source.${name}),`)} }),
      copyInto(source, target) { ${each((name, i) => `target.${name} = copy${i}(source.${name});`)} },
      assign(source, target) { ${each((name) => `target.${name} = source.${name};`)} },
    }`
  try {
    // oxlint-disable-next-line typescript/no-implied-eval, no-restricted-globals -- the code reaches only `types`, and holds only the checked names
    return new Function('types', code)(types)
  } catch (error) {
    if (error instanceof EvalError) return undefined
    throw error
  }
}
