import { isBuiltIn } from '../model/built-in-parts.ts'
import {
  displayName,
  type Naming,
  replacedWords,
  withWordsReplaced,
} from '../model/display-name.ts'
import { honestClasses } from '../model/honest-classes.ts'
import type { Mutant, Protocol } from '../model/index.ts'

type Named = Naming & Pick<Protocol, 'checkers' | 'invariants' | 'mutants' | 'attacks'>

/**
 * Gives a protocol's properties, worlds, planted bugs and attacks the names that its `displayNames` ask for. Its
 * callbacks must be guarded, because only the guarded parts can be copied.
 */
export function withDisplayNames<T extends object>(protocol: T): T {
  const { displayNames, ...others } = protocol as unknown as Named
  const renamed = displayNames ? withRenamedParts(others, Object.entries(displayNames)) : others
  // These two lists may name the properties of a built-in protocol as version 0.8 did.
  const current = (name: string) => displayName(renamed, name)
  const { lemmas, rateBounds } = renamed
  return {
    ...renamed,
    ...(lemmas && { lemmas: lemmas.map(current) }),
    ...(rateBounds && {
      rateBounds: rateBounds.map((one) => ({ ...one, property: current(one.property) })),
    }),
  } as T
}

/** The members that list parts with a name, by the field that has the name. */
const namedParts = {
  property: ['invariants', 'sometimes', 'monitors', 'goals'],
  name: ['worlds', 'brokenAssumptions', 'attacks', 'mutants'],
} as const

function withRenamedParts(protocol: Named, words: readonly [string, string][]): Named {
  const rename = (name: string) => withWordsReplaced(name, words)
  const renamed = <T extends object>(part: T, field: string): T => {
    const { breaks, world } = part as Partial<Mutant>
    const copy = {
      ...part,
      [field]: rename(Reflect.get(part, field) as string),
      // A JavaScript program may give one name instead of a list.
      ...(breaks && { breaks: [breaks].flat().map(rename) }),
      ...(world && { world: renamed(world, 'name') }),
    }
    // A copy of an attack or a planted bug still belongs to the class for which it was written.
    const honestClass = honestClasses.get(part)
    if (honestClass) honestClasses.set(copy, honestClass)
    return copy
  }
  const lists = Object.entries(namedParts).flatMap(([field, members]) =>
    members.map((member) => [member, protocol[member]?.map((part) => renamed(part, field))]),
  )
  const { checkers, eventually } = protocol
  return {
    ...protocol,
    ...Object.fromEntries(lists.filter(([, parts]) => parts)),
    ...(eventually && !isBuiltIn(eventually) && { eventually: renamed(eventually, 'property') }),
    // A checker has private fields, so it cannot be copied. Each run makes its own.
    checkers: (context) =>
      checkers(context).map((one) => Object.assign(one, { property: rename(one.property) })),
    [replacedWords]: [...(protocol[replacedWords] ?? []), ...words],
  }
}
