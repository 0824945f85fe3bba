/** A native function of `node:fs`. Its last argument says whether it calls back, returns a promise, or blocks. */
type NativeCall = (...args: unknown[]) => unknown

interface Request {
  oncomplete(error: unknown, ...results: unknown[]): void
}

/**
 * The native layer of `node:fs`. Its callbacks, promises, streams and synchronous calls all end here, in a dozen
 * functions. It is not a public API, so file-hook-check.ts tries it first.
 */
export const binding: Record<string, NativeCall> = Reflect.get(process, 'binding')?.('fs') ?? {}

/** Calls `done` after each call of a native function that succeeds, before the program learns of it. */
export function observe<Args extends unknown[], Result>(
  name: string,
  done: (result: Result, ...args: Args) => void,
): void {
  const real = binding[name]
  if (real === undefined) return
  binding[name] = (...args) => {
    const succeeded = (result: unknown) => {
      done(result as Result, ...(args as Args))
      return result
    }
    const request = args.at(-1)
    if (request instanceof (binding.FSReqCallback as unknown as new () => Request)) {
      const { oncomplete } = request
      request.oncomplete = (error, ...results) => {
        if (!error) succeeded(results[0])
        oncomplete.call(request, error, ...results)
      }
      return real(...args)
    }
    const result = real(...args)
    if (result instanceof Promise) return result.then(succeeded)
    // Older functions put their error into an object instead of throwing it.
    return Object(request).errno === undefined ? succeeded(result) : result
  }
}
