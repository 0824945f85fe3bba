import { isClient } from '../harness/message.ts'
import type { TraceEvent } from '../harness/test-trace.ts'

/** Whether an event only opens a connection, or acknowledges data. */
export function isHandshake({ message, work }: TraceEvent): boolean {
  return work === 'handshake' || Boolean(message?.isHandshake || message?.isAcknowledgement)
}

const controlLabel =
  /^(HTTP\/2 (settings|window|ping).*|startup|prepare|terminate|((HELLO|CLIENT|INFO|AUTH|SELECT)( \+ |$))+)$/

/** Whether an event only sets up or maintains a connection of HTTP/2, Redis or PostgreSQL, or answers such a message. */
export function isControl({ message }: TraceEvent, events: readonly TraceEvent[]): boolean {
  if (!message?.isData) return false
  const request = events[message.sentIn]?.message
  const isAnswer = request?.from === message.dest && !request.type.startsWith('HTTP/2')
  return controlLabel.test(message.type) || (isAnswer && controlLabel.test(request.type))
}

/** Whether a database only confirms a statement. The step of the statement already shows that reply. */
export function isCommandTag({ message }: TraceEvent): boolean {
  return message?.sql?.sender === 'server' && message.sql.kind === 'other'
}

/** Whether an event is internal to a ready role: its timers, its disk, and the traffic between its members. */
export function isInsideService(
  { kind, who, message }: TraceEvent,
  services: readonly string[],
): boolean {
  return services.includes(who) && (message ? services.includes(message.from) : kind === 'timeout')
}

/** Whether an event belongs to the start of a program. */
export function isSetUp({ message }: TraceEvent): boolean {
  if (!message || !(isClient(message.from) || isClient(message.dest))) return false
  return /^(init|topology)(_ok)?$/.test(message.type)
}
