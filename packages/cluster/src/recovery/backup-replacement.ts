import { createHash, randomUUID } from 'node:crypto'
import { type BigIntStats, existsSync, statSync } from 'node:fs'
import { readdir, stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { formatInteger, pluralize } from '@quorate/primitives/quantity'
import { DecodeError } from '@quorate/protocol-api'
import { writeAndSync } from '../storage/atomic-file.ts'
import { BackupFormatError, readBackup } from '../storage/backup-file.ts'
import { type BackupHead, parseBackupHead } from '../storage/backup-summary.ts'
import { Disk, type DiskFile } from '../storage/disk.ts'

/** A backup is read and written in batches of this size. */
export const batchBytes = 2 << 20
const headBytes = 64 << 10
/** A temporary file that was not written to for this long is taken to belong to a process that was killed. */
const abandonedMs = 3_600_000
const temporarySuffix = /^\.[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\.part$/

const disk = new Disk()

/** An earlier backup that was kept under another name, because it may have writes that its replacement lacks. */
export interface KeptBackup {
  readonly file: string
  /** Undefined if this user may not read the file. */
  readonly revision: number | undefined
  /** Says why it was kept, and where. */
  readonly warning: string
}

export interface ReplacementOptions {
  /** The `fileVersion` of the path from before the backup's state was captured. */
  readonly versionAtStart: string
  /** The user has named the directory to back up. Such a copy may replace a later backup, which gets another name. */
  readonly isChosenCopy: boolean
}

/** A copy without a quorum must not replace a later backup of the same cluster. */
export class StaleBackupError extends Error {
  override readonly name = 'StaleBackupError'
}

/** A value that changes whenever the file at this path is replaced. */
export function fileVersion(path: string): string {
  const stats = statSync(path, { bigint: true, throwIfNoEntry: false })
  return stats ? versionOf(stats) : 'missing'
}

function versionOf({ ino, size, mtimeNs }: BigIntStats): string {
  return `${ino} ${size} ${mtimeNs}`
}

/**
 * Creates or replaces a backup atomically and durably. If the earlier file may be better, it is copied first.
 * @throws StaleBackupError, the system's error, or the error of `batches`
 */
export async function replaceBackup(
  path: string,
  batches: AsyncIterable<Uint8Array>,
  options: ReplacementOptions,
): Promise<KeptBackup | undefined> {
  await removeAbandonedFiles(path)
  return await withTemporaryFile(path, batches, async (temporary) => {
    const head = await reading(temporary, readHead)
    const outcome =
      typeof head === 'object'
        ? await reading(path, (old) => protect(path, old, head, options))
        : undefined
    if (outcome === 'superseded') return undefined
    const kept = outcome === 'unreadable' ? await moveAside(path) : outcome
    await disk.rename(temporary, path)
    return kept
  })
}

/** It judges and copies through one open file, because another process may replace the path meanwhile. */
async function protect(
  path: string,
  file: DiskFile,
  head: BackupHead,
  { versionAtStart, isChosenCopy }: ReplacementOptions,
): Promise<KeptBackup | 'superseded' | undefined> {
  const old = await readHead(file)
  if (old === undefined) return undefined
  const reason = reasonToKeep(old, head)
  if (reason === undefined) {
    const isComparable = (old.directoryIds === undefined) === (head.directoryIds === undefined)
    return isComparable ? undefined : await keepOfUnknownCluster(path, file, old.revision)
  }
  const isSameCluster = !areOfDifferentClusters(old, head)
  if (isSameCluster && head.isLocal && !isChosenCopy && old.revision > head.revision) {
    if (!(await isIntact(file))) return undefined
    throw new StaleBackupError(
      `${path} was kept, because it goes up to revision ${formatInteger(old.revision)}, and this copy without a quorum only to ${formatInteger(head.revision)}: to save the copy too, name another file`,
    )
  }
  // Concurrent backups of a busy cluster finish in any order. To leave the later one in place has the same result as
  // if this one had finished first.
  const isConcurrent = versionOf(await file.handle.stat({ bigint: true })) !== versionAtStart
  if (isConcurrent && isSameCluster && !(old.isLocal || head.isLocal || reasonToKeep(head, old)))
    return 'superseded'
  const copy = await keepCopy(path, file, old.revision)
  const warning = `the earlier backup was kept as ${copy}, because ${reason}`
  return { file: copy, revision: old.revision, warning }
}

/** Why the old backup may have writes that the new one lacks. Revisions alone miss changes of users, and commands. */
function reasonToKeep(old: BackupHead, next: BackupHead): string | undefined {
  const loss = old.isLocal
    ? 'no quorum had confirmed it, so its last writes may never have been acknowledged'
    : 'unless the cluster was restored or created anew on purpose, it has lost writes'
  if (old.revision > next.revision)
    return `it goes up to revision ${formatInteger(old.revision)}, and the new one only to ${formatInteger(next.revision)}: ${loss}`
  const [oldCommands, nextCommands] = [old.commandsRun ?? 0, next.commandsRun ?? 0]
  if (oldCommands > nextCommands)
    return `it has the state after ${pluralize(oldCommands, 'command')}, and the new one after ${formatInteger(nextCommands)}: ${loss}`
  if (areOfDifferentClusters(old, next))
    return 'it is of another cluster: unless the cluster was restored or created anew on purpose, it has lost its data'
  if (!next.isLocal) return undefined
  const doubt = 'it may have acknowledged writes that the new copy lacks'
  if (!old.isLocal) return `a quorum had confirmed it: ${doubt}`
  return (old.lastTerm ?? 0) > (next.lastTerm ?? 0)
    ? `it is from a later term: ${doubt}`
    : undefined
}

/** A restored cluster and an emptied one have the name of their predecessor, but none of its directories. */
function areOfDifferentClusters(left: BackupHead, right: BackupHead): boolean {
  const [ours, theirs] = [left.directoryIds, right.directoryIds]
  return ours && theirs ? !ours.some((id) => theirs.includes(id)) : left.cluster !== right.cluster
}

/**
 * If only one of two backups has directory ids, they may be of different clusters. During a rolling upgrade that can
 * happen every night, so only the first such file is kept.
 */
async function keepOfUnknownCluster(
  path: string,
  file: DiskFile,
  revision: number,
): Promise<KeptBackup | undefined> {
  const copy = `${path}.unknown-cluster`
  if (existsSync(copy)) return undefined
  await withTemporaryFile(path, batchesOf(file), (temporary) => disk.rename(temporary, copy))
  const warning = `the earlier backup was kept as ${copy}, because one of the two backups is from Quorate 0.8 or earlier, and does not say which cluster it is of: if both are of the same cluster, delete that file once all members are upgraded`
  return { file: copy, revision, warning }
}

/** The name includes a hash of the content, so the rename can overwrite only an identical file, and needs no lock. */
async function keepCopy(path: string, file: DiskFile, revision: number): Promise<string> {
  const hash = createHash('sha256')
  async function* hashed() {
    for await (const batch of batchesOf(file)) {
      hash.update(batch)
      yield batch
    }
  }
  return await withTemporaryFile(path, hashed(), async (temporary) => {
    const copy = `${path}.revision-${revision}-${hash.digest('hex').slice(0, 8)}`
    await disk.rename(temporary, copy)
    return copy
  })
}

/** Another user's file can be neither compared nor copied, but a rename needs only the right to write the directory. */
async function moveAside(path: string): Promise<KeptBackup | undefined> {
  const file = `${path}.unreadable-${randomUUID().slice(0, 8)}`
  try {
    await disk.rename(path, file)
  } catch (error) {
    // A concurrent backup has moved it, and warns.
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
  const warning = `the earlier file was kept as ${file}, because this user may not read it, and so cannot tell whether it has writes that the new backup lacks`
  return { file, revision: undefined, warning }
}

/** Writes and syncs a file beside `path`, lets `publish` rename it, and then syncs the directory. */
async function withTemporaryFile<Result>(
  path: string,
  batches: AsyncIterable<Uint8Array>,
  publish: (temporary: string) => Promise<Result>,
): Promise<Result> {
  // Replicas on one machine may write to the same path at the same time.
  const temporary = `${path}.${randomUUID()}.part`
  try {
    const file = await disk.open(temporary, 'create')
    try {
      await writeAndSync(file, batches)
    } finally {
      await file.close()
    }
    const result = await publish(temporary)
    await disk.syncDirectory(dirname(path))
    return result
  } finally {
    // If the file could not be created, this fails too, and would hide the cause.
    await disk.remove(temporary).catch(() => {})
  }
}

/** If the writer of such a file was only paused, its rename fails, which harms no backup. */
async function removeAbandonedFiles(path: string): Promise<void> {
  const [directory, name] = [dirname(path), basename(path)]
  const remove = async (file: string) => {
    if (Date.now() - (await stat(file)).mtimeMs > abandonedMs) await disk.remove(file)
  }
  // A failure to clean up must not prevent a backup.
  const names = await readdir(directory).catch(() => [])
  await Promise.allSettled(
    names
      .filter((one) => one.startsWith(name) && temporarySuffix.test(one.slice(name.length)))
      .map((one) => remove(join(directory, one))),
  )
}

/** @returns undefined if the file is missing or unreadable, or does not begin like a backup */
export async function readBackupFileHead(path: string): Promise<BackupHead | undefined> {
  const head = await reading(path, readHead)
  return head === 'unreadable' ? undefined : head
}

/** @returns undefined if the file is missing */
async function reading<Result>(
  path: string,
  read: (file: DiskFile) => Promise<Result>,
): Promise<Result | 'unreadable' | undefined> {
  const file = await disk.open(path, 'read').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined
    if (error.code === 'EACCES' || error.code === 'EPERM') return 'unreadable' as const
    throw error
  })
  if (typeof file !== 'object') return file
  try {
    return await read(file)
  } finally {
    await file.close()
  }
}

/** @returns undefined if the file is not a backup, or its beginning is damaged or unreadable */
async function readHead(file: DiskFile): Promise<BackupHead | undefined> {
  for (let length = headBytes; ; length *= 4) {
    let bytes: Uint8Array = new Uint8Array()
    try {
      bytes = await file.read(0, length)
      return parseBackupHead(bytes)
    } catch (error) {
      if (!(error instanceof DecodeError) || bytes.length < length) return undefined
    }
  }
}

async function* batchesOf(file: DiskFile): AsyncGenerator<Uint8Array, void> {
  for (let position = 0; ; position += batchBytes) {
    const batch = await file.read(position, batchBytes)
    if (batch.length === 0) return
    yield batch
  }
}

async function isIntact(file: DiskFile): Promise<boolean> {
  const batches: Uint8Array[] = []
  for await (const batch of batchesOf(file)) batches.push(batch)
  try {
    readBackup(batches)
    return true
  } catch (error) {
    if (error instanceof BackupFormatError) return false
    throw error
  }
}
