import type { NodeId } from '../contract/identity.ts'
import type { FaultState } from '../contract/presentation.ts'

/** Helpers that the captions of all protocols share, so that they read alike. */

const numberWords = [
  'none',
  'one',
  'two',
  'three',
  'four',
  'five',
  'six',
  'seven',
  'eight',
  'nine',
  'ten',
  'eleven',
  'twelve',
]

/** A count in words, so that it is not mistaken for a node id: `two`, `none`, `31`. */
export function numberInWords(count: number): string {
  return numberWords[count] ?? String(count)
}

/** `node 4`, `nodes 1 and 3`, `nodes 0, 1 and 2`. */
export function nodesText(nodes: readonly NodeId[], name = 'node', more = `${name}s`): string {
  return nodes.length === 1 ? `${name} ${nodes[0]}` : `${more} ${listText(nodes.map(String))}`
}

/** `a`, `a and b`, `a, b and c`. */
export function listText(parts: readonly string[], conjunction: 'and' | 'or' = 'and'): string {
  if (parts.length < 2) return parts.join('')
  return `${parts.slice(0, -1).join(', ')} ${conjunction} ${parts.at(-1)}`
}

export function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1)
}

/** The nodes that a node can currently reach, including itself: those on its side that are neither down nor paused. */
export function reachableFrom(node: NodeId, { sides, down, paused }: FaultState): NodeId[] {
  const reached = new Set([node])
  for (const side of sides) if (side.includes(node)) for (const other of side) reached.add(other)
  return [...reached]
    .filter((other) => !down.includes(other) && !paused.includes(other))
    .sort((left, right) => left - right)
}

/** A short name for a value that votes identify by its hash: the first three bytes, in hex. */
export function hashName(hash: Uint8Array): string {
  return Array.from(hash.subarray(0, 3), (byte) => byte.toString(16).padStart(2, '0')).join('')
}
