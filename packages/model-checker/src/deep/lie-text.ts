import { commandWords } from '@quorate/properties/value-text'
import type { NodeId, Type, View } from '@quorate/protocol-api'
import type { Lie, PartChange } from '@quorate/protocol-api/lies/changes'
import { type Part, partsOf } from '@quorate/protocol-api/lies/parts'
import { listText } from '@quorate/protocol-api/text/caption-text'

/** A longer value is only outlined, since the step that delivers the lie shows the whole message. */
const maxValueLength = 60

/**
 * How a lie differs from the true message: `changes vote.view (1 → 2)`.
 * @param correctSignerOf the correct node that has made a signature; undefined for any other bytes
 */
export function lieText(
  { message, changes, hasRejectedSignature }: Lie,
  type: Type<unknown>,
  correctSignerOf: (bytes: Uint8Array) => NodeId | undefined,
): string {
  const { kind } = message as { readonly kind: string }
  const text = changes.map(changeText).join(', and ') || `copies another node's ${kind}`
  if (hasRejectedSignature) return `${text}, and the message has an invalid signature`
  // Only the receiver's check shows what a signature covers, so an unchecked signature is not called invalid.
  const signers = partsOf(type, message)
    .filter((part) => changes.some(({ parts }) => parts.some((one) => isBeside(one, part))))
    .flatMap(({ value }) => (value instanceof Uint8Array ? (correctSignerOf(value) ?? []) : []))
  const names = [...new Set(signers)].map((node) => `node ${node}`)
  if (names.length === 0) return text
  return `${text}, but keeps the old signature${names.length > 1 ? 's' : ''} of ${listText(names)}`
}

/** Whether a changed part is in the record that has a signature as a field, or that has it in a list. */
function isBeside({ path: changed }: Part, { path: signature }: Part): boolean {
  const isField = typeof signature.at(-1) === 'string' && signature.join() !== changed.join()
  if (isField && isInside(changed, signature.slice(0, -1))) return true
  const indexAt = signature.findLastIndex((key) => typeof key === 'number')
  if (indexAt < 2) return false
  // The other elements of the list say nothing about this signature.
  const listAt = indexAt - 1
  return isInside(changed, signature.slice(0, listAt)) && changed[listAt] !== signature[listAt]
}

function isInside(path: Part['path'], record: Part['path']): boolean {
  return path.length > record.length && record.every((key, i) => path[i] === key)
}

function changeText({ verb, parts, value }: PartChange): string {
  const [{ name, type, value: old }] = parts as [Part]
  const what = `${verb} ${name || 'the kind'}${parts.length > 1 ? ' and its copies' : ''}`
  const views = [type.view(old), type.view(value)]
  const [before, after] = name === '' ? views.map(kindOf) : valueTexts(views)
  return `${what} (${before} → ${after})`
}

function valueTexts(views: readonly View[]): string[] {
  const texts = views.map(viewText)
  return texts.every(({ length }) => length <= maxValueLength) ? texts : differenceOf(views)
}

/** The outlines of two long values. If those read the same, the first elements or fields that differ. */
function differenceOf(views: readonly View[]): string[] {
  const outlines = views.map(outlineOf)
  const [left, right] = views as { readonly [key: string]: View }[]
  if (outlines[0] !== outlines[1] || typeof left !== 'object') return outlines
  const key = Object.keys(left ?? {}).find(
    (one) => JSON.stringify(left[one]) !== JSON.stringify(right?.[one]),
  )
  if (key === undefined) return outlines
  const label = Array.isArray(left) ? `element ${key}` : key
  return differenceOf([left[key], right?.[key]] as View[]).map((text) => `${label}: ${text}`)
}

function viewText(view: View): string {
  if (view === null) return 'none'
  if (typeof view === 'string') return commandWords(view) || '""'
  if (typeof view !== 'object') return String(view)
  if (Array.isArray(view)) return `[${view.map(viewText).join(', ')}]`
  const fields = Object.entries(view).map(([name, one]) => `${name} ${viewText(one)}`)
  return `(${fields.join(', ')})`
}

/** A value with the length of each list instead of its elements. */
function outlineOf(view: View): string {
  if (typeof view !== 'object' || view === null) return viewText(view)
  if (Array.isArray(view)) return `length ${view.length}`
  const fields = Object.entries(view).map(([name, one]) => `${name} ${outlineOf(one)}`)
  return `(${fields.join(', ')})`
}

const kindOf = (view: View) => (view as { readonly kind: string }).kind
