import type { AnyNode, AnyNodeClass } from '@quorate/protocol-api/contract/machine'
import type { FieldObject } from '@quorate/protocol-api/contract/schema/type'
import { listText } from '@quorate/protocol-api/text/caption-text'
import { valueWords } from '../diagram/value-words.ts'

/** More nodes than this are not named one by one. */
export const maxNodes = 5
const maxGroups = 12
const maxValueLength = 160

/** Some fields of a node with their values: `term 2, votedFor none`. */
export function fieldsWords(node: AnyNode, names: readonly string[]): string {
  const values = node as unknown as FieldObject
  return Object.entries(typesOf(node))
    .filter(([name]) => names.includes(name))
    .map(([name, type]) => `${name}\u00a0${valueWords(type.view(values[name]), maxValueLength)}`)
    .join(', ')
}

/** A line for each node, or in a large cluster for each group of nodes with the same values. */
export function nodeLines(lines: readonly (readonly [name: string, values: string])[]): string[] {
  if (lines.length <= maxNodes) return lines.map((line) => line.join(': '))
  const groups = new Map<string, string[]>()
  for (const [name, values] of lines) groups.set(values, [...(groups.get(values) ?? []), name])
  const texts = [...groups].map(([values, names]) => {
    const more = names.length - maxNodes
    return `${listText(more > 0 ? [...names.slice(0, maxNodes), `${more} more`] : names)}: ${values}`
  })
  const more = texts.length - maxGroups
  return more > 0 ? [...texts.slice(0, maxGroups), `and ${more} other states`] : texts
}

export function typesOf(node: AnyNode) {
  return (node.constructor as unknown as AnyNodeClass).state.fields
}
