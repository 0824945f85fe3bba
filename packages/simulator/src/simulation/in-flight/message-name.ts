import type { Micros, NodeId } from '@quorate/protocol-api'
import { formatDuration, parseDuration } from '@quorate/protocol-api/text/units'

/**
 * Identifies a message within its run: the `nth` of its kind, counted from 1, that the step at that time sent
 * on this link.
 */
export interface MessageName {
  readonly from: NodeId
  readonly to: NodeId
  readonly message: string
  readonly nth: number
  readonly sentMicros: Micros
}

const pattern = /^(\d+)>(\d+):(\w+)(?:#(\d+))?@([^@+]+)$/

/**
 * Parses a name such as `1>0:requestVote#2@152ms`. Without `#`, it names the first message.
 * @returns undefined if the text is not a message name
 * @throws RangeError for an invalid time
 */
export function parseMessageName(text: string): MessageName | undefined {
  const [match, from, to, message = '', nth = '1', at = ''] = pattern.exec(text) ?? []
  if (match === undefined) return undefined
  const link = { from: Number(from), to: Number(to) }
  return { ...link, message, nth: Number(nth), sentMicros: parseDuration(at) }
}

/** The inverse of `parseMessageName`. */
export function formatMessageName({ from, to, message, nth, sentMicros }: MessageName): string {
  const which = nth > 1 ? `#${nth}` : ''
  return `${from}>${to}:${message}${which}@${formatDuration(sentMicros)}`
}

export function isSameMessage(left: MessageName, right: MessageName): boolean {
  return (
    left.sentMicros === right.sentMicros &&
    left.from === right.from &&
    left.to === right.to &&
    left.nth === right.nth &&
    left.message === right.message
  )
}
