import { readSync } from 'node:fs'
import { type FileHandle, open } from 'node:fs/promises'
import { unreadableFile } from '@quorate/jobs/input/text-file'
import type { Job } from '@quorate/jobs/job'
import { shellWord } from '@quorate/primitives/shell-word'
import { UsageError } from '@quorate/primitives/usage-error'
import { withBumpedRevision } from '@quorate/state-machines/etcd'
import type { Alarm } from '@quorate/state-machines/etcd/alarms'
import { SnapshotSummary } from '@quorate/state-machines/etcd/snapshot-summary'
import { type FileBytes, isBoltFile } from '../etcd-snapshot/bolt-file.ts'
import {
  type EtcdImport,
  type ImportOptions,
  importEtcdSnapshot,
} from '../etcd-snapshot/import-snapshot.ts'
import { readBackupFile } from '../recovery/backup-files.ts'
import { BackupFormatError, isBackup } from '../storage/backup-file.ts'

/** What a new cluster is restored from. */
export interface RestoreSource {
  /** The cluster's name; empty if it has none. */
  readonly cluster: string
  /** How many members the cluster had; undefined if the file does not say. */
  readonly members: number | undefined
  readonly snapshot: Iterable<Uint8Array>
  readonly keys: number
  readonly alarms: readonly Alarm[]
  /** Set if the file came from etcd. */
  readonly imported?: EtcdImport
}

/** Reads a backup of Quorate or a snapshot of etcd. @throws UsageError */
export async function readRestoreSource(
  path: string,
  options: ImportOptions,
  job: Job,
): Promise<RestoreSource> {
  try {
    const handle = await open(path)
    try {
      const file = positionalReads(handle, (await handle.stat()).size, job)
      // A backup is ruled out first, since its values may hold anything, also a bbolt file.
      if (isBackup(file.read(0, Math.min(file.size, 64))) || !isBoltFile(file))
        return await readQuorateBackup(handle, options)
      const imported = importEtcdSnapshot(file, options)
      return {
        cluster: '',
        members: imported.summary.skipped.members,
        snapshot: imported.snapshot,
        keys: imported.summary.keys,
        alarms: [],
        imported,
      }
    } finally {
      await handle.close()
    }
  } catch (error) {
    if (error instanceof BackupFormatError) throw new UsageError(`${path} ${error.message}`)
    const { code } = error as NodeJS.ErrnoException
    if (code === undefined) throw error
    const advice =
      code === 'EISDIR'
        ? `; for a data directory, run 'quorate recover ${shellWord(path)}', or for one of etcd, restore its member/snap/db`
        : ''
    throw unreadableFile(path, error, advice)
  }
}

async function readQuorateBackup(
  handle: FileHandle,
  { markCompacted }: ImportOptions,
): Promise<RestoreSource> {
  const file = handle.createReadStream({ highWaterMark: 4 << 20, autoClose: false })
  const { info, snapshot } = await readBackupFile(file, describeOtherFile)
  if (info.isReplica)
    throw new BackupFormatError('is the backup of a replica inside a program: use restoreReplica')
  const summary = new SnapshotSummary()
  for (const piece of snapshot) summary.add(piece)
  return {
    cluster: info.cluster,
    members: info.directoryIds?.length,
    keys: summary.keys,
    alarms: summary.alarms,
    snapshot: markCompacted ? withBumpedRevision(snapshot, 0) : snapshot,
  }
}

function describeOtherFile(firstBytes: Buffer): string {
  const isFromEtcd = isBoltFile({
    size: firstBytes.length,
    read: (position, length) => firstBytes.subarray(position, position + length),
  })
  return isFromEtcd
    ? 'is an etcd snapshot, which cannot be read from a pipe: save it to a file first'
    : 'was not written by quorate backup or etcdctl snapshot save'
}

function positionalReads({ fd }: FileHandle, size: number, job: Job): FileBytes {
  let readBytes = 0
  return {
    size,
    read(position, length) {
      const buffer = Buffer.allocUnsafe(length)
      for (let filled = 0; filled < length; ) {
        const count = readSync(
          fd,
          buffer,
          filled,
          Math.min(length - filled, 1 << 30),
          position + filled,
        )
        if (count === 0) throw new BackupFormatError('became shorter while it was read')
        filled += count
      }
      readBytes += length
      job.progress(() => `Importing: ${Math.round(readBytes / 1e6)} MB read`)
      return buffer
    },
  }
}
