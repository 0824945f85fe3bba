import type { SocketEvent } from '../../messages/sockets.ts'
import { addressOf, localhost } from '../javascript/sockets/addresses.ts'

/** It separates the events of one step. */
export const eventSeparator = ';'

/**
 * An event as `sockets.c` reads it: its type, its socket and its other fields, separated by spaces.
 * @param name the host that gets the event
 */
export function encodeEvent(event: SocketEvent, name: string, hosts: readonly string[]): string {
  const start = `${event.type} ${event.socket}`
  switch (event.type) {
    case 'accept': {
      const own = addressOf(event.host === localhost ? localhost : name, hosts)
      return `${start} ${own} ${event.port} ${addressOf(event.host, hosts)} ${event.peerPort}`
    }
    case 'data':
      return event.writes.map((base64) => `${start} ${base64}`).join(eventSeparator)
    case 'window':
      return `${start} ${event.bytes}`
    case 'error':
      return `${start} ${event.code}`
    default:
      return start
  }
}
