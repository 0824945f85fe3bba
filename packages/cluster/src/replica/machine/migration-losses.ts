import { nearestName } from '@quorate/primitives/nearest-name'
import { summarizing } from '../values/hash.ts'
import { countingMissingValues } from '../values/missing-values.ts'
import { forEachInSteps, type Steps } from '../values/steps.ts'
import { type AbsentRead, runningVariation, type Trial } from './absent-properties.ts'
import type { Version } from './versions.ts'

// An optional property that no record has yet looks like a misspelt one. These checks run the migration again on varied
// copies of the state, to show that the read of an absent property has cost the new state a value.

export interface Loss {
  readonly reads: readonly AbsentRead[]
  /** Continues the sentence "migrate reads the property, and". */
  readonly effect: string
}

/** Each suspect costs further runs of the migration. */
const maxSuspects = 4
/** The search for a similar name does not pause. */
const maxComparedNames = 100

export function* findingLoss(
  trial: Trial,
  migrated: object,
  reads: readonly AbsentRead[],
): Steps<Loss | undefined> {
  if (reads.length === 0) return undefined
  return (
    (yield* findingNotANumber(trial, migrated, reads)) ??
    (yield* findingUndefinedField(trial, migrated, reads)) ??
    (yield* findingDroppedProperty(trial, migrated, reads))
  )
}

/** As in `100 * car.fe`. A NaN that the migration moves, chooses or computes as 0 / 0 is not a loss. */
function* findingNotANumber(
  trial: Trial,
  migrated: object,
  reads: readonly AbsentRead[],
): Steps<Loss | undefined> {
  const { notANumber } = yield* countingMissingValues(migrated)
  if (notANumber === 0) return undefined
  const lost = countLostNumbers(migrated, trial.to)
  const unknown = reads.filter(({ isKey }) => !isKey)
  // A name that the state has elsewhere may be optional here. It counts only if a whole field is lost.
  const known = lost > 0 ? reads.filter(({ isKey }) => isKey) : []
  function* causingNotANumber(suspects: readonly AbsentRead[]): Steps<boolean> {
    const left = yield* countingWith(trial, suspects, boxed(1))
    if (left === undefined || left.notANumber >= notANumber) return false
    if (suspects[0]?.isKey && left.lost >= lost) return false
    const control = yield* countingWith(trial, suspects, boxed(Number.NaN))
    return control !== undefined && control.notANumber > left.notANumber
  }
  for (const group of [...groupsOf(unknown), ...groupsOf(known)]) {
    if (!(yield* causingNotANumber(group))) continue
    const suspects = yield* withoutIntended(trial, group)
    if (suspects.length === 0) continue
    if (suspects.length === group.length || (yield* causingNotANumber(suspects)))
      return { reads: suspects, effect: 'so puts NaN into the new state' }
  }
  return undefined
}

/**
 * Leaves out the names for whose absence the migration chooses NaN itself, as in `car.fee ?? NaN`. Such a migration
 * treats null or 0 as absent, but not an object that converts to the same value. Arithmetic treats both alike.
 */
function* withoutIntended(trial: Trial, reads: readonly AbsentRead[]): Steps<AbsentRead[]> {
  const intended = new Set<AbsentRead>()
  for (const read of reads.slice(0, 2 * maxSuspects))
    for (const value of [null, 0]) {
      const plain = yield* countingWith(trial, [read], value)
      const wrapped = yield* countingWith(trial, [read], boxed(value))
      if (plain && wrapped && plain.notANumber > wrapped.notANumber) intended.add(read)
    }
  return reads.filter((read) => !intended.has(read))
}

/** As in `{ cents: old.till.amount }`, which is no better than leaving out a field of the new initial state. */
function* findingUndefinedField(
  trial: Trial,
  migrated: object,
  reads: readonly AbsentRead[],
): Steps<Loss | undefined> {
  const { fields } = trial.to
  const lost = [...fields.keys()].filter(
    (field) => fields.get(field) !== null && Reflect.get(migrated, field) === undefined,
  )
  if (lost.length === 0) return undefined
  // A command may have deleted a top-level field.
  for (const read of reads.filter(({ isTopLevel }) => !isTopLevel).slice(0, maxSuspects)) {
    // Null reaches the field only if the migration copies it without a default.
    const result = yield* runningWith(trial, [read], null)
    const field = result && lost.find((one) => Reflect.get(result, one) === null)
    if (field) return { reads: [read], effect: `so leaves the field '${field}' undefined` }
  }
  return undefined
}

/** As in `{ plate: car.plat }`: the object has a similar name, which the migration neither reads nor keeps. */
function* findingDroppedProperty(
  trial: Trial,
  migrated: object,
  reads: readonly AbsentRead[],
): Steps<Loss | undefined> {
  const suspects = reads
    .filter(({ isTopLevel, isKey, isData }) => !(isTopLevel || isKey || isData))
    .slice(0, maxComparedNames)
    .map((read) => ({ read, without: nearestName(read.name, read.siblings) }))
    .filter(({ without }) => without !== undefined)
  for (const { read, without = '' } of suspects.slice(0, maxSuspects)) {
    let isRead = false
    const defaultOf = (name: string) => {
      isRead ||= name === without
    }
    // Other objects may have a property of that name, and keep it.
    const prepare = (containers: readonly object[]) =>
      forEachInSteps(
        read.owners(),
        (index) => void Reflect.deleteProperty(containers[index] as object, without),
      )
    const result = yield* runningVariation(trial, { defaultOf, prepare })
    if (result === undefined || isRead) continue
    if ((yield* summarizing(result)).hash === (yield* summarizing(migrated)).hash)
      return { reads: [read], effect: `drops '${without}'` }
  }
  return undefined
}

/** The result that the migration gives if the absent suspects have this value. */
function runningWith(
  trial: Trial,
  suspects: readonly AbsentRead[],
  value: unknown,
): Steps<object | undefined> {
  const supplied = new Set(suspects.map(({ name }) => name))
  return runningVariation(trial, { defaultOf: (name) => (supplied.has(name) ? value : undefined) })
}

function* countingWith(
  trial: Trial,
  suspects: readonly AbsentRead[],
  value: unknown,
): Steps<{ notANumber: number; lost: number } | undefined> {
  const result = yield* runningWith(trial, suspects, value)
  if (result === undefined) return undefined
  const { notANumber } = yield* countingMissingValues(result)
  return { notANumber, lost: countLostNumbers(result, trial.to) }
}

/** A test such as `!record.deleted` goes the same way for every such object. Only arithmetic tells them apart. */
function boxed(value: number | null): object {
  return { [Symbol.toPrimitive]: () => value }
}

/** The first reads one by one, and then all together, since one expression may have two misspellings. */
function groupsOf(reads: readonly AbsentRead[]): (readonly AbsentRead[])[] {
  const single = reads.slice(0, maxSuspects).map((read) => [read])
  return reads.length > 1 ? [...single, reads] : single
}

/** Counts the fields that are NaN, although the initial state has a number there. */
function countLostNumbers(migrated: object, { fields }: Version): number {
  return [...fields].filter(
    ([field, value]) => Number.isFinite(value) && Number.isNaN(Reflect.get(migrated, field)),
  ).length
}
