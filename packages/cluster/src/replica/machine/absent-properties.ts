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

/** A name that a migration has read from an object which lacks it. */
export interface AbsentRead {
  readonly name: string
  /** Whether that object is the state itself. */
  readonly isTopLevel: boolean
  /** The names that the object had instead. */
  readonly siblings: readonly string[]
  /** Whether some object in the state has a property of this name. */
  readonly isKey: boolean
  /** Whether the name is a string in the state, as an id is. */
  readonly isData: boolean
  /** The objects from which it was read, by their places among the containers of the state. */
  owners(): number[]
}

/** How the copy of the state differs in one run of the migration. */
interface Variation {
  /** Supplies a property that an object lacks. */
  defaultOf(name: string, owner: object, isTopLevel: boolean): unknown
  /** Gets the copy's objects, arrays, Maps and Sets before the migration runs. Their order is the same in each run. */
  prepare?(containers: readonly object[]): Steps
}

/** A dictionary has any number of names. */
const maxNames = 10_000
const maxSiblings = 100

/** Runs the migration, and lists its reads of absent properties. An index or a numeric id is not a name. */
export function* listingAbsentReads(trial: Trial): Steps<AbsentRead[]> {
  type Found = Map<string, { siblings: string[]; owners: Set<object> }>
  const [topLevel, nested]: [Found, Found] = [new Map(), new Map()]
  const siblingsIn = new Map<object, string[]>()
  let containers: readonly object[] = []
  yield* runningVariation(trial, {
    *prepare(all) {
      containers = all
      yield
    },
    defaultOf(name, owner, isTopLevel) {
      const found = isTopLevel ? topLevel : nested
      found.get(name)?.owners.add(owner)
      if (found.has(name) || found.size >= maxNames || /^-?\d/.test(name)) return
      const siblings = siblingsIn.get(owner) ?? namesOf(owner)
      siblingsIn.set(owner, siblings)
      found.set(name, { siblings, owners: new Set([owner]) })
    },
  })
  const names = new Set([...topLevel.keys(), ...nested.keys()])
  if (names.size === 0) return []
  const [keys, data] = [new Set<string>(), new Set<unknown>()]
  yield* visiting(
    trial.state,
    (parts) => {
      for (const key of parts.keys?.slice(0, maxNames) ?? []) if (names.has(key)) keys.add(key)
    },
    (value) => names.has(value as string) && data.add(value),
  )
  return [topLevel, nested].flatMap((found) =>
    [...found].map(([name, { siblings, owners }]) => ({
      name,
      isTopLevel: found === topLevel,
      siblings,
      isKey: keys.has(name),
      isData: data.has(name),
      owners: () => containers.flatMap((one, index) => (owners.has(one) ? [index] : [])),
    })),
  )
}

function namesOf(owner: object): string[] {
  return containerOf(owner) === 'an object' ? Object.keys(owner).slice(0, maxSiblings) : []
}

/**
 * Runs the migration on a varied copy of the state. The copy gets a proxy for each prototype, rather than for each
 * object, because `structuredClone` and the methods of a Map refuse a proxy.
 * @returns the result, unless the migration throws
 */
export function* runningVariation(
  { state, to, newContext }: Trial,
  { defaultOf, prepare }: Variation,
): Steps<object | undefined> {
  const copy = extensible(yield* copyingLeniently(state))
  const containers: object[] = []
  yield* visiting(copy, ({ object }) => containerOf(object) && containers.push(object))
  if (prepare) yield* prepare(containers)
  // Only a read of an absent property gets past the standard prototype.
  const get = (target: object, key: string | symbol, owner: object) =>
    typeof key === 'symbol' || key in target
      ? Reflect.get(target, key, owner)
      : defaultOf(key, owner, owner === copy)
  const standard = [Object.prototype, Array.prototype, Map.prototype, Set.prototype, null]
  const proxies = standard.map((prototype): object => new Proxy(Object.create(prototype), { get }))
  const replacingPrototypes = (from: readonly (object | null)[], by: readonly (object | null)[]) =>
    forEachInSteps(containers, (container) => {
      const prototype = by[from.indexOf(Object.getPrototypeOf(container))]
      if (prototype !== undefined) Reflect.setPrototypeOf(container, prototype)
    })
  yield* replacingPrototypes(standard, proxies)
  let result: object | undefined
  try {
    result = runMigration(copy, to, newContext())
  } catch {
    // The variation may have caused the error.
  }
  yield* replacingPrototypes(proxies, standard)
  return result
}

/** The prototype of a frozen or sealed state could not be replaced. */
function extensible(state: object): object {
  if (Object.isExtensible(state) || containerOf(state) !== 'an object') return state
  return Object.setPrototypeOf({ ...state }, Object.getPrototypeOf(state))
}

function* visiting(
  state: object,
  visitObject: (parts: Parts) => unknown,
  visitPrimitive?: (value: unknown) => unknown,
): Steps {
  const seen = new Numbering<object>()
  const walk = new Walk(state, 'state', {
    primitive: (value) => void visitPrimitive?.(value),
    repeats: (object) => seen.numberOf(object) >= 0,
    notPlain: (object) => named(object, 'null', [], []),
    open(parts) {
      seen.add(parts.object)
      return void visitObject(parts)
    },
    close() {},
  })
  while (walk.step()) yield
}
