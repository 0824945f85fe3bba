type Key = string | symbol

interface Recorded {
  readonly path: string
  readonly prototype: unknown
  readonly isExtensible: boolean
  readonly properties: ReadonlyMap<Key, PropertyDescriptor>
  /** The values behind its setters, such as `EventEmitter.defaultMaxListeners`. */
  readonly settings: ReadonlyMap<Key, unknown>
}

/** Properties that change without a node's doing, or that each node has for itself. */
const ignoredKeys = new Set<Key>([
  // Node.js fills these as it goes.
  'moduleLoadList',
  // Each node has its own.
  '_events',
  '_eventsCount',
  'globalAgent',
  // The virtual sockets replace it when the first HTTP server accepts a connection.
  '_storeHeader',
  // The package deep-equal, which Koa loads, puts a function without state on `Object.keys`.
  'shim',
])
/** Reading these has an effect: it loads undici, or prints a warning. */
const unreadGetters =
  /^(_.*|FormData|Headers|Request|Response|WebSocket|EventSource|\w+Event|\w+Storage|[FRWX]_OK|fips|lchmod.*|pid|std(in|out|err))$/

/** Records the properties of all objects that can be reached from some roots, to find a change later. */
export class ObjectSnapshot {
  readonly #objects = new Map<object, Recorded>()

  addGlobals(): void {
    this.add(globalThis, 'globalThis')
    // No property leads to the prototypes of iterators and generators.
    const samples = [[].values(), new Map().values(), new Set().values(), ''[Symbol.iterator]()]
    for (const sample of [...samples, function* () {}, async function* () {}, async () => {}])
      this.#visit(Object.getPrototypeOf(sample), 'a built-in prototype', false)
  }

  add(root: object, path: string): void {
    this.#visit(root, path, true)
  }

  /** The path of a property that has changed, if there is one. New globals are not counted. */
  firstChange(): string | undefined {
    for (const object of this.#objects.keys()) {
      const changed = this.changeOf(object)
      if (changed !== undefined) return changed
    }
    return undefined
  }

  /** The same for the own properties of one object. */
  changeOf(object: object): string | undefined {
    const recorded = this.#objects.get(object)
    if (recorded === undefined) return undefined
    const { path, prototype, isExtensible, properties, settings } = recorded
    if (Object.getPrototypeOf(object) !== prototype) return `the prototype of ${path}`
    if (Object.isExtensible(object) !== isExtensible) return path
    for (const [key, before] of properties)
      if (!isSameProperty(before, Object.getOwnPropertyDescriptor(object, key)))
        return `${path}.${String(key)}`
    for (const [key, value] of settings)
      if (!Object.is(Reflect.get(object, key), value)) return `${path}.${String(key)}`
    const added = keysOf(object).find((key) => !properties.has(key))
    return added === undefined || object === globalThis ? undefined : `${path}.${String(added)}`
  }

  /** @param isRoot whether to read its getters. Many load a class, and then become ordinary properties */
  #visit(object: unknown, path: string, isRoot: boolean): void {
    if (!isObject(object) || (!isRoot && this.#objects.has(object))) return
    const read = isRoot ? readGetters(object) : new Map<Key, unknown>()
    const properties = new Map(
      keysOf(object).map((key) => [key, Object.getOwnPropertyDescriptor(object, key)!]),
    )
    const settings = new Map([...read].filter(([key]) => properties.get(key)?.set))
    const prototype = Object.getPrototypeOf(object)
    const isExtensible = Object.isExtensible(object)
    this.#objects.set(object, { path, prototype, isExtensible, properties, settings })
    for (const [key, { value }] of properties)
      this.#visit(value ?? read.get(key), `${path}.${String(key)}`, false)
    this.#visit(prototype, `the prototype of ${path}`, false)
  }
}

/** Undefined stands for a property that does not exist. */
export function isSameProperty(
  before: PropertyDescriptor | undefined,
  now: PropertyDescriptor | undefined,
): boolean {
  if (before === undefined || now === undefined) return before === now
  return Object.is(now.value, before.value) && now.get === before.get && now.set === before.set
}

function readGetters(object: object): Map<Key, unknown> {
  const keys = keysOf(object).filter(
    (key) =>
      typeof key === 'string' &&
      !unreadGetters.test(key) &&
      Object.getOwnPropertyDescriptor(object, key)?.get,
  )
  return new Map(keys.map((key) => [key, Reflect.get(object, key)]))
}

function keysOf(object: object): Key[] {
  return Reflect.ownKeys(object).filter((key) => !ignoredKeys.has(key))
}

function isObject(value: unknown): value is object {
  return typeof value === 'function' || (typeof value === 'object' && value !== null)
}
