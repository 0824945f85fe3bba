import { randomUUID } from 'node:crypto'
import {
  closeSync,
  fsyncSync,
  openSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { renameWithRetrySync } from '@quorate/operating-system/rename'
import { plainReason } from '@quorate/primitives/error-text'
import { UsageError } from '@quorate/primitives/usage-error'

/**
 * A file that is written at the end of a command, whole or not at all: first under another name, then
 * renamed. The constructor tries whether it can be written, so that a command fails before its work,
 * not after.
 */
export class OutputFile {
  readonly #path: string
  /**
   * The name under which it is written first; undefined if the target is not a regular file, such as
   * /dev/stdout.
   */
  readonly #temporary: string | undefined
  readonly #mode: number

  /** @throws UsageError if the file cannot be written */
  constructor(path: string, mode = 0o666) {
    this.#mode = mode
    try {
      const target = existing(path)
      if (target?.isFolder) throw new UsageError(`cannot write '${path}': it is a folder`)
      this.#path = target?.path ?? path
      this.#temporary =
        target === undefined || target.isFile ? `${this.#path}.${randomUUID()}.part` : undefined
      closeSync(this.#open())
      // A command that is killed during its work leaves nothing behind.
      this.discard()
    } catch (error) {
      if (error instanceof UsageError) throw error
      throw new UsageError(`cannot write '${path}': ${plainReason(error)}`)
    }
  }

  /**
   * Writes all of it, at once or piece by piece.
   * @throws UsageError if the disk is full, or the file was taken away meanwhile
   */
  write(content: Uint8Array | Iterable<Uint8Array>): void {
    const file = this.#checked(() => this.#open())
    try {
      for (const piece of content instanceof Uint8Array ? [content] : content)
        this.#checked(() => writeFileSync(file, piece))
      this.#checked(() => this.#finish(file))
    } finally {
      closeSync(file)
    }
  }

  #finish(file: number): void {
    if (this.#temporary === undefined) return
    fsyncSync(file)
    renameWithRetrySync(this.#temporary, this.#path)
  }

  #checked<T>(act: () => T): T {
    try {
      return act()
    } catch (error) {
      throw new UsageError(`cannot write '${this.#path}': ${plainReason(error)}`)
    }
  }

  #open(): number {
    return openSync(this.#temporary ?? this.#path, this.#temporary ? 'wx' : 'w', this.#mode)
  }

  /** Deletes the file if it was begun and not finished. */
  discard(): void {
    if (this.#temporary !== undefined) rmSync(this.#temporary, { force: true })
  }
}

/** The status of the file at a path, after following links; undefined if nothing is there. */
function existing(path: string): { path: string; isFile: boolean; isFolder: boolean } | undefined {
  const status = statSync(path, { throwIfNoEntry: false })
  if (status === undefined) return undefined
  return { path: realpathSync(path), isFile: status.isFile(), isFolder: status.isDirectory() }
}
