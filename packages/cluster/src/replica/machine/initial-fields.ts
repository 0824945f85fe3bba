import type { InitialFields } from '../../storage/backup-file.ts'
import type { Version } from './versions.ts'

// A state that has none of a machine's initial fields may be that of another machine, but commands may also have
// deleted those fields. So backups and data directories record the initial fields of the machine that wrote them.

/** A state that is used as a dictionary may begin with any number of fields. */
const maxRecordedFields = 20

export function initialFieldsOf(versions: readonly Version[]): InitialFields {
  return Object.fromEntries(
    versions.map(({ number, fields }) => [number, [...fields.keys()].slice(0, maxRecordedFields)]),
  )
}

/**
 * Whether another machine has written a state. Without a record, as in the data of earlier releases, the answer is no,
 * since a wrong refusal could block the recovery of a cluster.
 * @param records those that came with the state
 */
export function isOfOtherMachine(
  state: object,
  { number, fields }: Version,
  records: readonly InitialFields[],
): boolean {
  if (fields.size === 0 || [...fields.keys()].some((field) => field in state)) return false
  const recorded = records.map((record) => record[number]).filter((one) => one !== undefined)
  // An initial state without fields tells nothing about its machine.
  const isOfThis = recorded.some(
    (one) => one.length === 0 || one.some((field) => fields.has(field)),
  )
  return recorded.length > 0 && !isOfThis && Object.keys(state).length > 0
}
