/** What a diagram says about a segment. */
export interface SegmentWords {
  readonly label: string
  readonly detail: string
  /** Whether the detail is clear without its label, also beside those of other messages. */
  readonly standsAlone?: boolean
}

export type Side = 'client' | 'server'

/** The positions of some bytes among all that one side has written. */
export interface Span {
  readonly start: number
  readonly end: number
}

/** Reads both directions of a connection in a protocol whose segments cannot be understood one by one. */
export interface ProtocolReader {
  /**
   * @param bytes the next that a side has written, one in each character
   * @returns false if the connection does not speak this protocol, or no longer does. It is not called again then.
   */
  read(side: Side, bytes: string): boolean
  /** The words for each message that has a byte in the span. */
  wordsOf(side: Side, span: Span): SegmentWords[]
}

export const maxTextLength = 80
const maxLabels = 3
/** The two ends of a UUID tell it from others, also if it begins with a time. */
const uuid = /\b([\da-f]{8})(?:-[\da-f]{4}){3}-[\da-f]{8}([\da-f]{4})\b/gi

/** The beginning of some bytes on one line, or undefined if they are no text. A part may end within a character, so only ASCII is decoded. */
export function textOf(bytes: string, maxLength = maxTextLength): string | undefined {
  const text = bytes
    .replace(/[\t\n\r]+/g, ' ')
    .replace(/^ +| +$/g, '')
    .replace(uuid, '$1…$2')
  const head = text.slice(0, maxLength)
  if (!/^[ -~\x80-\xff…]*$/.test(head)) return undefined
  const escaped = head.replace(/[\x80-\xff]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16)}`)
  const isCut = text.length > maxLength || escaped.length > maxLength
  return isCut ? `${escaped.slice(0, maxLength)}…` : escaped
}

/** @param sorted spans that do not overlap each other, in order */
export function overlapping<Part extends Span>(
  sorted: readonly Part[],
  { start, end }: Span,
): Part[] {
  let first = 0
  for (let last = sorted.length; first < last; ) {
    const middle = (first + last) >> 1
    if (sorted[middle]!.end <= start) first = middle + 1
    else last = middle
  }
  const parts: Part[] = []
  for (let index = first; index < sorted.length && sorted[index]!.start < end; index += 1)
    parts.push(sorted[index]!)
  return parts
}

/** The words for a segment with these messages, or undefined if it has none. */
export function joined(messages: readonly SegmentWords[]): SegmentWords | undefined {
  if (messages.length === 0) return undefined
  const labels = messages.slice(0, maxLabels).map(({ label }) => label)
  if (messages.length > maxLabels) labels.push(`${messages.length - maxLabels} more`)
  const details = messages
    .filter(({ detail }) => detail !== '')
    .map(({ label, detail, standsAlone }) =>
      messages.length > 1 && !standsAlone ? `${label} ${detail}` : detail,
    )
  return { label: textOf(labels.join(' + ')) ?? '', detail: textOf(details.join('; ')) ?? '' }
}

/** A slice of a string keeps the whole string in memory, but this copy does not. */
export function copyOf(bytes: string, start: number, length: number): string {
  return bytes
    .slice(start, start + length)
    .split('')
    .join('')
}
