// Newer versions of Node.js write a whole file, or copy a whole directory, in one native job. No hook would see its
// parts, and no other operation could come between them, although one on another thread can.

import { binding, type Path } from './binding.ts'

const fs = process.getBuiltinModule('node:fs')

type Done = (error: Error | null) => void

export function splitJobs(): void {
  splitCopies()
  if (binding.WriteFileJob !== undefined) splitWholeWrites()
}

/** With a filter, Node.js copies one file after the other. */
function splitCopies(): void {
  const addFilter = (owner: object, name: string): void => {
    const copy = Reflect.get(owner, name) as (...args: unknown[]) => unknown
    Reflect.set(owner, name, (from: unknown, to: unknown, ...rest: unknown[]) => {
      const [options, ...more] = typeof rest[0] === 'function' ? [undefined, ...rest] : rest
      const needsFilter = Object(options).recursive === true && Object(options).filter === undefined
      return copy(
        from,
        to,
        needsFilter ? { ...Object(options), filter: () => true } : options,
        ...more,
      )
    })
  }
  addFilter(fs, 'cpSync')
  if (binding.CpDirJob === undefined) return
  addFilter(fs, 'cp')
  addFilter(fs.promises, 'cp')
}

function splitWholeWrites(): void {
  const { open, writeFile, close } = fs
  const write = (
    path: Path,
    data: Uint8Array,
    options: { flag?: string | number; mode?: number },
    done: Done,
  ) =>
    open(path, options.flag ?? 'w', options.mode, (error, fd) => {
      if (error) done(error)
      else writeFile(fd, data, options as object, (failure) => close(fd, () => done(failure)))
    })
  class WriteFileJob {
    ondone: Done | undefined
    readonly run: () => void

    constructor(path: Path, flag: number, mode: number, data: Uint8Array) {
      this.run = () => write(path, data, { flag, mode }, (error) => this.ondone?.(error))
    }
  }
  Object.assign(binding, { WriteFileJob })
  // The callback API has kept its own reference to the job.
  let aborted: AbortSignal | undefined
  const viaDescriptor = (target: Path | number, data: Uint8Array, ...rest: unknown[]) => {
    const done = rest.at(-1)
    const given = rest.length > 1 ? rest[0] : undefined
    const options = typeof given === 'string' ? { encoding: given } : Object(given)
    if (typeof done !== 'function' || typeof target === 'number' || options.signal?.aborted)
      return Reflect.apply(writeFile, fs, [target, data, ...rest])
    // With an aborted signal, Node.js's own function only checks the arguments.
    aborted ??= AbortSignal.abort()
    writeFile(target as string, data, { ...options, signal: aborted }, () => {})
    write(target, data, options, done as Done)
  }
  Object.assign(fs, { writeFile: viaDescriptor })
}
