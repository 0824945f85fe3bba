import type { FileOperation } from '../../../messages/files.ts'
import { observe, observeOpens, type Path } from './binding.ts'
import { absolute } from './node-directories.ts'

const fs = process.getBuiltinModule('node:fs')
const { dirname } = process.getBuiltinModule('node:path')

type Note = (operation: FileOperation<string>) => void
type Position = number | bigint | null | undefined

interface OpenFile {
  readonly inode: string
  readonly flags: number
  /** Node.js cannot ask for it, so it is followed through all reads and writes. */
  position: number
}

/** Tells the harness of every file operation that goes through `node:fs`. */
export function reportFileOperations(note: Note): void {
  const files = new OpenFiles(note)
  observeOpensAndReads(files)
  observeWrites(files)
  observeNames(note)
  observeCopies(files, note)
}

class OpenFiles {
  readonly #note: Note
  readonly #byDescriptor = new Map<number, OpenFile | undefined>()

  constructor(note: Note) {
    this.#note = note
  }

  /** @param fd undefined if the file is closed again */
  open(path: Path, flags: number, fd?: number): OpenFile | undefined {
    const stats =
      fd === undefined ? fs.statSync(path, { bigint: true }) : fs.fstatSync(fd, { bigint: true })
    const file =
      stats.isFile() || stats.isDirectory()
        ? { inode: String(stats.ino), flags, position: 0 }
        : undefined
    if (fd !== undefined) this.#byDescriptor.set(fd, file)
    if (file) this.#note({ kind: 'open', inode: file.inode, path: absolute(path) })
    if (flags & fs.constants.O_TRUNC) this.truncate(file, 0)
    return file
  }

  of(fd: number): OpenFile | undefined {
    return this.#byDescriptor.get(fd)
  }

  /** @returns where a read or write of this length has begun */
  advance(file: OpenFile | undefined, length: number, position: Position): number {
    if (!file || (position ?? -1) >= 0) return Number(position)
    file.position += length
    return file.position - length
  }

  write(file: OpenFile | undefined, bytes: Buffer, position: Position): void {
    if (!file) return
    const { O_APPEND, O_DSYNC } = fs.constants
    const { inode, flags } = file
    const offset = this.advance(file, bytes.length, position)
    const data = bytes.toString('base64')
    this.#note({
      kind: 'write',
      inode,
      data,
      ...(!(flags & O_APPEND) && { offset }),
    })
    if (flags & (O_DSYNC | fs.constants.O_SYNC)) this.sync(file)
  }

  truncate(file: OpenFile | undefined, size: number): void {
    if (file) this.#note({ kind: 'truncate', inode: file.inode, size })
  }

  sync(file: OpenFile | undefined): void {
    if (file) this.#note({ kind: 'sync', inode: file.inode })
  }
}

function observeOpensAndReads(files: OpenFiles): void {
  observeOpens((fd, path, flags) => files.open(path, flags, fd))
  observe(
    'read',
    (
      length: number,
      fd: number,
      _buffer: unknown,
      _offset: number,
      _max: number,
      position: Position,
    ) => files.advance(files.of(fd), length, position),
  )
  observe('readBuffers', (length: number, fd: number, _buffers: unknown, position: Position) =>
    files.advance(files.of(fd), length, position),
  )
  observe('readFileUtf8', (_: string, fd: number) => {
    const file = files.of(fd)
    if (file) file.position = fs.fstatSync(fd).size
  })
}

function observeWrites(files: OpenFiles): void {
  const bytesOf = (view: ArrayBufferView) =>
    Buffer.from(view.buffer, view.byteOffset, view.byteLength)
  observe(
    'writeBuffer',
    (
      length: number,
      fd: number,
      view: ArrayBufferView,
      start: number | null,
      _max: number,
      position: Position,
    ) =>
      files.write(
        files.of(fd),
        bytesOf(view).subarray(start ?? 0, (start ?? 0) + length),
        position,
      ),
  )
  observe(
    'writeBuffers',
    (length: number, fd: number, views: ArrayBufferView[], position: Position) =>
      files.write(files.of(fd), Buffer.concat(views.map(bytesOf), length), position),
  )
  observe(
    'writeString',
    (length: number, fd: number, text: string, position: Position, encoding?: BufferEncoding) =>
      files.write(files.of(fd), Buffer.from(text, encoding).subarray(0, length), position),
  )
  observe('writeFileUtf8', (_: undefined, target: Path | number, text: string, flags: number) =>
    files.write(
      typeof target === 'number' ? files.of(target) : files.open(target, flags),
      Buffer.from(text),
      null,
    ),
  )
  observe('ftruncate', (_: undefined, fd: number, size: number) =>
    files.truncate(files.of(fd), size),
  )
  for (const name of ['fsync', 'fdatasync'])
    observe(name, (_: undefined, fd: number) => files.sync(files.of(fd)))
}

function observeCopies(files: OpenFiles, note: Note): void {
  const copied = (_: undefined, _from: Path, path: Path) =>
    files.write(files.open(path, fs.constants.O_TRUNC), fs.readFileSync(path), 0)
  observe('copyFile', copied)
  observe('cpSyncOverrideFile', (_: undefined, from: Path, path: Path) => {
    note({ kind: 'remove', path: absolute(path) })
    copied(undefined, from, path)
  })
}

function observeNames(note: Note): void {
  const made = (path: string, first: string): void => {
    if (path.length > first.length) made(dirname(path), first)
    note({ kind: 'mkdir', path })
  }
  // A recursive call returns the first directory that it has made.
  observe('mkdir', (first: Path | undefined, path: Path) =>
    made(absolute(path), absolute(first ?? path)),
  )
  observe('mkdtemp', (path: Path) => made(absolute(path), absolute(path)))
  for (const name of ['unlink', 'rmdir', 'rmSync'])
    observe(name, (_: undefined, path: Path) => note({ kind: 'remove', path: absolute(path) }))
  for (const kind of ['rename', 'link'] as const)
    observe(kind, (_: undefined, from: Path, path: Path) =>
      note({ kind, from: absolute(from), path: absolute(path) }),
    )
}
