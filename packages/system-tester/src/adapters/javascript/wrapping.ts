// A proxy keeps the name, the length and the properties of what it wraps, such as those that `promisify` reads.

/** The real function, with its `this`. For a class, it constructs an instance. */
export type Real<Result = unknown> = (...args: unknown[]) => Result

/** Routes the calls of a function through `call`. It does nothing if this version of Node.js lacks the function. */
export function wrapFunction<Result = unknown, Self = unknown>(
  owner: object,
  name: PropertyKey,
  call: (real: Real<Result>, args: unknown[], self: Self) => unknown,
): void {
  const target: unknown = Reflect.get(owner, name)
  if (typeof target !== 'function') return
  const wrapper = new Proxy(target, {
    apply: (_, self, args) => call((...given) => Reflect.apply(target, self, given), args, self),
  })
  define(owner, name, wrapper)
}

/** The same for `new`. @param owners the objects that export the class */
export function wrapClass<Instance extends object>(
  owners: readonly [object, ...object[]],
  name: string,
  construct: (real: Real<Instance>, args: unknown[]) => Instance,
): void {
  const target: unknown = Reflect.get(owners[0], name)
  if (typeof target !== 'function') return
  const wrapper = new Proxy(target, {
    construct: (_, args, newTarget) =>
      construct((...given) => Reflect.construct(target, given, newTarget), args),
  })
  define(target.prototype, 'constructor', wrapper)
  for (const owner of owners) define(owner, name, wrapper)
}

/** Sets a property even if it is a getter, and without making it enumerable. */
export function define(owner: object, name: PropertyKey, value: unknown): void {
  Object.defineProperty(owner, name, { value, writable: true, configurable: true })
}
