import { withoutPauses } from '@quorate/state-machines/pieces'
import { BadRequestError } from '../client/client-errors.ts'
import type { InitialFields } from '../storage/backup-file.ts'
import { reasonToRejectState, shapeWarnings } from './machine/state-shape.ts'
import { notANumberWarnings } from './machine/state-warnings.ts'
import type { MachineStore } from './machine-store.ts'
import { summarizing } from './values/hash.ts'

/**
 * Checks a store that was loaded from a backup, or replayed from a directory, against the user's machine.
 * @param records what the backup or the directories say about the machine that wrote them
 * @returns warnings about likely mistakes in the machine, which do not keep a replica from running
 * @throws BadRequestError if the data is of another machine
 */
export function checkStore(
  { machine }: MachineStore<object>,
  records: readonly InitialFields[],
): string[] {
  const { state, version } = machine
  const reason = reasonToRejectState(state, version, records)
  if (reason !== undefined) throw new BadRequestError(reason)
  const [notANumber] = notANumberWarnings(withoutPauses(summarizing(state)), version).values()
  return [
    ...shapeWarnings(state, version),
    ...machine.reducers.warnings,
    ...(notANumber ? [notANumber] : []),
  ]
}
