import { randomUUID } from 'node:crypto'
import { closeSync, fsyncSync, openSync, rmSync, writeFileSync } from 'node:fs'
import { renameWithRetrySync } from './rename.ts'
import { restrictToOwner } from './secret-file.ts'

interface WriteOptions {
  /** The temporary file. The default name is unique, so concurrent writers do not share it. */
  readonly temporary?: string
  /** Whether to fsync the file before the rename. */
  readonly flush?: boolean
  readonly mode?: number
  /** Implies `flush` and mode 0o600, and restricts the file to its owner on Windows too. */
  readonly isSecret?: boolean
}

/**
 * Replaces a file atomically. The rename survives a power loss only if the caller then fsyncs the directory.
 * @param contents in parts, if one string may be too long
 */
export function writeAndRename(
  path: string,
  contents: string | Uint8Array | readonly string[],
  { temporary = `${path}.${randomUUID()}`, flush, mode, isSecret }: WriteOptions = {},
): void {
  const file = openSync(temporary, 'w', isSecret ? 0o600 : mode)
  try {
    try {
      if (isSecret) restrictToOwner(temporary)
      for (const part of [contents].flat()) writeFileSync(file, part)
      if (flush || isSecret) fsyncSync(file)
    } finally {
      closeSync(file)
    }
    renameWithRetrySync(temporary, path)
  } catch (error) {
    // On a full disk, other files need this room.
    rmSync(temporary, { force: true })
    throw error
  }
}
