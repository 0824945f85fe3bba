import { commandWords } from '@quorate/properties/value-text'
import type { View } from '@quorate/protocol-api/contract/schema/type'
import type { ViewWords } from '../words/view-words.ts'

export type ViewFields = { readonly [name: string]: View }

/** How much of a value is written. */
interface Extent {
  readonly depth: number
  /** Of each list or map. */
  readonly elements: number
}

/** From the most detailed to the least. The first one that fits is used. */
const extents: readonly Extent[] = [
  { depth: 8, elements: 8 },
  { depth: 8, elements: 4 },
  { depth: 6, elements: 3 },
  { depth: 5, elements: 2 },
  { depth: 4, elements: 2 },
  { depth: 3, elements: 2 },
  { depth: 2, elements: 2 },
  { depth: 2, elements: 1 },
  { depth: 1, elements: 1 },
  { depth: 0, elements: 1 },
]

const maxMessageLength = 220

/** The kind and the fields of a message or a command, without its signatures. */
export function messageWords(view: View): ViewWords {
  if (!isFields(view)) return { label: valueWords(view, maxMessageLength), detail: '' }
  const { kind, ...fields } = view
  const detail = fitted((extent) => fieldsText(fields, extent), maxMessageLength)
  return typeof kind === 'string' ? { label: kind, detail } : { label: detail, detail: '' }
}

/** @param first the step in which the same request first reached a node, if this is not that step */
export function asRepeated(words: ViewWords, first: number | undefined): ViewWords {
  if (first === undefined) return words
  return {
    ...words,
    detail: `${words.detail}${words.detail && '; '}the same request as in ${first}`,
  }
}

/** A value without its signatures. If it is too long, the middle of lists goes first, and then nested fields. */
export function valueWords(view: View, maxLength: number): string {
  return fitted((extent) => nestedWords(view, extent), maxLength)
}

/** One value by itself, or several as a list. */
export function elementsWords(views: readonly View[], maxLength: number): string {
  return valueWords(views.length === 1 ? (views[0] as View) : [...views], maxLength)
}

/** Cuts a text after a word, and marks the cut. */
export function truncated(text: string, maxLength: number): string {
  if (text.length <= maxLength) return text
  const cut = text.lastIndexOf(' ', maxLength - 2)
  return `${text.slice(0, cut > 0 ? cut : maxLength - 2)} …`
}

export function isFields(view: View | undefined): view is { [name: string]: View } {
  return typeof view === 'object' && view !== null && !Array.isArray(view)
}

/** The schema has no type for signatures, so the name decides. A missing signature may be the bug, so it stays. */
export function isSignature(name: string, value: View | undefined): boolean {
  return /signature$|^sig$/i.test(name) && typeof value === 'string' && value !== ''
}

/** The name of a field, or the key of a map, which may be a hash. */
export function keyWords(name: string): string {
  return name.replace(/[0-9a-f]{21,}/g, stringWords)
}

/** Other texts name a digest by its beginning, and a block by its end. */
function stringWords(text: string): string {
  const words = commandWords(text)
  const isHash = text.length === 64 && words === `${text.slice(0, 8)}…`
  return isHash ? `${text.slice(0, 4)}…${text.slice(-4)}` : words
}

function fitted(write: (extent: Extent) => string, maxLength: number): string {
  let text = ''
  for (const extent of extents) {
    text = write(extent)
    if (text.length <= maxLength) break
  }
  return truncated(text, maxLength)
}

function unsigned(fields: ViewFields): [name: string, value: View][] {
  return Object.entries(fields).filter(([name, value]) => !isSignature(name, value))
}

function fieldsText(fields: ViewFields, extent: Extent): string {
  const entries = unsigned(fields)
  const isMap = entries.every(([name]) => /^\d|^[0-9a-f]{21}/.test(name))
  if (!isMap) return entries.map(([name, value]) => fieldText(name, value, extent)).join(', ')
  return elementsText(
    entries,
    extent,
    ([key, value]) => `${keyWords(key)}:\u00a0${nestedWords(value, extent)}`,
  )
}

/** A no-break space keeps a name and its value on one line. */
function fieldText(name: string, value: View, extent: Extent): string {
  if (value === null || (Array.isArray(value) && value.length === 0)) return `no\u00a0${name}`
  return `${name}\u00a0${nestedWords(value, extent)}`
}

function nestedWords(value: View, extent: Extent): string {
  if (value === null) return 'none'
  if (typeof value === 'string') return value === '' ? '""' : stringWords(value)
  if (typeof value !== 'object') return String(value)
  const inner = { ...extent, depth: extent.depth - 1 }
  if (Array.isArray(value)) return listText(value, inner)
  const { kind, ...rest } = value
  const fields = typeof kind === 'string' ? rest : value
  const [only, second] = unsigned(fields)
  const name = typeof kind === 'string' ? kind : ''
  if (!only) return name || '()'
  // What is left of a signed value, such as its signer, needs no name.
  if (name === '' && !second && Object.keys(fields).length > 1) return nestedWords(only[1], extent)
  const inside = inner.depth < 0 ? '…' : fieldsText(fields, inner)
  return name === '' ? `(${inside})` : `${name}\u00a0(${inside})`
}

function listText(values: readonly View[], extent: Extent): string {
  const isFlat = values.every((value) => typeof value !== 'object')
  if (extent.depth < 0 && !isFlat) return `[…\u00a0${values.length}\u00a0in\u00a0all]`
  // Signers and other short lists of numbers cost less than the words that would replace them.
  const isShort = (value: View) =>
    typeof value !== 'object' || nestedWords(value, extent).length < 4
  const all = values.length <= 10 && values.every(isShort)
  const shown = all ? { ...extent, elements: values.length } : extent
  return `[${elementsText(values, shown, (value) => nestedWords(value, extent))}]`
}

/** The first element and the last ones, since logs and chains differ at their ends. */
function elementsText<T>(
  values: readonly T[],
  { elements }: Extent,
  write: (value: T) => string,
): string {
  if (values.length <= elements) return values.map(write).join(', ')
  const first = values.slice(0, elements > 1 ? 1 : 0)
  const last = values.slice(first.length - elements)
  const gap = `…\u00a0${values.length - elements}\u00a0more`
  return [...first.map(write), gap, ...last.map(write)].join(', ')
}
