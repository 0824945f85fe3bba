import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Disk } from './disk.ts'
import { LogDamageError } from './log-format.ts'

// A restore writes several files, and may be killed between any two. So it first creates the empty file `restoring`,
// and deletes that file last. No node starts from such a directory, and the next restore may replace what it holds.

const restoreMarkerName = 'restoring'

export function hasRestoreMarker(directory: string): boolean {
  return existsSync(join(directory, restoreMarkerName))
}

/** @throws LogDamageError */
export function checkRestoreFinished(directory: string): void {
  if (!hasRestoreMarker(directory)) return
  throw new LogDamageError(
    `${directory} is incomplete, since a restore or a recovery into it was interrupted: run that again`,
  )
}

/**
 * Fills a directory so that the work can be repeated after an error or a crash.
 * @param clear deletes whatever `fill` may have written
 */
export async function withRestoreMarker(
  disk: Disk,
  directory: string,
  { fill, clear }: { fill(): Promise<void>; clear(): Promise<void> },
): Promise<void> {
  const path = join(directory, restoreMarkerName)
  const removeMarker = async () => {
    await disk.syncDirectory(directory)
    await disk.remove(path)
    await disk.syncDirectory(directory)
  }
  try {
    if (hasRestoreMarker(directory)) await clear()
    await (await disk.open(path, 'create')).close()
    await disk.syncDirectory(directory)
    await fill()
    await removeMarker()
  } catch (error) {
    // If this fails too, the marker stays. The first error says more.
    await clear()
      .then(removeMarker)
      .catch(() => {})
    throw error
  }
}
