import type { Micros } from '@quorate/protocol-api/contract/identity'
import { mix, mixNumber } from '@quorate/protocol-api/contract/schema/hash'
import type { Links } from './links.ts'
import { crash, type LocalEvent, localEvent, mine, restart, sync, timeout } from './local-event.ts'
import type { Identity } from './value-table.ts'

/** A message or a reply that waits for the disk. */
export interface Departure {
  readonly kind: 'message' | 'reply'
  /** The id of the interned envelope or reply. */
  readonly place: number
  /** The number of unsynced records that it waits for. */
  readonly behind: number
}

/** A timer that is not armed. */
export const unarmed = -1
/** Stands for the fields of a node that is down, and for the difficulty of one that does not mine. */
export const none = -1

/**
 * Everything that determines a node's behaviour: the state that its protocol declares, and what its host
 * holds for it. Large parts are interned and referred to by id. Immutable.
 */
export interface LocalState {
  /** The protocol's state; `none` while the node is down. */
  readonly fields: number
  /** The durable state: the fields of a new node after it has applied the durable records. */
  readonly disk: number
  readonly application: number
  readonly clockMicros: Micros
  /** One for each timer that the protocol declares. */
  readonly deadlines: readonly Micros[]
  /** The difficulty, in its compact form. */
  readonly mining: number
  /** The position of the latest record; 0 if all are durable and positions are `renewed`. */
  readonly persisted: number
  /** The records that are not yet durable, oldest first. */
  readonly unsynced: readonly number[]
  /** In the order in which they are released. */
  readonly outbox: readonly Departure[]
}

/**
 * Puts departures into canonical order. Messages that are released together are sorted by link.
 * Replies keep their order.
 */
export function inOrderOfLeaving(outbox: readonly Departure[], links: Links): readonly Departure[] {
  if (outbox.length < 2) return outbox
  return [...outbox].sort((left, right) => {
    if (left.behind !== right.behind) return left.behind - right.behind
    if (left.kind !== right.kind) return left.kind === 'message' ? -1 : 1
    return left.kind === 'message' ? links.of(left.place) - links.of(right.place) : 0
  })
}

function mixAll(hash: number, numbers: readonly number[]): number {
  let mixed = mix(hash, numbers.length)
  for (const number of numbers) mixed = mixNumber(mixed, number)
  return mixed
}

const equalNumbers = (left: readonly number[], right: readonly number[]): boolean =>
  left.length === right.length && left.every((number, i) => number === right[i])

const equalDepartures = (left: Departure, right: Departure): boolean =>
  left.kind === right.kind && left.place === right.place && left.behind === right.behind

/** Whether two states differ at most in when their timers are due. */
export function equalButForDelays(left: LocalState, right: LocalState): boolean {
  const armed = ({ deadlines }: LocalState) => deadlines.map((one) => Number(one !== unarmed))
  return (
    equalNumbers(armed(left), armed(right)) &&
    localIdentity.equal(left, { ...right, deadlines: left.deadlines })
  )
}

export const localIdentity: Identity<LocalState> = {
  hash: (state) => {
    let hash = mix(mix(mix(0, state.fields), state.disk), state.application)
    hash = mixNumber(mixNumber(mix(hash, state.mining), state.clockMicros), state.persisted)
    hash = mixAll(mixAll(hash, state.deadlines), state.unsynced)
    for (const { place, behind } of state.outbox) hash = mix(mix(hash, place), behind)
    return hash
  },
  equal: (left, right) =>
    left.fields === right.fields &&
    left.disk === right.disk &&
    left.application === right.application &&
    left.clockMicros === right.clockMicros &&
    left.mining === right.mining &&
    left.persisted === right.persisted &&
    equalNumbers(left.deadlines, right.deadlines) &&
    equalNumbers(left.unsynced, right.unsynced) &&
    left.outbox.length === right.outbox.length &&
    left.outbox.every((departure, i) => equalDepartures(departure, right.outbox[i] as Departure)),
}

/** The internal events of a node in this state: those without a message or a client. Ignores the bounds. */
export function ownEventsOf(state: LocalState): LocalEvent[] {
  if (state.fields === none) return [localEvent(restart, 0)]
  const events: LocalEvent[] = []
  for (const [timer, deadline] of state.deadlines.entries()) {
    if (deadline !== unarmed) events.push(localEvent(timeout, timer))
  }
  if (state.mining !== none) events.push(localEvent(mine, 0))
  if (state.unsynced.length > 0) events.push(localEvent(sync, 0))
  for (let survivors = 0; survivors <= state.unsynced.length; survivors += 1) {
    events.push(localEvent(crash, survivors))
  }
  return events
}
