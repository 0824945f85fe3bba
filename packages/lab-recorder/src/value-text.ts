import { toHex } from '@quorate/primitives/hex'
import { isMap, isSet } from '@quorate/primitives/realms'
import { fitted } from '@quorate/primitives/shortened-text'
import { hexText } from '@quorate/properties/value-text'
import type { Type } from '@quorate/protocol-api/contract/schema/type'
import { viewText } from '@quorate/reports/words/view-words'

/** A longer list is shown by its length alone. */
const maxElements = 12
/** A larger value is shown by its size alone. */
const maxBytes = 1_000
const maxTextLength = 60

/** The value of a node's field as short text: `3`, `none`, `2 3 4`, `5 entries`. */
export function nodeFieldText(type: Type<unknown>, value: unknown): string {
  if (value === undefined) return 'none'
  if (typeof value === 'boolean') return value ? 'yes' : 'no'
  if (typeof value === 'string') return abbreviated(value)
  if (typeof value === 'number' || typeof value === 'bigint') return String(value)
  if (value instanceof Uint8Array) return hexOrLength(value)
  if (Array.isArray(value)) return listText(value.length, value)
  if (isSet(value)) return listText(value.size, value)
  if (isMap(value)) return sizeText(value.size)
  const size = type.size(value)
  return size > maxBytes ? `${size} bytes` : abbreviated(viewText(type.view(value)))
}

function hexOrLength(bytes: Uint8Array): string {
  if (bytes.length === 0) return 'none'
  return bytes.length > maxBytes ? `${bytes.length} bytes` : hexText(toHex(bytes))
}

/** Numbers are shown as they are: most are nodes, or a number for each node. */
function listText(size: number, values: Iterable<unknown>): string {
  if (size === 0 || size > maxElements) return sizeText(size)
  const elements = [...values]
  if (!elements.every((element) => typeof element === 'number')) return sizeText(size)
  return (isSet(values) ? elements.sort((a, b) => a - b) : elements).join(' ')
}

/** A collection's size, if that is all that `nodeFieldText` would show of it. */
export function shownSizeOf(value: unknown): number | undefined {
  if (Array.isArray(value)) {
    const { length } = value
    return length === 0 || length > maxElements || typeof value[0] !== 'number' ? length : undefined
  }
  return isMap(value) || (isSet(value) && value.size > maxElements) ? value.size : undefined
}

export function sizeText(size: number): string {
  if (size === 0) return 'none'
  return size === 1 ? '1 entry' : `${size} entries`
}

function abbreviated(whole: string): string {
  if (whole === '') return 'none'
  // Eight digits distinguish hashes, once the leading zeros of a proof of work are removed.
  const text = whole.replace(
    /[0-9a-f]{64,}/g,
    (hash) => `${(hash.replace(/^0+/, '') || hash).slice(0, 8)}…`,
  )
  return fitted(text, maxTextLength)
}
