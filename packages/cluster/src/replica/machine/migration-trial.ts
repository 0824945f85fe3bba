import { didYouMean } from '@quorate/core/base/nearest-name'
import { BadRequestError } from '../../client/client-errors.ts'
import { countingMissingValues } from '../values/missing-values.ts'
import type { Steps } from '../values/steps.ts'
import {
  listingAbsentNames,
  listingNames,
  runningWithDefaults,
  type Trial,
} from './absent-properties.ts'
import { migrating, type Version } from './versions.ts'

// A migration that misspells a property does not throw. It puts NaN or undefined in the place of the data, and after
// the switch that data is lost. But an optional property that no record has yet gives undefined too, and 0 / 0 gives
// NaN. So a trial fails only if the migration computes NaN from an absent property, and the other signs cause warnings.
// The switch itself has none of these checks, since it must do the same in every release and in every replay.

/** Each suspect costs further runs of the migration. */
const maxSuspects = 4

/**
 * Migrates a copy of a state, and checks the result.
 * @throws what the migration throws, or BadRequestError
 */
export function* tryingMigration(trial: Trial): Steps<object> {
  const migrated = yield* migrating(trial.state, trial.to, trial.newContext())
  yield* checkingMigration(trial, migrated)
  return migrated
}

/** The check of `tryingMigration`, for a result that the caller has computed. @throws BadRequestError */
export function* checkingMigration(trial: Trial, migrated: object): Steps {
  const { notANumber } = yield* countingMissingValues(migrated)
  if (notANumber === 0) return
  const { from, to } = trial
  const names = yield* listingNames(trial.state)
  const absent = (yield* listingAbsentNames(trial)).filter(
    (name) => !to.hints.choosesNotANumberFor(name),
  )
  const isKnown = (name: string) => names.has(name) || from.hints.mentionsProperty(name)
  const unknown = absent.filter((name) => !isKnown(name))
  const lost = lostNumbersIn(migrated, to).length
  // A name that the old version has elsewhere may be optional here. It counts only if a whole field is lost.
  const known = lost > 0 ? absent.filter(isKnown) : []
  function* causingNotANumber(suspects: readonly string[]): Steps<boolean> {
    const left = yield* countingWith(trial, suspects, boxed(1))
    if (left === undefined || left.notANumber >= notANumber) return false
    if (known.includes(suspects[0] as string) && left.lost >= lost) return false
    const control = yield* countingWith(trial, suspects, boxed(Number.NaN))
    return control !== undefined && control.notANumber > left.notANumber
  }
  for (const group of [...groupsOf(unknown), ...groupsOf(known)]) {
    if (!(yield* causingNotANumber(group))) continue
    const suspects = yield* withoutIntended(trial, group)
    if (suspects.length === 0) continue
    if (suspects.length < group.length && !(yield* causingNotANumber(suspects))) continue
    throw new BadRequestError(
      `${readingOf(suspects, names, from)}, and so puts NaN into the new state. If the property is optional, give it a default in migrate, as in '?? 0' or '?? NaN'`,
    )
  }
}

/**
 * Leaves out the names for whose absence the migration chooses NaN itself, as in `old.fee ?? NaN`. Such a migration
 * treats null or 0 as absent, but not an object that converts to the same value. Arithmetic treats both alike.
 */
function* withoutIntended(trial: Trial, names: readonly string[]): Steps<string[]> {
  const intended = new Set<string>()
  for (const name of names.slice(0, 2 * maxSuspects))
    for (const value of [null, 0]) {
      const plain = yield* countingWith(trial, [name], value)
      const wrapped = yield* countingWith(trial, [name], boxed(value))
      if (plain && wrapped && plain.notANumber > wrapped.notANumber) intended.add(name)
    }
  return names.filter((name) => !intended.has(name))
}

/** A warning about a migration that has passed its trial, if the result may have lost a value all the same. */
export function* findingWarning(trial: Trial, migrated: object): Steps<string | undefined> {
  const sign =
    (yield* findingLostNumber(trial, migrated)) ?? (yield* findingLostValue(trial, migrated))
  return sign && `check the migration to version ${trial.to.number}: ${sign}`
}

function* findingLostNumber({ state, to }: Trial, migrated: object): Steps<string | undefined> {
  const [field] = lostNumbersIn(migrated, to)
  if (field === undefined || to.hints.expectsNotANumber) return undefined
  if ((yield* countingMissingValues(state)).notANumber > 0) return undefined
  return `the migrated state has NaN in '${field}', where the initial state has a number`
}

function* findingLostValue(trial: Trial, migrated: object): Steps<string | undefined> {
  const { state, from, to } = trial
  const after = (yield* countingMissingValues(migrated)).undefined
  if (after === 0 || after <= (yield* countingMissingValues(state)).undefined) return undefined
  const [names, newNames] = [yield* listingNames(state), yield* listingNames(migrated)]
  // If the result has a property of the same name, the migration probably copies an optional property.
  const suspects = (yield* listingAbsentNames(trial)).filter(
    (name) => !(names.has(name) || newNames.has(name) || from.hints.mentionsProperty(name)),
  )
  const lostFields = [...to.fields.keys()].filter((key) => Reflect.get(migrated, key) === undefined)
  for (const suspect of suspects.slice(0, maxSuspects)) {
    const result = yield* runningWithDefaults(trial, (name) => (name === suspect ? 1 : undefined))
    if (!result || (yield* countingMissingValues(result)).undefined >= after) continue
    const isFieldLost = lostFields.some((key) => Reflect.get(result, key) !== undefined)
    if (isFieldLost || didYouMean(suspect, [...names]))
      return `${readingOf([suspect], names, from)}, and so puts undefined into the new state. That is harmless if the property is optional`
  }
  return undefined
}

/** A test such as `!record.deleted` goes the same way for every such object. Only arithmetic tells them apart. */
function boxed(value: number | null): object {
  return { [Symbol.toPrimitive]: () => value }
}

/** Counts NaN in the result that the migration gives if the absent suspects have this value. */
function* countingWith(
  trial: Trial,
  suspects: readonly string[],
  value: unknown,
): Steps<{ notANumber: number; lost: number } | undefined> {
  const supplied = new Set(suspects)
  const result = yield* runningWithDefaults(trial, (name) =>
    supplied.has(name) ? value : undefined,
  )
  if (result === undefined) return undefined
  const { notANumber } = yield* countingMissingValues(result)
  return { notANumber, lost: lostNumbersIn(result, trial.to).length }
}

/** The first names one by one, and then all together, since one expression may have two misspellings. */
function groupsOf(names: readonly string[]): (readonly string[])[] {
  const single = names.slice(0, maxSuspects).map((name) => [name])
  return names.length > 1 ? [...single, names] : single
}

/** The fields that are NaN, although the initial state has a number there. */
function lostNumbersIn(migrated: object, { fields }: Version): string[] {
  return [...fields.keys()].filter(
    (key) => Number.isFinite(fields.get(key)) && Number.isNaN(Reflect.get(migrated, key)),
  )
}

function readingOf(suspects: readonly string[], names: ReadonlySet<string>, from: Version): string {
  const [first, ...more] = suspects.slice(0, 2 * maxSuspects) as [string, ...string[]]
  const lacking = `which the state of version ${from.number} does not have`
  if (more.length > 0)
    return `migrate reads the properties '${[first, ...more].join("', '")}', ${lacking}`
  const hint = names.has(first) ? ' in that place' : didYouMean(first, [...names])
  return `migrate reads the property '${first}', ${lacking}${hint}`
}
