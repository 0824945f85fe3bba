import {
  binding,
  isRequest,
  type NativeCall,
  observeOpens,
  type Path,
  textOf,
  wrap,
} from '../files/binding.ts'
import { delayCallback, delayPromise } from './delayed-results.ts'
import type { ThreadPool } from './thread-pool.ts'

const fs = process.getBuiltinModule('node:fs')

const syncs = ['fsync', 'fdatasync']
const writes = ['writeBuffer', 'writeBuffers', 'writeString']
const byDescriptor = [
  ...syncs,
  ...writes,
  ...'close read readBuffers fstat ftruncate fchmod fchown futimes'.split(' '),
]
const byPath =
  `open openFileHandle access stat lstat statfs readdir readdirRecursive readlink realpath rename link symlink unlink
  mkdir mkdtemp rmdir copyFile chmod chown lchown utimes lutimes`.split(/\s+/)

/** A native `FileHandle`. */
interface Handle {
  readonly fd: number
  close(): Promise<void>
}

/** Newer versions of Node.js read a small file in one native job. */
interface ReadJob {
  ondone(...results: unknown[]): void
  run(...args: unknown[]): unknown
}

/** Runs the asynchronous calls of `node:fs` on the simulated thread pool. */
export function scheduleFileWork(pool: ThreadPool): void {
  /** The files on which every write is a sync. */
  const syncedFiles = new Set<unknown>()
  observeOpens((fd, _, flags) => {
    if (flags & (fs.constants.O_DSYNC | fs.constants.O_SYNC)) syncedFiles.add(fd)
    else syncedFiles.delete(fd)
  })
  /** The files that Node.js reads to import them. Newer versions do that synchronously, so it takes no time in any. */
  const modules = new Set<unknown>()

  for (const name of [...byDescriptor, ...byPath]) {
    const hasDescriptor = byDescriptor.includes(name)
    wrap(name, (real) => (...args) => {
      const [target] = args
      const request = args.find(isRequest)
      const isPromise = args.includes(binding.kUsePromises)
      if (!(isPromise || request) || modules.has(target)) return real(...args)
      // The native function throws at once for what is no descriptor.
      if (hasDescriptor && !isDescriptor(target)) return real(...args)
      if (name === 'openFileHandle' && isImport(textOf(target as Path)))
        return (real(...args) as Promise<Handle>).then((handle) => {
          modules.add(handle.fd)
          return handle
        })
      const isSync = syncs.includes(name) || (writes.includes(name) && syncedFiles.has(target))
      const call = () => real(...args)
      return request
        ? calledBack(pool, isSync, request, 'oncomplete', call)
        : promised(pool, isSync, call)
    })
  }

  const handles = (binding.FileHandle as NativeCall).prototype as Handle
  const { close } = handles
  handles.close = function (this: Handle) {
    return modules.delete(this.fd)
      ? close.call(this)
      : promised(pool, false, () => close.call(this))
  }

  const jobs = binding.ReadFileJob?.prototype as ReadJob | undefined
  const run = jobs?.run
  if (jobs && run) {
    jobs.run = function (this: ReadJob, ...args) {
      return calledBack(pool, false, this, 'ondone', () => run.apply(this, args))
    }
  }

  // The native layer of directories is out of reach.
  delayCallback(pool, 'files', fs, 'opendir')
  delayPromise(pool, 'files', fs.promises, 'opendir')
}

function promised<Result>(pool: ThreadPool, isSync: boolean, call: () => unknown): Promise<Result> {
  return new Promise((resolve, reject) =>
    pool.submit({
      kind: 'files',
      isSync,
      perform: (done) =>
        void new Promise<Result>((settle) => settle(call() as Result)).then(
          (result) => done(() => resolve(result)),
          (error) => done(() => reject(error)),
        ),
    }),
  )
}

function calledBack<Key extends string>(
  pool: ThreadPool,
  isSync: boolean,
  request: Record<Key, (error: unknown, ...results: unknown[]) => void>,
  key: Key,
  call: () => unknown,
): undefined {
  const callback = request[key]
  pool.submit({
    kind: 'files',
    isSync,
    perform(done) {
      request[key] = (...results) => {
        // All calls of `stat` share one array for their results.
        const kept = results.map((one) =>
          one instanceof Float64Array || one instanceof BigInt64Array ? one.slice() : one,
        )
        done(() => Reflect.apply(callback, request, kept))
      }
      try {
        call()
      } catch (error) {
        request[key](error)
      }
    },
  })
}

function isDescriptor(value: unknown): boolean {
  return typeof value === 'number' && value === (value | 0) && value >= 0
}

function isImport(path: string): boolean {
  if (!/\.([cm]?[jt]sx?|json|wasm)$/.test(path)) return false
  const { stackTraceLimit, prepareStackTrace } = Error
  // The program may have changed both.
  Object.assign(Error, { stackTraceLimit: 10, prepareStackTrace: undefined })
  const { stack = '' } = new Error('the caller')
  Object.assign(Error, { stackTraceLimit, prepareStackTrace })
  return stack.includes('node:internal/modules/esm/load:')
}
