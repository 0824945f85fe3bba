import { toHex } from '@quorate/primitives/hex'
import type { NodeId } from '@quorate/protocol-api'
import { CommandList } from '../world/command-list.ts'

/** The state of one node, and of its host. */
export interface NaiveNode {
  up: boolean
  fields: Uint8Array
  application: Uint8Array
  timers: string[]
  mining: number
  /** The encoded durable records. */
  durable: Uint8Array[]
  unsynced: Uint8Array[]
  /** The position of the latest record. */
  position: number
  waiting: Waiting[]
}

/** A message or a reply that is sent once a given number of further records are durable. */
export interface Waiting {
  behind: number
  envelope: Envelope | string
}

/** An encoded message in flight. */
export interface Envelope {
  from: NodeId
  to: NodeId
  message: Uint8Array
}

/** A state of the world. */
export interface NaiveWorld {
  nodes: NaiveNode[]
  /** In the order of sending. */
  envelopes: Envelope[]
  used: { timeouts: number; crashes: number; losses: number; duplications: number; blocks: number }
  put: number[]
}

export function downNode(): NaiveNode {
  return {
    up: false,
    fields: new Uint8Array(0),
    application: new CommandList().snapshot(),
    timers: [],
    mining: -1,
    durable: [],
    unsynced: [],
    position: 0,
    waiting: [],
  }
}

export function text(value: unknown): string {
  return JSON.stringify(value, (_, part) => (part instanceof Uint8Array ? toHex(part) : part))
}

export function distinct(envelopes: readonly Envelope[]): Envelope[] {
  return [...new Map(envelopes.map((envelope) => [text(envelope), envelope])).values()]
}

/** The oldest envelope from each sender to each receiver. */
export function oldestOfEachLink(envelopes: readonly Envelope[]): Envelope[] {
  return envelopes.filter(
    ({ from, to }, i) => !envelopes.slice(0, i).some((one) => one.from === from && one.to === to),
  )
}

export function removeEnvelope(world: NaiveWorld, envelope: Envelope): void {
  const wanted = text(envelope)
  world.envelopes.splice(
    world.envelopes.findIndex((other) => text(other) === wanted),
    1,
  )
}
