import { didYouMean } from '@quorate/primitives/nearest-name'
import { BadRequestError } from '../../client/client-errors.ts'
import { decoding } from '../values/decode.ts'
import type { Steps } from '../values/steps.ts'
import { type AbsentRead, listingAbsentReads, type Trial } from './absent-properties.ts'
import { findingLoss } from './migration-losses.ts'
import { containerOf } from './state-shape.ts'
import { migrating } from './versions.ts'

// A migration that misspells a property does not throw, and after the switch the data of that property is lost. So a
// trial fails if the migration reads a top-level property that the state lacks. Records often have optional properties,
// so a read below the top level fails the trial only if it demonstrably loses something.
// The switch itself has none of these checks, since it must do the same in every release and in every replay.

/** `JSON.stringify`, `Promise.resolve` and libraries such as lodash read these from any object. */
const probedNames = new Set(['toJSON', 'then', 'length'])
const identifier = /^[\p{ID_Start}_$][\p{ID_Continue}$]*$/u
const maxNamedReads = 8

/**
 * Migrates a copy of a state, and checks what the migration reads.
 * @throws what the migration throws, or BadRequestError
 */
export function* tryingMigration(trial: Trial): Steps<object> {
  const reads = yield* listingAbsentReads(trial)
  // This comes first, because the TypeError that such a read may cause does not name the property.
  const unknown = yield* findingUnknownFields(trial, reads)
  if (unknown.length > 0) throw refusal(trial, unknown, '')
  const migrated = yield* migrating(trial.state, trial.to, trial.newContext())
  const loss = yield* findingLoss(trial, migrated, reads)
  if (loss) throw refusal(trial, loss.reads, `, and ${loss.effect}`)
  return migrated
}

/** The top-level reads of a name that neither the state nor the initial state of its version has. */
function* findingUnknownFields(
  { state, from }: Trial,
  reads: readonly AbsentRead[],
): Steps<AbsentRead[]> {
  const absent = reads.filter(
    ({ name, isTopLevel }) => isTopLevel && !(name in state || probedNames.has(name)),
  )
  if (absent.length === 0) return []
  // `from.fields` leaves out the fields that begin as undefined.
  const initial = (yield* decoding(from.initialState)) as object
  const isDictionary =
    containerOf(state) === 'an object' &&
    (from.fields.size === 0 || Object.keys(state).some((key) => !(key in initial)))
  return absent.filter((read) => !(read.name in initial || (isDictionary && mayBeId(read))))
}

/** Whether the migration may have computed the name from the data, as in `old[user.friend]`. */
function mayBeId({ name, isData }: AbsentRead): boolean {
  return isData || !identifier.test(name) || name === 'undefined' || name === 'null'
}

function refusal({ from }: Trial, reads: readonly AbsentRead[], effect: string): BadRequestError {
  const [{ name, isKey }] = reads as [AbsentRead]
  const names = reads
    .slice(0, maxNamedReads)
    .map((read) => `'${read.name}'${didYouMean(read.name, read.siblings)}`)
  const what = `${reads.length > 1 ? 'properties' : 'property'} ${names.join(', ')}`
  return new BadRequestError(
    `migrate reads the ${what}, which the state of version ${from.number} does not have${isKey ? ' in that place' : ''}${effect}. An optional property needs an 'in' test before it is read, as in: '${name}' in object`,
  )
}
