/**
 * An event of one node, packed into a small integer that keys the step cache. It holds a kind and an
 * argument: the id of an envelope, the index of a timer or command, or, for a crash, the number of unsynced
 * records that survive.
 */
export type LocalEvent = number

const localEvents = ['deliver', 'timeout', 'propose', 'mine', 'sync', 'crash', 'restart'] as const

export type LocalEventKind = (typeof localEvents)[number]

const bitsOfKind = 3

export const deliver = 0
export const timeout = 1
export const propose = 2
export const mine = 3
export const sync = 4
export const crash = 5
export const restart = 6

export function localEvent(kind: number, argument: number): LocalEvent {
  return (argument << bitsOfKind) | kind
}

export function kindOf(event: LocalEvent): LocalEventKind {
  return localEvents[event & ((1 << bitsOfKind) - 1)] as LocalEventKind
}

export function argumentOf(event: LocalEvent): number {
  return event >> bitsOfKind
}
