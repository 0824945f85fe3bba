/** A native function of `node:fs`. One of its last arguments says whether it calls back, returns a promise, or blocks. */
export type NativeCall = (...args: unknown[]) => unknown
/** A program may also give any other `Uint8Array`. */
export type Path = string | Buffer

interface Request {
  oncomplete(error: unknown, ...results: unknown[]): void
}

/**
 * The native layer of `node:fs`. Its callbacks, promises, streams and synchronous calls all end here, in a few dozen
 * functions. It is not a public API, so hook-check.ts tries it first. Under `--permission`,
 * `process.binding` throws, and the import of the library would fail before a job could say why.
 */
export const binding: Record<string, NativeCall> =
  (process.permission ? undefined : Reflect.get(process, 'binding')?.('fs')) ?? {}

/** The same functions without hooks, for the hooks' own calls. */
export const native: Readonly<Record<string, NativeCall>> = { ...binding }

export function textOf(path: Path): string {
  return typeof path === 'string' ? path : Buffer.from(path).toString()
}

export function isRequest(argument: unknown): argument is Request {
  return argument instanceof (binding.FSReqCallback as unknown as new () => Request)
}

/** Wraps a native function, if this version of Node.js has it. The latest wrapper is called first. */
export function wrap(name: string, wrapperOf: (real: NativeCall) => NativeCall): void {
  const real = binding[name]
  if (real !== undefined) binding[name] = wrapperOf(real)
}

export function removeWrappers(): void {
  for (const [name, real] of Object.entries(native))
    if (binding[name] !== real) binding[name] = real
}

/** Calls `before` ahead of each call of a native function. If the call succeeds, what `before` returns maps its result. */
export function intercept<Args extends unknown[], Result>(
  name: string,
  before: (...args: Args) => (result: Result) => Result,
): void {
  wrap(name, (real) => (...args) => {
    const mapped = before(...(args as Args)) as (result: unknown) => unknown
    const request = args.find(isRequest)
    if (request) {
      const { oncomplete } = request
      request.oncomplete = (error, ...results) => {
        const result = error ? undefined : mapped(results[0])
        oncomplete.call(request, error, ...(results.length > 0 ? [result] : []))
      }
      return real(...args)
    }
    const result = real(...args)
    if (result instanceof Promise) return result.then(mapped)
    // Older functions put their error into an object instead of throwing it.
    return Object(args.at(-1)).errno === undefined ? mapped(result) : result
  })
}

/** Calls `done` after each call of a native function that succeeds, before the program learns of it. */
export function observe<Args extends unknown[], Result>(
  name: string,
  done: (result: Result, ...args: Args) => void,
): void {
  intercept(name, (...args: Args) => (result: Result) => {
    done(result, ...args)
    return result
  })
}

/** Observes both ways to open a file. */
export function observeOpens(done: (fd: number, path: Path, flags: number) => void): void {
  observe('open', done)
  observe('openFileHandle', ({ fd }: { fd: number }, path: Path, flags: number) =>
    done(fd, path, flags),
  )
}
