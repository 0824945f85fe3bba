/**
 * Makes a function that gives an object one more property, which is worked out whenever it is read.
 *
 * A getter in an object literal would do the same. But V8 makes that among its old objects, where it keeps
 * all that it can reach alive until a full collection: a whole run, thousands of times in a sweep.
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
