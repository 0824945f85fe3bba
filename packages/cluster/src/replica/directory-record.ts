import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { inSlices } from '@quorate/operating-system/time-slices'
import { BadRequestError } from '../client/client-errors.ts'
import { CombinedLog } from '../recovery/combined-log.ts'
import { readDirectory } from '../recovery/directory-contents.ts'
import type { InitialFields } from '../storage/backup-file.ts'
import { readChecksummed } from '../storage/checksummed-file.ts'
import { LogDamageError } from '../storage/log-format.ts'
import { machineBytesOf } from '../storage/snapshot-format.ts'
import { type Entry, machineEntry, unpack } from './machine/formats.ts'
import { initialFieldsOf, isOfOtherMachine } from './machine/initial-fields.ts'
import { type Capabilities, MachineFile } from './machine/machine-file.ts'
import { reasonToRejectState } from './machine/state-shape.ts'
import { commandNamesOf, type Version } from './machine/versions.ts'
import { readingMachineSnapshot } from './machine-store.ts'

// A data directory records the initial fields and the commands of its machine in `machine.json`, so that another machine
// does not open it.

/**
 * Reads a directory before its node starts. It changes nothing, and runs no command.
 * @throws BadRequestError if the directory holds commands of another machine, or DirectoryInUseError
 */
export async function checkDirectoryRecord(
  directory: string,
  versions: readonly Version[],
): Promise<void> {
  const path = join(directory, 'machine.json')
  const { initialFields: record, commands = {} } = existsSync(path)
    ? new MachineFile(directory)
    : {}
  if (record === undefined) return
  const recorded = versions.filter(({ number }) => record[number])
  const differing = recorded.filter((version) =>
    isOfOtherMachine(stateOf(record[version.number]), version, [record]),
  )
  const isUnrelated = differing.length === recorded.length
  const hasOtherCommands = versions.some((version) => reasonToRejectCommands(version, commands))
  if (differing.length === 0 && !isUnrelated && !hasOtherCommands) return
  // The record may be of a machine that never ran a command, or of a version that was rolled back before the switch.
  for (const [number, saved] of await versionsIn(directory)) {
    const version =
      versions.find((one) => one.number === number) ?? (isUnrelated ? versions.at(-1) : undefined)
    const fields = record[number]
    if (!(version && fields)) continue
    const state = { ...stateOf(fields), ...saved }
    const reason =
      reasonToRejectState(state, version, [{ [version.number]: fields }]) ??
      reasonToRejectCommands(version, commands)
    if (reason === undefined) continue
    throw new BadRequestError(
      `cannot open ${directory}: ${reason}. If this machine did write the data, delete ${path}`,
    )
  }
}

/** Two machines may share a field such as `revision`. A machine without commands can change no data. */
function reasonToRejectCommands(
  { number, commands }: Version,
  record: Capabilities,
): string | undefined {
  const [recorded, [own]] = [record[number] ?? [], commands.keys()]
  if (own === undefined || recorded.length === 0 || recorded.some((name) => commands.has(name)))
    return undefined
  return `the data is of another machine: it has commands such as '${recorded[0]}', and version ${number} of this machine has none of them. Pass the machine that wrote the data. If this release has renamed the commands, give it a new version, with the old machine as 'previous'`
}

/** Stands in for the recorded machine's initial state. */
function stateOf(fields: readonly string[] = []): object {
  return Object.fromEntries(fields.map((field) => [field, null]))
}

/** The versions that have run in a directory. The version of its snapshot comes with the snapshot's state. */
async function versionsIn(directory: string): Promise<Map<number, object>> {
  const found = new Map<number, object>()
  const contents = await readDirectory(directory).catch((error: unknown) => {
    // The node reports or repairs the damage when it starts.
    if (!(error instanceof LogDamageError)) throw error
  })
  if (!contents) return found
  const { snapshot, stored } = new CombinedLog([contents])
  if (snapshot) {
    const pieces = machineBytesOf(readChecksummed(snapshot.path, snapshot.start))
    const { commandsRun, machine } = await inSlices(readingMachineSnapshot(pieces))
    if (commandsRun > 0) found.set(machine.version, machine.state)
  }
  for (const write of stored.entries) {
    if (write?.body[0] !== machineEntry) continue
    const entry = unpack(write.body, 1) as Entry
    if (entry.kind === 'migrate' && !found.has(entry.to)) found.set(entry.to, {})
    else if (entry.kind !== 'migrate' && found.size === 0)
      found.set((entry.kind === undefined && entry.first) || 1, {})
  }
  return found
}

/**
 * Durably records a machine in a directory. A version that the machine lacks, or that has no initial fields, keeps its
 * record, so that a start without the machine does not erase it.
 * @param inherited the records that came with the data of a new directory
 */
export async function saveDirectoryRecord(
  directory: string,
  versions: readonly Version[],
  inherited: readonly InitialFields[] = [],
): Promise<void> {
  const file = new MachineFile(directory)
  // The replica warns of a damaged file, and then rewrites it.
  if (file.damage !== undefined) return
  const record: InitialFields = Object.assign({}, ...inherited, file.initialFields)
  const own = versions.filter(({ number, fields }) => fields.size > 0 || !record[number])
  const updated = { ...record, ...initialFieldsOf(own) }
  const named = versions.filter(({ commands }) => commands.size > 0)
  const commands = { ...file.commands, ...commandNamesOf(named) }
  if (isDeepStrictEqual([updated, commands], [file.initialFields, file.commands])) return
  file.initialFields = updated
  file.commands = commands
  file.save()
  await file.close()
}
