import { constants, fstatSync, ftruncateSync, openSync, readSync, writeSync } from 'node:fs'
import type { FileOperation } from '../../messages/files.ts'

export type NoteOperation = (operation: FileOperation<string>) => void

/** The flags of a descriptor in WASI. `sync` has the bits of both O_SYNC and O_DSYNC. */
const descriptorFlags = { append: 1, sync: 2 | 16 }
/** The bits of `oflags` in WASI, from the lowest. */
const openFlags = [constants.O_CREAT, constants.O_DIRECTORY, constants.O_EXCL, constants.O_TRUNC]
const truncateFlag = 8
const rights = { read: 1n << 1n, write: 1n << 6n }

/** A file or a directory of the host that a module has opened. */
export class RealFile {
  readonly real = this
  readonly path: string
  readonly descriptor: number
  flags: number
  position = 0
  /** Of a directory that is being read. */
  names: readonly string[] = []
  readonly #inode: string
  readonly #note: NoteOperation | undefined

  constructor(
    path: string,
    oflags: number,
    granted: bigint,
    flags: number,
    note: NoteOperation | undefined,
  ) {
    let mode = granted & rights.read ? constants.O_RDWR : constants.O_WRONLY
    if (!(granted & rights.write)) mode = constants.O_RDONLY
    if (flags & descriptorFlags.append) mode |= constants.O_APPEND
    for (const [bit, flag] of openFlags.entries()) if (oflags & (1 << bit)) mode |= flag
    // A named pipe must not block the thread, which could then not be stopped.
    this.descriptor = openSync(path, mode | constants.O_NONBLOCK)
    this.path = path
    this.flags = flags
    const stats = fstatSync(this.descriptor, { bigint: true })
    this.#inode = String(stats.ino)
    this.#note = stats.isFile() || stats.isDirectory() ? note : undefined
    this.#note?.({ kind: 'open', inode: this.#inode, path })
    if (oflags & truncateFlag) this.#note?.({ kind: 'truncate', inode: this.#inode, size: 0 })
  }

  read(buffer: Buffer): number {
    const length = this.readAt(buffer, this.position)
    this.position += length
    return length
  }

  write(buffer: Buffer): number {
    const length = this.writeAt(buffer, this.position)
    this.position = this.#appends ? fstatSync(this.descriptor).size : this.position + length
    return length
  }

  readAt(buffer: Buffer, offset: number): number {
    return readSync(this.descriptor, buffer, 0, buffer.length, offset)
  }

  writeAt(buffer: Buffer, offset: number): number {
    const length = writeSync(
      this.descriptor,
      buffer,
      0,
      buffer.length,
      this.#appends ? null : offset,
    )
    this.#note?.({
      kind: 'write',
      inode: this.#inode,
      data: buffer.toString('base64', 0, length),
      ...(!this.#appends && { offset }),
    })
    if (this.flags & descriptorFlags.sync) this.sync()
    return length
  }

  truncate(size: number): void {
    ftruncateSync(this.descriptor, size)
    this.#note?.({ kind: 'truncate', inode: this.#inode, size })
  }

  /** The real call would only cost time. */
  sync(): void {
    this.#note?.({ kind: 'sync', inode: this.#inode })
  }

  get #appends(): boolean {
    return (this.flags & descriptorFlags.append) !== 0
  }
}
