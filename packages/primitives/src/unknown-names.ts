import { didYouMean } from './nearest-name.ts'

/** The names that `await`, JSON, Node.js's `inspect` and test libraries read from any object, to learn what it is. */
const probedNames =
  /^([$@_].*|then|toJSON|href|inspect|length|asymmetricMatch|nodeType|tagName|hasAttribute)$/

/** A user's code has read a name that does not exist. */
export class UnknownNameError extends RangeError {}

/**
 * A prototype that throws when an object lacks the name that is read. Only such a name reaches the prototype, so
 * reading any other costs nothing more.
 * @param message takes the unknown name, and the known ones as a list
 */
export function prototypeThatRefuses(
  message: (name: string, known: string) => string,
  namesOf: (object: object) => string[] = Object.keys,
): object {
  return new Proxy(Object.prototype, {
    get(target, name, object) {
      if (typeof name === 'symbol' || name in target || probedNames.test(name))
        return Reflect.get(target, name, object)
      const known = namesOf(object)
      throw new UnknownNameError(
        message(name, known.join(', ') || 'none') + didYouMean(name, known),
      )
    },
  })
}
