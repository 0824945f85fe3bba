import { isMap, isPlainObject, isSet } from '@quorate/primitives/realms'

/**
 * Reverses the insertion order of every set and map in the fields, in place. States that differ only in that
 * order are treated as equal, so a protocol must not depend on it. If it does, a search with reversed
 * containers may count a different number of states.
 */
export function reverseContainers(fields: { [name: string]: unknown }): void {
  for (const [name, value] of Object.entries(fields)) {
    const reversed = reversedValue(value)
    if (reversed !== value) fields[name] = reversed
  }
}

function reversedValue(value: unknown): unknown {
  if (isSet(value)) return new Set([...value].reverse())
  if (isMap(value)) {
    return new Map([...value].reverse().map(([key, content]) => [key, reversedValue(content)]))
  }
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length; i += 1) {
      const reversed = reversedValue(value[i])
      if (reversed !== value[i]) value[i] = reversed
    }
  } else if (isStruct(value)) reverseContainers(value)
  return value
}

/** Structs are the only plain objects with containers inside: messages and shared values hold lists alone. */
function isStruct(value: unknown): value is { [name: string]: unknown } {
  return (
    typeof value === 'object' && value !== null && isPlainObject(value) && !Object.isFrozen(value)
  )
}
