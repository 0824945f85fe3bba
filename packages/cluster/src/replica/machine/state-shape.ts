import type { InitialFields } from '../../storage/backup-file.ts'
import { isOfOtherMachine } from './initial-fields.ts'
import type { Version } from './versions.ts'

// Compares the top level of a state that was loaded with the initial state of its version. Commands may add and delete
// fields, so a difference is not always a mistake.

const maxNamedFields = 5

/** Warnings about the fields that the commands expect, and that the state lacks or has with another type. */
export function shapeWarnings(state: object, version: Version): string[] {
  const remedy =
    'If a release has changed the initial state, give the machine a new version, and convert the state in migrate. Otherwise, check that the data is of this application'
  const initial = `the initial state of version ${version.number}`
  const missing = [...version.fields.keys()].filter(
    (field) => !(field in state || version.hints.mayLack(field)),
  )
  const changed = [...version.fields].flatMap(([field, value]) => {
    const [found, expected] = [containerOf(Reflect.get(state, field)), containerOf(value)]
    return found && expected && found !== expected
      ? `state.${field} is ${found}, but ${initial} has ${expected} there. ${remedy}`
      : []
  })
  if (missing.length === 0) return changed
  return [`the state lacks ${listOf(missing)}, which ${initial} has. ${remedy}`, ...changed]
}

/** Why a state must be that of another machine; undefined if it may be of this one. */
export function reasonToRejectState(
  state: object,
  version: Version,
  records: readonly InitialFields[],
): string | undefined {
  if (!isOfOtherMachine(state, version, records)) return undefined
  const { fields, number } = version
  return `the data is of another machine: its state has ${listOf(Object.keys(state))}, but version ${number} of this machine has ${listOf([...fields.keys()])}. Pass the machine that wrote the data. If this release has changed the state's fields, give it a new version, with the old machine as 'previous'`
}

/** Undefined for a value that is not one of the four common containers. */
export function containerOf(value: unknown): string | undefined {
  const type = Object.prototype.toString.call(value).slice('[object '.length, -1)
  return { Object: 'an object', Array: 'an array', Map: 'a Map', Set: 'a Set' }[type]
}

function listOf(fields: readonly string[]): string {
  const named = fields.slice(0, maxNamedFields).map((field) => `'${field}'`)
  const more = fields.length - named.length
  return named.join(', ') + (more > 0 ? ` and ${more} more` : '')
}
