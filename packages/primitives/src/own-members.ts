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
  const isNear = nearestName(key, known) !== undefined
  // The `this` of a nested class is another object, so it does not excuse what looks like a misspelling.
  const sources = methods.map(String).filter((source) => !(isNear && /\bclass\b/.test(source)))
  if (sources.some((source) => keysUsedThroughThis(source).includes(key))) return true
  const isField = !isPlainObject(owner) && typeof Reflect.get(owner, key) !== 'function'
  return isField && !isNear
}

/** The methods of an object's class that are unknown, but resemble a known key. Others are the class's own business. */
export function suspectMethodsOf(owner: object, known: readonly string[]): string[] {
  const parent: object | null = Object.getPrototypeOf(owner)
  if (isPlainObject(owner) || !parent) return []
  const names = Object.getOwnPropertyNames(parent).filter(
    (name) =>
      name !== 'constructor' && !known.includes(name) && nearestName(name, known) !== undefined,
  )
  return [...names, ...suspectMethodsOf(parent, known)]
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

/** Finds `this.key`, `this['key']` and `{ key } = this`, also where a cast has left parentheses or `this` has an alias. */
function keysUsedThroughThis(source: string): string[] {
  const aliases = [...source.matchAll(/(\w+)\s*=\s*this\b(?![\s)]*[.[?])/g)].map(([, name]) => name)
  const self = `\\b(?:${['this', ...aliases].join('|')})`
  const use = new RegExp(
    `${self}[\\s)]*(?:\\??\\.|\\[['"])([\\w$]+)|\\{([^{}]*)\\}\\s*=\\s*${self}\\b`,
    'g',
  )
  return [...source.matchAll(use)].flatMap(
    ([, key, pattern = '']) => key ?? pattern.split(/[^\w$]+/),
  )
}
