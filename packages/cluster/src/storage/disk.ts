import { constants, existsSync, write } from 'node:fs'
import { type FileHandle, mkdir, open, rm, stat } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import { renameWithRetry } from '@quorate/operating-system/rename'
import { syncDirectory } from './directory-sync.ts'

/** A parent cannot be synced if this user may not read it, as with mode 711, or if its file system is read-only. */
const foreignParentCodes = ['EACCES', 'EPERM', 'EROFS', 'EINVAL']

/**
 * The file system operations that the WAL uses. Tests override them to count, delay or fail operations,
 * and to simulate a power cut; the files below are real.
 */
export class Disk {
  /**
   * Opens a file. `create` makes it, or empties it, and `read` opens it read-only.
   * @param hint every write will be synced. Linux can do both in one call (O_DSYNC), which saves a trip to
   * the thread pool. On macOS that flag does not flush the drive's cache, so it is not used there.
   */
  async open(
    path: string,
    how: 'existing' | 'create' | 'read',
    hint?: 'write through',
  ): Promise<DiskFile> {
    const { O_RDONLY, O_RDWR, O_CREAT, O_TRUNC, O_DSYNC } = constants
    const writesThrough = hint !== undefined && process.platform === 'linux'
    const flags =
      (how === 'read' ? O_RDONLY : O_RDWR) |
      (how === 'create' ? O_CREAT | O_TRUNC : 0) |
      (writesThrough ? O_DSYNC : 0)
    return new DiskFile(await open(path, flags, 0o600), writesThrough)
  }

  /** Creates a directory and its missing parents, and fsyncs them so that they survive a power failure. */
  async createDirectory(path: string): Promise<void> {
    // Avoid `recursive`, which never returns for some paths, such as those in /proc.
    const parent = dirname(resolve(path))
    if (!existsSync(parent)) await this.createDirectory(parent)
    await mkdir(resolve(path)).catch(async (error: NodeJS.ErrnoException) => {
      if (error.code !== 'EEXIST' || !(await stat(path)).isDirectory()) throw error
    })
    await this.syncDirectory(parent).catch((error: NodeJS.ErrnoException) => {
      if (!foreignParentCodes.includes(error.code ?? '')) throw error
    })
  }

  async rename(from: string, to: string): Promise<void> {
    await renameWithRetry(from, to)
  }

  async remove(path: string): Promise<void> {
    await rm(path, { force: true })
  }

  /** Makes creations and renames in a directory durable. */
  async syncDirectory(path: string): Promise<void> {
    await syncDirectory(path)
  }
}

/** An open file. Every method either does all of its work or throws. */
export class DiskFile {
  readonly handle: FileHandle
  readonly #writesThrough: boolean
  #isSynced = false

  constructor(handle: FileHandle, writesThrough = false) {
    this.#writesThrough = writesThrough
    this.handle = handle
  }

  async size(): Promise<number> {
    return (await this.handle.stat()).size
  }

  /** Reads `length` bytes into a new buffer; fewer if the file ends before. */
  async read(position: number, length: number): Promise<Uint8Array> {
    const buffer = Buffer.allocUnsafeSlow(length)
    let filled = 0
    while (filled < length) {
      const { bytesRead } = await this.handle.read(
        buffer,
        filled,
        length - filled,
        position + filled,
      )
      if (bytesRead === 0) break
      filled += bytesRead
    }
    return buffer.subarray(0, filled)
  }

  write(bytes: Uint8Array, position: number): Promise<void> {
    // Use the callback API, since the handle's own `write` makes several promises and buffers for each
    // call.
    return new Promise((resolve, reject) => {
      const writeFrom = (start: number) =>
        write(
          this.handle.fd,
          bytes,
          start,
          bytes.length - start,
          position + start,
          (error, written) => {
            if (error) reject(error)
            else if (start + written < bytes.length) writeFrom(start + written)
            else resolve()
          },
        )
      writeFrom(0)
    })
  }

  /** fsync: resolves once all written data, and the file's length, would survive a power failure. */
  async sync(): Promise<void> {
    if (this.#isSynced) return
    await this.handle.datasync()
    this.#isSynced = this.#writesThrough
  }

  async truncate(size: number): Promise<void> {
    this.#isSynced = false
    await this.handle.truncate(size)
  }

  async close(): Promise<void> {
    await this.handle.close()
  }
}
