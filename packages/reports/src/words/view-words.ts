import { hexText } from '@quorate/properties/value-text'
import type { View } from '@quorate/protocol-api/contract/schema/type'

/** Longer lists are truncated. */
const maxElements = 4
/** Fields that are nested deeper are not shown. */
const maxDepth = 3
/** Longer descriptions are truncated. */
const maxDetailLength = 200

/** Formats a string of a view. Most are bytes in hexadecimal. */
export type ReadBytes = (text: string) => string

/** The kind and the fields of a message or a command, as text. */
export interface ViewWords {
  readonly label: string
  readonly detail: string
}

/** `requestVote` and `term 1, lastLogIndex 0`. What is left out is marked by an ellipsis. */
function wordsOf(view: View, read: ReadBytes = hexText): ViewWords {
  if (typeof view !== 'object' || view === null || Array.isArray(view)) {
    return { label: nestedDetail(view, 0, read), detail: '' }
  }
  const { kind, ...fields } = view
  const detail = cutAtComma(fieldsText(fields, 0, read))
  if (typeof kind !== 'string') return { label: detail, detail: '' }
  return { label: kind, detail }
}

/** Both in one: `requestVote, term 1`. */
export function viewText(view: View, read: ReadBytes = hexText): string {
  const { label, detail } = wordsOf(view, read)
  return detail === '' ? label : `${label}, ${detail}`
}

function fieldsText(
  fields: { readonly [name: string]: View },
  depth: number,
  read: ReadBytes,
): string {
  return Object.entries(fields)
    .map(([name, value]) => fieldText(name, value, depth, read))
    .join(', ')
}

function fieldText(name: string, value: View, depth: number, read: ReadBytes): string {
  if (value === null) return `no\u00a0${name}`
  if (Array.isArray(value) && value.length === 0) return `no\u00a0${name}`
  // A name and its value stay on one line.
  return `${name}\u00a0${nestedDetail(value, depth, read)}`
}

function nestedDetail(value: View, depth: number, read: ReadBytes): string {
  if (typeof value === 'string') return value === '' ? '""' : read(value)
  if (typeof value !== 'object' || value === null) return String(value)
  if (depth === maxDepth) return '…'
  if (Array.isArray(value)) return listText(value, depth, read)
  const { kind, ...fields } = value
  const inside = fieldsText(fields, depth + 1, read)
  if (typeof kind === 'string') return inside === '' ? kind : `${kind} (${inside})`
  return `(${inside})`
}

function listText(values: readonly View[], depth: number, read: ReadBytes): string {
  const shown = values.slice(0, maxElements).map((value) => nestedDetail(value, depth + 1, read))
  if (shown.length < values.length) shown.push(`… ${values.length} in all`)
  return `[${shown.join(', ')}]`
}

function cutAtComma(text: string): string {
  if (text.length <= maxDetailLength) return text
  const cut = text.lastIndexOf(', ', maxDetailLength)
  return `${text.slice(0, cut > 0 ? cut : maxDetailLength)}, …`
}
