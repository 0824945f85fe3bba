/**
 * Returns a function that adds a lazily computed property to an object.
 *
 * A getter in an object literal would do the same, but V8 allocates it in the old generation. There it keeps
 * everything that it references alive until a full collection: a whole run, thousands of times in a sweep.
 */
export function lateProperty<Name extends string>(name: Name) {
  const source = Symbol(name)
  function get(this: { readonly [source]: () => unknown }): unknown {
    return this[source]()
  }
  return <T extends object, Value>(object: T, value: () => Value) =>
    Object.defineProperties(object, {
      [source]: { value },
      [name]: { get, enumerable: true, configurable: true },
    }) as T & { readonly [_ in Name]: Value }
}
