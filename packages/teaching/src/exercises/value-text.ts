/** Of a longer array, only the ends are shown. */
const maxElements = 3

/** A value of a node's state or message, much as the student would write it. The commands of an exercise are letters. */
export function literalText(value: unknown): string {
  if (typeof value === 'string') return `'${value}'`
  if (typeof value !== 'object' || value === null) return String(value)
  if (value instanceof Uint8Array) return `'${new TextDecoder().decode(value)}'`
  if (value instanceof Set) return braced([...value].map(literalText))
  if (Array.isArray(value)) {
    const texts = value.map(literalText)
    if (texts.length <= maxElements) return `[${texts.join(', ')}]`
    return `[${texts[0]}, … ${texts.length - 2} more …, ${texts.at(-1)}]`
  }
  const entries = value instanceof Map ? [...value] : Object.entries(value)
  return braced(entries.map(([key, one]) => `${key}: ${literalText(one)}`))
}

function braced(texts: readonly string[]): string {
  return texts.length === 0 ? '{}' : `{ ${texts.join(', ')} }`
}
