import { isBuiltIn } from '../model/built-in-parts.ts'
import {
  displayName,
  type Naming,
  replacedWords,
  withWordsReplaced,
} from '../model/display-name.ts'
import { honestClasses } from '../model/honest-classes.ts'
import type { Protocol } from '../model/index.ts'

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

function withRenamedParts(protocol: Named, words: readonly [string, string][]): Named {
  const { checkers, sometimes, monitors, goals, eventually, worlds, brokenAssumptions } = protocol
  const ofProperty = <T extends { readonly property: string }>(part: T) =>
    changed(part, { property: withWordsReplaced(part.property, words) })
  const ofName = <T extends { readonly name: string }>(part: T) =>
    changed(part, { name: withWordsReplaced(part.name, words) })
  return {
    ...protocol,
    // A checker has private fields, so it cannot be copied. Each run makes its own.
    checkers: (context) =>
      checkers(context).map((one) =>
        Object.assign(one, { property: withWordsReplaced(one.property, words) }),
      ),
    invariants: protocol.invariants.map(ofProperty),
    ...(sometimes && { sometimes: sometimes.map(ofProperty) }),
    ...(monitors && { monitors: monitors.map(ofProperty) }),
    ...(goals && { goals: goals.map(ofProperty) }),
    ...(eventually && !isBuiltIn(eventually) && { eventually: ofProperty(eventually) }),
    ...(worlds && { worlds: worlds.map(ofName) }),
    ...(brokenAssumptions && { brokenAssumptions: brokenAssumptions.map(ofName) }),
    attacks: protocol.attacks.map(ofName),
    mutants: protocol.mutants.map((one) =>
      changed(ofName(one), {
        // A JavaScript program may give one name instead of a list, or none.
        breaks: [one.breaks ?? []].flat().map((name) => withWordsReplaced(name, words)),
        ...(one.world && { world: ofName(one.world) }),
      }),
    ),
    [replacedWords]: [...(protocol[replacedWords] ?? []), ...words],
  }
}

/** A copy of an attack or a planted bug still belongs to the class for which it was written. */
function changed<T extends object>(part: T, changes: object): T {
  const copy = { ...part, ...changes }
  const honestClass = honestClasses.get(part)
  if (honestClass) honestClasses.set(copy, honestClass)
  return copy
}
