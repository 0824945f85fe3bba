import type { UnknownField } from '../base/json-shape.ts'
import { didYouMean } from '../base/nearest-name.ts'
import { type Declared, unknownKeys } from './unknown-keys.ts'

/** Why a protocol cannot hold, and what to do, if it seems to declare a property or a request under an unknown key. */
export function droppedProperties(protocol: Declared): string | undefined {
  const request = protocol[unknownKeys]?.find(
    ({ path, name, known }) => path.startsWith('requests.') && didYouMean(name, known),
  )
  if (request)
    return `no client uses the unknown key '${request.path}'${didYouMean(request.name, request.known)}`
  const dropped = protocol[unknownKeys]?.find(looksLikeProperty)
  if (!dropped) return undefined
  return `the unknown key '${dropped.path}' looks like a property, and was not checked: move it to the protocol's invariants, sometimes, eventually or checkers, or remove it`
}

const propertyWords =
  'invariants properties checkers sometimes eventually always never safety liveness goals assertions'

function looksLikeProperty({ path, name, value }: UnknownField): boolean {
  // A property is checked whatever other fields it has.
  if (/^(invariants|sometimes|eventually)[.[]/.test(path)) return false
  const isProperty = (one: unknown) =>
    ['property', 'broken', 'holds', 'reached'].some((key) => key in Object(one))
  return (
    /invariant|checker|^checks?$|^property$/i.test(name) ||
    didYouMean(name, propertyWords.split(' ')) !== '' ||
    [value, ...Object.values(Object(value))].flat().some(isProperty)
  )
}
