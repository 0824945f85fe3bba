import { toHex } from '@quorate/primitives/hex'
import { isMap, isSet } from '@quorate/primitives/realms'

/**
 * A text that two values of plain data share only if a function cannot tell them apart. Unlike `plainKey`, it has the
 * insertion order of sets, maps and fields, the fields that are undefined, and which parts are the same object.
 * @throws RangeError for a function or a symbol
 */
export function exactKey(value: unknown): string {
  const parts: string[] = []
  const numbers = new Map<object, number>()
  const writeObject = (object: object) => {
    const number = numbers.get(object)
    if (number !== undefined) return parts.push(`@${number}`)
    numbers.set(object, numbers.size)
    if (object instanceof Uint8Array) return parts.push(`x${toHex(object)}`)
    if (Array.isArray(object) || isSet(object)) {
      parts.push(Array.isArray(object) ? '[' : 'set[')
      for (const element of object) write(element)
    } else {
      parts.push(isMap(object) ? 'map[' : 'object[')
      for (const [key, content] of isMap(object) ? object : Object.entries(object)) {
        write(key)
        write(content)
      }
    }
    return parts.push(']')
  }
  const write = (part: unknown): void => {
    if (typeof part === 'object' && part !== null) writeObject(part)
    else parts.push(primitiveText(part))
  }
  write(value)
  return parts.join(' ')
}

function primitiveText(value: unknown): string {
  switch (typeof value) {
    case 'string':
      return `${value.length}'${value}`
    case 'bigint':
      return `${value}n`
    case 'function':
    case 'symbol':
      throw new RangeError(`a ${typeof value} is not plain data`)
    default:
      return Object.is(value, -0) ? '-0' : String(value)
  }
}
