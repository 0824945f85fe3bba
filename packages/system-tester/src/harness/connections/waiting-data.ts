import type { Message } from '../message.ts'

/** A process that was paused, or that waited for its disk, reads all the data of a connection at once. */
export function joinWaitingData(messages: readonly Message[]): Message[] {
  const groups: { readonly first: Message; readonly writes: string[]; count: number }[] = []
  /** By socket: its last group, if that has data. */
  const open = new Map<number, (typeof groups)[number]>()
  for (const message of messages) {
    const event = message.segment?.event
    const group = (event?.type === 'data' && open.get(event.socket)) || {
      first: message,
      writes: [],
      count: 0,
    }
    if (group.count++ === 0) groups.push(group)
    if (event?.type === 'data') {
      for (const write of event.writes) group.writes.push(write)
      open.set(event.socket, group)
    }
  }
  return groups.map(
    ({ first, writes, count }) => (count > 1 && first.segment?.withWrites(writes)) || first,
  )
}

/** The event loop reads each ready socket once in a turn, and runs the immediates only after that. */
export function turnsOf(messages: readonly Message[]): Message[][] {
  const turns: Message[][] = []
  const counts = new Map<number | undefined, number>()
  for (const message of messages) {
    const socket = message.segment?.event.socket
    const index = counts.get(socket) ?? 0
    counts.set(socket, index + 1)
    turns[index] ??= []
    turns[index].push(message)
  }
  return turns
}
