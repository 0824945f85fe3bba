import { closeSync } from 'node:fs'
import { resolve } from 'node:path'
import { StringDecoder } from 'node:string_decoder'
import type { Preopen } from './preopens.ts'
import { type NoteOperation, RealFile } from './real-file.ts'
import type { ThreadLink } from './thread-link.ts'

/** What a descriptor refers to. Reads and writes return the number of bytes; a read that would block returns -1. */
export interface OpenFile {
  /** Undefined for a standard stream. */
  readonly path?: string
  /** What the module calls a preopened directory. */
  readonly preopenName?: string
  readonly real?: RealFile
  flags: number
  position: number
  read(buffer: Buffer): number
  write(buffer: Buffer): number
}

const nonBlockingFlag = 4

/** The descriptors of a node: its standard streams, its preopened directories, and the real files that it opens. */
export class OpenFiles {
  /** Tells the harness of a file operation, if it has asked for them. */
  readonly note: NoteOperation | undefined
  readonly #files: Map<number, OpenFile>
  readonly #streamPaths: readonly string[]
  #lastDescriptor = 2

  constructor(link: ThreadLink, preopens: readonly Preopen[], reportsFiles: boolean) {
    const { reporter } = link
    this.note = reportsFiles ? (operation) => reporter.noteFileOperation(operation) : undefined
    const root = preopens[0]!.path
    this.#streamPaths = ['stdin', 'stdout', 'stderr'].map((name) => resolve(root, 'dev', name))
    this.#files = new Map([
      [0, standardInput(link)],
      [1, standardOutput((text) => reporter.writeStdout(text))],
      [2, standardOutput((text) => reporter.writeStderr(text))],
    ])
    for (const { name, path } of preopens)
      this.#files.set(++this.#lastDescriptor, { ...unusable, path, preopenName: name })
  }

  get(descriptor: number): OpenFile {
    return this.#files.get(descriptor) ?? fail('EBADF')
  }

  open(path: string, oflags: number, granted: bigint, flags: number): number {
    const stream = this.#streamPaths.indexOf(path)
    const file =
      stream < 0 ? new RealFile(path, oflags, granted, flags, this.note) : this.get(stream)
    this.#files.set(++this.#lastDescriptor, file)
    return this.#lastDescriptor
  }

  close(descriptor: number): void {
    const { real } = this.get(descriptor)
    this.#files.delete(descriptor)
    if (real) closeSync(real.descriptor)
  }

  closeAll(): void {
    for (const descriptor of this.#files.keys()) this.close(descriptor)
  }
}

/** Throws an error like those of `node:fs`. */
export function fail(code: string): never {
  throw Object.assign(new Error(code), { code })
}

const unusable: OpenFile = {
  flags: 0,
  position: 0,
  read: () => fail('EBADF'),
  write: () => fail('EBADF'),
}

function standardInput(link: ThreadLink): OpenFile {
  return {
    ...unusable,
    read(buffer) {
      while (link.unread.length === 0) {
        // Go asks for this mode, since a read that blocks would stop all goroutines.
        if (this.flags & nonBlockingFlag) return -1
        link.wait(undefined)
      }
      const line = link.unread.shift()!
      const length = line.copy(buffer)
      if (length < line.length) link.unread.unshift(line.subarray(length))
      return length
    },
  }
}

function standardOutput(write: (text: string) => void): OpenFile {
  const decoder = new StringDecoder()
  return {
    ...unusable,
    write(buffer) {
      write(decoder.write(buffer))
      return buffer.length
    },
  }
}
