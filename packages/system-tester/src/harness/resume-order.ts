import type { Random } from '@quorate/primitives/random'
import { maxOf, minOf } from '@quorate/protocol-api'
import { isClient, type Message } from './message.ts'

/**
 * The messages as a process might read them from one connection per sender. It turns to each connection at a random
 * moment, and then reads it at the pace at which it was written.
 */
export function inAnyOrderOfSenders(messages: readonly Message[], random: Random): Message[] {
  const times = messages.map(({ sentMicros }) => sentMicros)
  const spanMicros = 1 + maxOf(times) - minOf(times)
  const senders = new Map<string, { readonly offset: number; turn: number }>()
  const turns = messages.map((message) => {
    const sender = senders.get(message.from) ?? {
      offset: random.uniform(0, spanMicros) - message.sentMicros,
      turn: 0,
    }
    // A client sends another request only after a timeout, and then over a new connection.
    if (!isClient(message.from)) senders.set(message.from, sender)
    // The network may have reordered its messages, but the connection keeps their order of arrival.
    sender.turn = Math.max(sender.turn, sender.offset + message.sentMicros)
    return { message, turn: sender.turn }
  })
  return turns.sort((one, other) => one.turn - other.turn).map(({ message }) => message)
}
