import type { FieldChange } from './message-diagram.ts'

/** Joins successive changes of one field. An element that a collection gains and loses again is no change. */
export function netChanges(changes: readonly FieldChange[]): FieldChange[] {
  const net = new Map<string, FieldChange>()
  for (const change of changes) {
    const { field, before, after } = change
    const key = keyOf(field, before === undefined, after === undefined)
    const earlier = net.get(key)
    if (!earlier) net.set(key, change)
    else if (before === undefined) net.set(key, { ...change, after: `${earlier.after}, ${after}` })
    else if (after === undefined)
      net.set(key, { ...change, before: `${earlier.before}, ${before}` })
    else net.set(key, { ...earlier, after })
  }
  return [...net.values()]
    .flatMap((change) => {
      const { field, before, after } = change
      if (before !== undefined && after !== undefined) return change
      const opposite = net.get(keyOf(field, after === undefined, before === undefined))
      const rest = without(before ?? after ?? '', opposite?.before ?? opposite?.after ?? '')
      if (rest === '') return []
      return before === undefined ? { ...change, after: rest } : { ...change, before: rest }
    })
    .sort((left, right) => Number(!left.durable) - Number(!right.durable))
}

function keyOf(field: string, gains: boolean, loses: boolean): string {
  return `${gains} ${loses} ${field}`
}

const mapStart = /^\([^\s(),]+:\u00a0/

/** The words of some elements, without one occurrence of each of the others. Empty if no element is left. */
function without(elements: string, others: string): string {
  const all = elementsIn(elements)
  const rest = [...all]
  // Two abridged elements may differ in what their words omit.
  for (const other of elementsIn(others).filter((one) => !one.includes('…')))
    if (rest.includes(other)) rest.splice(rest.indexOf(other), 1)
  if (rest.length === all.length) return elements
  if (rest.length === 0) return ''
  if (mapStart.test(elements)) return `(${rest.join(', ')})`
  return rest.length === 1 ? rest.join() : `[${rest.join(', ')}]`
}

/** The elements in the words of one or more changes, each of which is an element, a list or a part of a map. */
function elementsIn(text: string): string[] {
  return splitAtCommas(text).flatMap((part) =>
    part.startsWith('[') || mapStart.test(part) ? splitAtCommas(part.slice(1, -1)) : part,
  )
}

/** Splits at the commas that are outside all brackets and quotes. */
function splitAtCommas(text: string): string[] {
  const parts = ['']
  let depth = 0
  for (const [token] of text.matchAll(/'[^']*'|, |./gs)) {
    if (token === '(' || token === '[') depth += 1
    if (token === ')' || token === ']') depth -= 1
    if (token === ', ' && depth === 0) parts.push('')
    else parts[parts.length - 1] += token
  }
  return parts
}
