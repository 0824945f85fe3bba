import type { Mutant, Protocol } from '@quorate/protocol-api'
import { isBuiltIn } from '@quorate/protocol-api/contract/built-in-parts'
import { honestClasses } from '@quorate/protocol-api/contract/honest-classes'
import { displayName, type Naming, replacedWords, withWordsReplaced } from './display-name.ts'

type Named = Naming & Pick<Protocol, 'checkers' | 'invariants' | 'mutants' | 'attacks'>

/**
 * Gives a protocol's properties, worlds, planted bugs and attacks the names that its `displayNames` ask for. Its
 * callbacks must be guarded, because only the guarded parts can be copied.
 */
export function withDisplayNames<T extends object>(protocol: T): T {
  const { displayNames, ...others } = protocol as unknown as Named
  const named = displayNames ? withRenamedParts(others, Object.entries(displayNames)) : others
  // These lists refer to properties, also to those of a built-in protocol.
  const current = (name: string) => displayName(named, name)
  const { lemmas, rateBounds, mutants } = named
  return {
    ...named,
    lemmas: lemmas?.map(current),
    rateBounds: rateBounds?.map((one) => ({ ...one, property: current(one.property) })),
    mutants: mutants.map((one) => {
      // A JavaScript program may give one name instead of a list.
      const breaks = [one.breaks ?? []].flat()
      return breaks.every((name) => current(name) === name)
        ? one
        : changed(one, { breaks: breaks.map(current) })
    }),
  } as T
}

function withRenamedParts(protocol: Named, words: readonly [string, string][]): Named {
  const { checkers, eventually } = protocol
  const ofProperty = ({ property }: { readonly property: string }) => ({
    property: withWordsReplaced(property, words),
  })
  const ofName = ({ name }: { readonly name: string }) => ({ name: withWordsReplaced(name, words) })
  // A flag could not give a planted bug or an attack whose name has a space.
  const ofVariant = ({ name, world }: Pick<Mutant, 'name' | 'world'>) => ({
    ...(/^[\w-]+$/.test(ofName({ name }).name) && ofName({ name })),
    ...(world && { world: changed(world, ofName(world)) }),
  })
  const renamed = <T extends object>(
    parts: readonly T[] | undefined,
    changes: (part: T) => object,
  ) => parts?.map((part) => changed(part, changes(part)))
  return {
    ...protocol,
    invariants: renamed(protocol.invariants, ofProperty),
    sometimes: renamed(protocol.sometimes, ofProperty),
    monitors: renamed(protocol.monitors, ofProperty),
    goals: renamed(protocol.goals, ofProperty),
    eventually:
      eventually && !isBuiltIn(eventually)
        ? changed(eventually, ofProperty(eventually))
        : eventually,
    // A checker has private fields, so it cannot be copied. Each run makes its own.
    checkers: (context) => checkers(context).map((one) => Object.assign(one, ofProperty(one))),
    worlds: renamed(protocol.worlds, ofName),
    brokenAssumptions: renamed(protocol.brokenAssumptions, ofName),
    attacks: renamed(protocol.attacks, ofVariant),
    mutants: renamed(protocol.mutants, ofVariant),
    [replacedWords]: [...(protocol[replacedWords] ?? []), ...words],
  } as Named
}

/** A copy of an attack or a planted bug still belongs to the class for which it was written. */
function changed<T extends object>(part: T, changes: object): T {
  const copy = { ...part, ...changes }
  const honestClass = honestClasses.get(part)
  if (honestClass) honestClasses.set(copy, honestClass)
  return copy
}
