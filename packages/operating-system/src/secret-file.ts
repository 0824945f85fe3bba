import { spawnSync } from 'node:child_process'
import { closeSync, fsyncSync, openSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** The well-known security identifier for whoever owns a file. */
const ownerRights = '*S-1-3-4'

/**
 * Writes and fsyncs a file that only its owner can read, such as a private key.
 * @param flag `wx` fails if the file exists
 */
export function writeSecretFile(
  path: string,
  content: string | Uint8Array,
  flag: 'w' | 'wx',
): void {
  const file = openSync(path, flag, 0o600)
  try {
    restrictToOwner(path)
    writeFileSync(file, content)
    fsyncSync(file)
  } catch (error) {
    rmSync(path, { force: true })
    throw error
  } finally {
    closeSync(file)
  }
}

/** Windows ignores a file's mode, so there this replaces the access list that it inherits from its folder. */
export function restrictToOwner(path: string): void {
  if (process.platform !== 'win32') return
  const icacls = join(process.env.SystemRoot ?? 'C:\\Windows', 'System32', 'icacls.exe')
  const words = [path, '/inheritance:r', '/grant:r', `${ownerRights}:F`]
  if (spawnSync(icacls, words, { windowsHide: true, stdio: 'ignore' }).status !== 0)
    process.emitWarning(
      `icacls could not restrict ${path} to its owner: others may be able to read it`,
    )
}
