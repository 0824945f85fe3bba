import { type AnyNode, type FieldObject, type Protocol, Writer } from '@quorate/protocol-api'
import { EtcdStore, inheritedCommand } from '@quorate/state-machines/etcd'
import { splitInlineSnapshot } from '@quorate/state-machines/inline-snapshots'
import { writeFileAtomically } from './atomic-file.ts'
import { createLog, type LogLocation } from './log-directory.ts'
import { readLogFile } from './log-file.ts'
import { headPath } from './log-head.ts'
import type { LogOwner } from './log-recovery.ts'
import { NumberedFiles } from './numbered-files.ts'
import { handleOf, snapshotFile } from './snapshot-format.ts'

/** The durable fields of Raft (`content`) and of Multi-Paxos (`value`) that differ between the formats. */
interface ChangedFields {
  readonly snapshot?: { content: Uint8Array }
  readonly log: readonly ({ [Name in 'content' | 'value']?: { body?: Uint8Array } } | undefined)[]
}

/**
 * Migrates a data directory from format 1, which kept everything in the file `log`, to format 2. That file
 * is replaced last and atomically, so after a crash the migration starts again.
 * @param node a new node that `location.owner` fills. It is thrown away afterwards
 */
export async function migrateLog(
  location: LogLocation & { readonly owner: LogOwner },
  protocol: Protocol,
  node: AnyNode,
): Promise<void> {
  if (node.snapshotsInUse === undefined) return await copyLog(location)
  const { position } = await readLogFile(
    location.disk,
    headPath(location.directory),
    location.owner,
  )
  const fields = node as unknown as ChangedFields
  await moveSnapshot(location, fields)
  if (node.host.application instanceof EtcdStore) markCommands(fields)
  const writer = new Writer()
  protocol.node.state.durable.write(writer, node as unknown as FieldObject)
  const checkpoint = position > 0 ? { position, bytes: writer.finish() } : undefined
  await createLog(location, undefined, { checkpoint, records: [] })
}

/** The records of the other protocols stay as they are. */
async function copyLog(location: LogLocation): Promise<void> {
  const checkpoints: Uint8Array[] = []
  const records: Uint8Array[] = []
  const { position } = await readLogFile(location.disk, headPath(location.directory), {
    ...location.owner,
    restore: (checkpoint) => checkpoints.push(checkpoint),
    replay: (record) => records.push(record),
  })
  const [bytes] = checkpoints
  await createLog(location, undefined, {
    checkpoint: bytes && { position: position - records.length, bytes },
    records,
  })
}

async function moveSnapshot(
  { disk, directory }: LogLocation,
  { snapshot }: ChangedFields,
): Promise<void> {
  if (snapshot === undefined) return
  const { head, machine } = splitInlineSnapshot(snapshot.content)
  const path = new NumberedFiles(disk, directory, 'snapshot').pathOf(1)
  await writeFileAtomically(disk, path, snapshotFile(head, [machine]))
  snapshot.content = handleOf({ number: 1, id: undefined })
}

/**
 * Format 1 had no revisions. One node has in its snapshot what another has in its log, so these commands must
 * not make revisions, or the nodes would count differently.
 */
function markCommands({ log }: ChangedFields): void {
  for (const entry of log) {
    const write = entry?.content ?? entry?.value
    if (write?.body !== undefined) write.body = inheritedCommand(write.body)
  }
}
