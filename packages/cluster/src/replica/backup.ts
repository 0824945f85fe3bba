import { createReadStream, statSync } from 'node:fs'
import { BadRequestError } from '../client/client-errors.ts'
import {
  BackupWriteError,
  readBackupFile,
  type WrittenBackup,
  writeBackupFile,
} from '../recovery/backup-files.ts'
import { fileVersion } from '../recovery/backup-replacement.ts'
import { BackupFormatError, backupFile, type InitialFields } from '../storage/backup-file.ts'

const readBytes = 4 << 20

interface CapturedState {
  readonly revision: number
  readonly snapshot: Iterable<Uint8Array>
  readonly directoryIds: readonly string[]
}

/**
 * Creates or replaces a backup atomically, without blocking the node.
 * @param capture is called after the version of the file at `path` has been read, so that a concurrent backup is detected
 * @throws BadRequestError, or the error of `capture`
 */
export async function writeBackup(
  path: string,
  initialFields: InitialFields,
  capture: () => Promise<CapturedState>,
): Promise<WrittenBackup & { readonly revision: number }> {
  try {
    if (statSync(path, { throwIfNoEntry: false })?.isFile() === false)
      throw new BadRequestError(`cannot write the backup ${path}: it is not a regular file`)
    const versionAtStart = fileVersion(path)
    const { revision, snapshot, directoryIds } = await capture()
    const chunks = backupFile(
      { cluster: '', directoryIds, isLocal: false, isReplica: true, initialFields },
      snapshot,
    )
    return { revision, ...(await writeBackupFile(path, chunks, { versionAtStart })) }
  } catch (error) {
    const cause = error instanceof BackupWriteError ? error.cause : error
    throw fileError(`cannot write the backup ${path}`, cause)
  }
}

/** Verifies a replica's backup, and returns its content. @throws BadRequestError */
export async function readReplicaBackup(
  path: string,
): Promise<{ readonly snapshot: Uint8Array[]; readonly initialFields: InitialFields }> {
  const notOfReplica = "was not written by a replica's backup()"
  try {
    const file = createReadStream(path, { highWaterMark: readBytes })
    const { info, snapshot } = await readBackupFile(file, () => notOfReplica)
    if (info.isReplica) return { snapshot, initialFields: info.initialFields ?? {} }
    throw new BackupFormatError(`${notOfReplica}: use 'quorate restore'`)
  } catch (error) {
    if (error instanceof BackupFormatError) throw new BadRequestError(`${path} ${error.message}`)
    if ((error as NodeJS.ErrnoException).code === 'EISDIR')
      throw new BadRequestError(`${path} is a directory: for a data directory, call recoverReplica`)
    throw fileError(`cannot read the backup ${path}`, error)
  }
}

function fileError(what: string, cause: unknown): unknown {
  const { syscall, message } = cause as NodeJS.ErrnoException
  // The system's message ends with the call and its path, which may be that of the temporary file.
  return syscall ? new BadRequestError(`${what}: ${message.split(', ')[0]}`, { cause }) : cause
}
