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
  // Without a misspelt method or condition, a monitor or a goal would check something else.
  const member = protocol[unknownKeys]?.find(
    ({ path, name, value, known }) =>
      (/^(monitors|goals|model)[.[]/.test(path) && typeof value === 'function') ||
      (path === name &&
        (name === 'retry' || didYouMean(name, ['commands', 'nextCommand', 'retries']) !== '') &&
        known.includes('commands')),
  )
  if (member)
    return `the unknown key '${member.path}' was ignored: rename or remove it${didYouMean(member.name, member.known)}`
  const dropped = protocol[unknownKeys]?.find(looksLikeProperty)
  if (!dropped) return undefined
  return `the unknown key '${dropped.path}' looks like a property, and was not checked: move it to the protocol's invariants, model, monitors, goals or sometimes, or remove it`
}

const propertyWords =
  'invariants properties checkers sometimes eventually always never safety liveness goals monitors model assertions specification'

function looksLikeProperty({ path, name, value }: UnknownField): boolean {
  // A property is checked whatever other fields it has.
  if (/^(invariants|sometimes|eventually|monitors|goals)[.[]/.test(path)) return false
  const isProperty = (one: unknown) =>
    ['property', 'broken', 'holds', 'reached', 'step'].some((key) => key in Object(one))
  return (
    /invariant|checker|^checks?$|^property$/i.test(name) ||
    didYouMean(name, propertyWords.split(' ')) !== '' ||
    [value, ...Object.values(Object(value))].flat().some(isProperty)
  )
}
