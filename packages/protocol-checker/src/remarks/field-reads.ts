import { isPlainObject } from '@quorate/primitives/realms'
import { factsOfFunction } from '@quorate/user-code/loader/syntax/cached-facts'

/** The fields that a monitor or a goal has read from events, by their paths, such as `output.value.term`. */
export class FieldReads {
  /** By path: whether the field existed in any of the reads. */
  readonly exists = new Map<string, boolean>()
  /** The source of each method that reads. */
  readonly #sources: readonly string[]
  /** By the path of a value: the fields that those methods spell out for it. */
  readonly #speltFields = new Map<string, readonly string[]>()
  readonly #watched = new WeakMap<object, object>()

  constructor(sources: readonly string[]) {
    this.#sources = sources
  }

  /** A proxy for the value at a path, which notes the reads of its fields at any depth. */
  watch(value: unknown, path = ''): unknown {
    if (value === undefined || value === null || typeof value === 'function') return value
    if (typeof value !== 'object') {
      this.#noteReadsInSource(value, path)
      return value
    }
    if (!this.#watched.has(value)) this.#watched.set(value, this.#proxyOf(value, path))
    return this.#watched.get(value)
  }

  #proxyOf(value: object, path: string): object {
    const handler: ProxyHandler<object> = {
      get: (target, field, receiver) => {
        const content = Reflect.get(target, field, receiver)
        if (typeof field === 'symbol') return content
        const isElement = /^-?\d/.test(field)
        const own = isElement ? `${path}[]` : path === '' ? field : `${path}.${field}`
        if (!isElement) this.#note(own, field in target)
        // A proxy must return the very contents of a frozen object.
        return Object.isFrozen(target) ? content : this.watch(content, own)
      },
    }
    // The methods of bytes refuse a proxy, but a read of a field that bytes lack goes on to their prototype.
    if (value instanceof Uint8Array) {
      const prototype = new Proxy(Object.create(Uint8Array.prototype), handler)
      return Object.setPrototypeOf(Uint8Array.from(value), prototype)
    }
    const isPlain = Array.isArray(value) || isPlainObject(value)
    return isPlain ? new Proxy(value, handler) : value
  }

  /** A number or a string can have no proxy, so only the source shows which of its fields are read. */
  #noteReadsInSource(value: unknown, path: string): void {
    if (path !== 'result' && path !== 'output.value') return
    const fields = this.#speltFields.get(path) ?? this.#fieldsSpeltFor(path)
    this.#speltFields.set(path, fields)
    for (const field of fields) this.#note(`${path}.${field}`, field in Object(value))
  }

  #fieldsSpeltFor(path: string): string[] {
    return this.#sources
      .filter((source) => path.split('.').every((name) => source.includes(name)))
      .flatMap((source) => factsOfFunction(source)?.paths ?? [])
      .filter((one) => one.slice(0, one.lastIndexOf('.')) === path)
      .map((one) => one.slice(path.length + 1))
  }

  #note(path: string, exists: boolean): void {
    if (!this.exists.get(path)) this.exists.set(path, exists)
  }
}
