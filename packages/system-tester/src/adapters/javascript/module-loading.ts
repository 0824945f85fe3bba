// Loading one of Node.js's modules only to patch it would slow down the start of programs that do not use it.

const loaded: string[] = Reflect.get(process, 'moduleLoadList')
const patches = new Map<unknown, () => void>()

/** Returns one of Node.js's native modules, such as `tcp_wrap`. */
export function nativeModule<Exports>(name: string): Exports {
  return Reflect.get(process, 'binding')(name)
}

export function isLoaded(module: string): boolean {
  return loaded.includes(`NativeModule ${module}`)
}

/** Runs `patch` as soon as one of Node.js's modules has loaded, before the program gets the module. */
export function whenLoaded(module: string, patch: () => void): void {
  if (isLoaded(module)) return patch()
  const entry = `NativeModule ${module}`
  if (Object.getPrototypeOf(loaded) === Array.prototype) watchLoads()
  const earlier = patches.get(entry)
  patches.set(entry, () => {
    earlier?.()
    patch()
  })
}

/**
 * Module hooks miss `process.getBuiltinModule` and Node.js's own imports, but every load appends to `moduleLoadList`.
 * An assignment to a new index of an array reaches the `set` trap of the array's prototype.
 */
function watchLoads(): void {
  const watcher = new Proxy(Array.prototype, {
    set(prototype, index, entry, list) {
      const isSet = Reflect.set(prototype, index, entry, list)
      const patch = patches.get(entry)
      patches.delete(entry)
      patch?.()
      return isSet
    },
  })
  Object.setPrototypeOf(loaded, watcher)
}
