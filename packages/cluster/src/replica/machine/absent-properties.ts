import { copyingLeniently } from '../values/lenient-copy.ts'
import { Numbering } from '../values/numbering.ts'
import { named, type Parts } from '../values/parts.ts'
import { forEachInSteps, type Steps } from '../values/steps.ts'
import { Walk } from '../values/walk.ts'
import type { CommandContext } from './current-command.ts'
import { containerOf } from './state-shape.ts'
import { runMigration, type Version } from './versions.ts'

// Finds the properties that a migration reads and the state lacks, and shows what the migration would do with them.

/** A migration that is about to be tried. */
export interface Trial {
  readonly state: object
  readonly from: Version
  readonly to: Version
  /** Each run of the migration needs its own context, which must give the same time and random numbers. */
  newContext(): CommandContext
}

/** A state that is used as a dictionary has any number of names. */
const maxNames = 10_000
const maxNamesPerObject = 100

/** The names that the migration reads from an object which lacks them. An index or a numeric id is not a name. */
export function* listingAbsentNames(trial: Trial): Steps<string[]> {
  const absent = new Set<string>()
  yield* runningWithDefaults(trial, (name) => {
    if (absent.size < maxNames && !/^-?\d/.test(name)) absent.add(name)
  })
  return [...absent]
}

/**
 * Runs the migration on a copy of the state, in which `defaultOf` supplies the properties that an object lacks.
 * @returns the result, unless the migration throws
 */
export function* runningWithDefaults(
  { state, to, newContext }: Trial,
  defaultOf: (name: string) => unknown,
): Steps<object | undefined> {
  const copy = yield* copyingLeniently(state)
  const containers: object[] = []
  yield* listingNames(copy, containers)
  // Only a read of an absent property gets past the standard prototype.
  const proxies = new Map<object, object>()
  for (const { prototype } of [Object, Array, Map, Set]) {
    const get = (target: object, key: string | symbol, receiver: unknown) =>
      typeof key === 'symbol' || key in target ? Reflect.get(target, key, receiver) : defaultOf(key)
    proxies.set(prototype, new Proxy(Object.create(prototype), { get }))
  }
  const replacingPrototypes = (replacements: ReadonlyMap<object, object>) =>
    forEachInSteps(containers, (container) => {
      const prototype = replacements.get(Object.getPrototypeOf(container))
      if (prototype) Reflect.setPrototypeOf(container, prototype)
    })
  yield* replacingPrototypes(proxies)
  let result: object | undefined
  try {
    result = runMigration(copy, to, newContext())
  } catch {
    // A default of the wrong type proves nothing.
  }
  yield* replacingPrototypes(new Map([...proxies].map(([standard, proxy]) => [proxy, standard])))
  return result
}

/** The names of the properties in a value. Its objects, arrays, Maps and Sets are added to `containers`. */
export function* listingNames(value: object, containers: object[] = []): Steps<Set<string>> {
  const names = new Set<string>()
  const seen = new Numbering<object>()
  const walk = new Walk(value, 'state', {
    primitive: () => undefined,
    repeats: (object) => seen.numberOf(object) >= 0,
    notPlain: (object) => named(object, 'null', [], []),
    open({ object, keys = [] }: Parts) {
      seen.add(object)
      if (containerOf(object)) containers.push(object)
      // The keys of a dictionary are data, and must not crowd out the names of fields.
      if (names.size < maxNames) for (const key of keys.slice(0, maxNamesPerObject)) names.add(key)
      return undefined
    },
    close() {},
  })
  while (walk.step()) yield
  return names
}
