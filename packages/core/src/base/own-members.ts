import { nearestName } from './nearest-name.ts'
import { isPlainObject } from './realms.ts'

/** A wrapper of a user's method has this key, whose value is the object that declared the method. */
export const declaredBy = Symbol.for('quorate.declaredBy')

/**
 * Whether an unknown key of a declaration belongs to the user's own code, so that it is no mistake. That holds if the
 * object's methods use the key through `this`, or if the key is a data field of a class and resembles no known key.
 */
export function isOwnMember(owner: object, key: string, known: readonly string[]): boolean {
  const methods = methodsOf(owner)
  // A spread of a defined protocol has copies of its parts, whose keys have been accepted before.
  if (methods.some((method) => key in Object(Reflect.get(method, declaredBy)))) return true
  if (methods.some((method) => keysUsedThroughThis(String(method)).includes(key))) return true
  const isField = !isPlainObject(owner) && typeof Reflect.get(owner, key) !== 'function'
  return isField && nearestName(key, known) === undefined
}

/** Includes inherited methods, but no constructor, which only assigns the fields. */
function methodsOf(owner: object): (() => unknown)[] {
  const parent: object | null = Object.getPrototypeOf(owner)
  const own = Object.entries(Object.getOwnPropertyDescriptors(owner)).flatMap(
    ([name, { value, get }]) => (name === 'constructor' ? [] : [value, get]),
  )
  // A node's class is a function too, but its `this` is the node.
  const methods = own.filter((one) => typeof one === 'function' && !('schema' in one))
  return parent ? [...methods, ...methodsOf(parent)] : methods
}

/** Finds `this.key`, `this?.key`, `this['key']` and `{ key } = this`, also where a cast has left parentheses. */
function keysUsedThroughThis(source: string): string[] {
  const uses = source.matchAll(/\bthis[\s)]*(?:\??\.|\[['"])([\w$]+)|\{([^{}]*)\}\s*=\s*this\b/g)
  return [...uses].flatMap(([, key, pattern = '']) => key ?? pattern.split(/[^\w$]+/))
}
