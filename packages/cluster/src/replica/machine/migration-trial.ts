import { didYouMean } from '@quorate/core/base/nearest-name'
import { BadRequestError } from '../../client/client-errors.ts'
import { copyingLeniently } from '../values/lenient-copy.ts'
import { countingMissingValues, type MissingValues } from '../values/missing-values.ts'
import { Numbering } from '../values/numbering.ts'
import { named, type Parts } from '../values/parts.ts'
import { forEachInSteps, type Steps } from '../values/steps.ts'
import { Walk } from '../values/walk.ts'
import { mentionsProperty } from './command-source.ts'
import type { CommandContext } from './current-command.ts'
import { migrating, runMigration, type Version } from './versions.ts'

// A migration that misspells a property does not throw. It puts NaN or undefined in the place of the data, and after
// the switch that data is lost. But a state may hold these values on purpose, so a trial fails only with evidence of a
// mistake. The switch itself has none of these checks, since it must do the same in every release and in every replay.

/** A migration that is about to be tried. */
export interface Trial {
  readonly state: object
  readonly from: Version
  readonly to: Version
  /** Each run of the migration needs its own context, which must give the same time and random numbers. */
  newContext(): CommandContext
}

/** Each suspect costs another run of the migration. */
const maxSuspects = 4
/** A state that is used as a dictionary has any number of names. */
const maxNames = 10_000
const maxNamesPerObject = 100

/**
 * Migrates a copy of a state, and checks that the result has lost no value.
 * @throws what the migration throws, or BadRequestError
 */
export function* tryingMigration(trial: Trial): Steps<object> {
  const migrated = yield* migrating(trial.state, trial.to, trial.newContext())
  yield* checkingMigration(trial, migrated)
  return migrated
}

/** The checks of `tryingMigration`, for a result that the caller has computed. @throws BadRequestError */
export function* checkingMigration(trial: Trial, migrated: object): Steps {
  const after = yield* countingMissingValues(migrated)
  if (after.notANumber + after.undefined === 0) return
  const before = yield* countingMissingValues(trial.state)
  if (after.notANumber === 0 && after.undefined <= before.undefined) return
  const mistake =
    (yield* findingMisspelling(trial, migrated, after)) ??
    (before.notANumber === 0 ? lostNumberIn(migrated, trial.to) : undefined)
  if (mistake !== undefined) throw new BadRequestError(mistake)
}

function lostNumberIn(migrated: object, to: Version): string | undefined {
  if (to.mentionsNotANumber) return undefined
  const [field] =
    [...to.fields].find(
      ([key, initial]) => Number.isFinite(initial) && Number.isNaN(Reflect.get(migrated, key)),
    ) ?? []
  return (
    field &&
    `the migrated state has NaN in '${field}', where the initial state of version ${to.number} has a number. If that is intended, write NaN in migrate`
  )
}

/** Finds a property that the migration reads and the old version never had, and without which values are missing. */
function* findingMisspelling(
  trial: Trial,
  migrated: object,
  missing: MissingValues,
): Steps<string | undefined> {
  const { from, to } = trial
  const absent = new Set<string>()
  const observed = yield* runningWithDefaults(trial, (name) => {
    if (absent.size < maxNames) absent.add(name)
  })
  const isOptional = (name: string) =>
    observed.names.has(name) ||
    [...from.sources.values()].some((source) => mentionsProperty(source, name))
  const lostFields = [...to.fields.keys()].filter((key) => Reflect.get(migrated, key) === undefined)
  for (const suspect of [...absent].filter((name) => !isOptional(name)).slice(0, maxSuspects)) {
    const { result } = yield* runningWithDefaults(trial, (name) =>
      name === suspect ? 1 : undefined,
    )
    if (result === undefined) continue
    const left = yield* countingMissingValues(result)
    const hint = didYouMean(suspect, [...observed.names])
    const mistake = (value: string) =>
      `migrate reads the property '${suspect}', which the state of version ${from.number} does not have${hint}, and so puts ${value} into the new state`
    if (left.notANumber < missing.notANumber) return mistake('NaN')
    // An optional property that no record has yet is undefined too, but it usually keeps its name.
    const isRenamed = !(yield* listingNames(migrated)).has(suspect)
    const isFieldLost = lostFields.some((key) => Reflect.get(result, key) !== undefined)
    if (left.undefined < missing.undefined && isRenamed && (hint || isFieldLost))
      return mistake('undefined')
  }
  return undefined
}

/**
 * Runs the migration on a copy of the state, in which `defaultOf` supplies the properties that an object lacks.
 * @returns the result, unless the migration throws, and the names of the state's properties
 */
function* runningWithDefaults(
  { state, to, newContext }: Trial,
  defaultOf: (name: string) => unknown,
): Steps<{ result: object | undefined; names: Set<string> }> {
  // Only a read of an absent property reaches the prototype.
  const prototype = new Proxy(
    {},
    {
      get: (target, key, receiver) =>
        typeof key === 'symbol' || key in target
          ? Reflect.get(target, key, receiver)
          : defaultOf(key),
    },
  )
  const copy = yield* copyingLeniently(state)
  const records: object[] = []
  const names = yield* listingNames(copy, records)
  const setPrototypes = (to: object) =>
    forEachInSteps(records, (record) => Reflect.setPrototypeOf(record, to))
  yield* setPrototypes(prototype)
  let result: object | undefined
  try {
    result = runMigration(copy, to, newContext())
  } catch {
    // A default of the wrong type proves nothing.
  }
  yield* setPrototypes(Object.prototype)
  return { result, names }
}

/** The names of the properties in a value. Its plain objects are added to `records`. */
function* listingNames(value: object, records: object[] = []): Steps<Set<string>> {
  const names = new Set<string>()
  const seen = new Numbering<object>()
  const walk = new Walk(value, 'state', {
    primitive: () => undefined,
    repeats: (object) => seen.numberOf(object) >= 0,
    notPlain: (object) => named(object, 'null', [], []),
    open({ object, kind, keys = [] }: Parts) {
      seen.add(object)
      if (kind === 'Object') records.push(object)
      // The keys of a dictionary are data, and must not crowd out the names of fields.
      if (names.size < maxNames) for (const key of keys.slice(0, maxNamesPerObject)) names.add(key)
      return undefined
    },
    close() {},
  })
  while (walk.step()) yield
  return names
}
