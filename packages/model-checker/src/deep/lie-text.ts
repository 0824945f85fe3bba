import { commandWords } from '@quorate/properties/value-text'
import type { NodeId, Type, View } from '@quorate/protocol-api'
import type { Lie, PartChange } from '@quorate/protocol-api/lies/changes'
import { type Part, partsOf } from '@quorate/protocol-api/lies/parts'
import { listText } from '@quorate/protocol-api/text/caption-text'

/** A longer value is not repeated, since the step that delivers the lie shows the whole message. */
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
  const text =
    changes.map(changeText).join(', and ') || 'sends the message of another node as its own'
  if (hasRejectedSignature) return `${text}, and the message has an invalid signature`
  // Only the receiver's check shows what a signature covers, so an unchecked signature is not called invalid.
  const signers = partsOf(type, message)
    .filter((part) => changes.some(({ parts }) => parts.some((one) => isBeside(one, part))))
    .flatMap(({ value }) => (value instanceof Uint8Array ? (correctSignerOf(value) ?? []) : []))
  const names = [...new Set(signers)].map((node) => `node ${node}`)
  if (names.length === 0) return text
  return `${text}, but keeps the old signature${names.length > 1 ? 's' : ''} of ${listText(names)}`
}

/** Whether a changed part is inside the record that has the other part as a field. */
function isBeside(changed: Part, { path }: Part): boolean {
  const isField = typeof path.at(-1) === 'string' && path.join() !== changed.path.join()
  return isField && path.slice(0, -1).every((key, i) => changed.path[i] === key)
}

function changeText({ verb, parts, value }: PartChange): string {
  const [{ name, type, value: old }] = parts as [Part]
  const what = `${verb} ${name || 'the kind'}${parts.length > 1 ? ' and its copies' : ''}`
  const views = [type.view(old), type.view(value)]
  const whole = views.map(viewText)
  const isShort = name !== '' && whole.every(({ length }) => length <= maxValueLength)
  const [before, after] = isShort ? whole : views.map(outlineOf)
  return before === after ? what : `${what} (${before} → ${after})`
}

function viewText(view: View): string {
  if (view === null) return 'none'
  if (typeof view === 'string') return commandWords(view) || '""'
  if (typeof view !== 'object') return String(view)
  if (Array.isArray(view)) return `[${view.map(viewText).join(', ')}]`
  const fields = Object.entries(view).map(([name, one]) => `${name} ${viewText(one)}`)
  return `(${fields.join(', ')})`
}

/** The length of a list, or the kind of a record. */
function outlineOf(view: View): string {
  if (typeof view !== 'object' || view === null) return viewText(view)
  if (Array.isArray(view)) return `length ${view.length}`
  const { kind } = view as { readonly kind?: View }
  return typeof kind === 'string' ? kind : '…'
}
