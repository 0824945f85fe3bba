import type { Reporter } from '../../lockstep/step-report.ts'
import { binding, isRequest, type NativeCall, type Path, textOf, wrap } from '../files/binding.ts'
import { openedAs } from '../files/descriptors.ts'
import { callWords } from './call-words.ts'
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

const modeIndexes: { readonly [name: string]: number } = { access: 1, copyFile: 2 }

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

/** A call of a native function. */
interface Call {
  readonly isSync?: boolean
  start(): unknown
  /** Called right after its effect. */
  performed?(error: unknown): void
}

/** Runs the asynchronous calls of `node:fs` on the simulated thread pool. */
export function scheduleFileWork(pool: ThreadPool, reporter: Reporter): void {
  const noting = (name: string, args: unknown[]) => (error: unknown) => {
    const words = callWords(name, args, error)
    if (words !== undefined) reporter.noteFileCall(words)
  }
  /** The files that Node.js reads to import them. Newer versions do that synchronously, so it takes no time in any. */
  const modules = new Set<unknown>()

  for (const name of [...byDescriptor, ...byPath]) {
    const hasDescriptor = byDescriptor.includes(name)
    wrap(name, (real) => (...args) => {
      const [target] = args
      const request = args.find(isRequest)
      const isPromise = args.includes(binding.kUsePromises)
      if (!(isPromise || request) || modules.has(target)) return real(...args)
      // The native function throws at once for what is no descriptor, or no mode.
      if (hasDescriptor && !isDescriptor(target)) return real(...args)
      if (name in modeIndexes && !isMode(args[modeIndexes[name]!])) return real(...args)
      if (name === 'openFileHandle' && isImport(textOf(target as Path)))
        return (real(...args) as Promise<Handle>).then((handle) => {
          modules.add(handle.fd)
          return handle
        })
      const isSync = syncs.includes(name) || (writes.includes(name) && syncsEachWrite(target))
      const call = { isSync, start: () => real(...args), performed: noting(name, args) }
      return request ? calledBack(pool, request, 'oncomplete', call) : promised(pool, call)
    })
  }

  const handles = (binding.FileHandle as NativeCall).prototype as Handle
  const { close } = handles
  handles.close = function (this: Handle) {
    return modules.delete(this.fd)
      ? close.call(this)
      : promised(pool, { start: () => close.call(this) })
  }

  const jobs = binding.ReadFileJob?.prototype as ReadJob | undefined
  const run = jobs?.run
  if (jobs && run) {
    jobs.run = function (this: ReadJob, ...args) {
      return calledBack(pool, this, 'ondone', {
        start: () => run.apply(this, args),
        performed: noting('read', args),
      })
    }
  }

  // The native layer of directories is out of reach.
  delayCallback(pool, 'files', fs, 'opendir')
  delayPromise(pool, 'files', fs.promises, 'opendir')
}

function promised<Result>(pool: ThreadPool, call: Call): Promise<Result> {
  return new Promise((resolve, reject) => {
    const request = {
      done: (error: unknown, result?: unknown) =>
        error ? reject(error) : resolve(result as Result),
    }
    const start = () =>
      (call.start() as Promise<Result>).then(
        (result) => request.done(null, result),
        (error) => request.done(error),
      )
    calledBack(pool, request, 'done', { ...call, start })
  })
}

/** @param key names the function of the request that the native call calls back */
function calledBack<Key extends string>(
  pool: ThreadPool,
  request: Record<Key, (error: unknown, ...results: unknown[]) => void>,
  key: Key,
  { isSync = false, start, performed }: Call,
): undefined {
  const callback = request[key]
  pool.submit({
    kind: 'files',
    isSync,
    perform(done) {
      request[key] = (...results) => {
        performed?.(results[0])
        // All calls of `stat` share one array for their results.
        const kept = results.map((one) =>
          one instanceof Float64Array || one instanceof BigInt64Array ? one.slice() : one,
        )
        done(() => Reflect.apply(callback, request, kept))
      }
      try {
        start()
      } catch (error) {
        request[key](error)
      }
    },
  })
}

function isDescriptor(value: unknown): boolean {
  return typeof value === 'number' && value === (value | 0) && value >= 0
}

function isMode(value: unknown): boolean {
  return value == null || (typeof value === 'number' && value > -1 && value < 8)
}

function syncsEachWrite(fd: unknown): boolean {
  const { O_DSYNC, O_SYNC } = fs.constants
  return ((openedAs(fd)?.flags ?? 0) & (O_DSYNC | O_SYNC)) !== 0
}

function isImport(path: string): boolean {
  if (!/\.([cm]?[jt]sx?|json|wasm)$/.test(path)) return false
  const { stackTraceLimit, prepareStackTrace } = Error
  // The program may have changed both.
  Object.assign(Error, { stackTraceLimit: 10, prepareStackTrace: undefined })
  const { stack = '' } = new Error('the caller')
  Object.assign(Error, { stackTraceLimit, prepareStackTrace })
  // oxlint-disable-next-line error-text/no-matching -- This looks for a frame, and the error is only the way to get it.
  return stack.includes('node:internal/modules/esm/load:')
}
