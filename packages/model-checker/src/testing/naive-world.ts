import { toHex } from '@quorate/primitives/hex'
import type { AnyNode, AnyNodeClass, NodeId, Reply, RequestId } from '@quorate/protocol-api'
import type { Attacker } from '../world/byzantine-nodes.ts'
import { CommandList } from '../world/command-list.ts'
import type { HistoryVariable } from '../world/history.ts'
import type { Twin } from '../world/twins.ts'

/** A world for the naive model checker. An option means the same as its namesake in `ExploreOptions` or `Bounds`. */
export interface NaiveOptions {
  readonly nodeClass: AnyNodeClass
  readonly nodes: number
  readonly parameters?: { readonly [name: string]: number }
  readonly commands: readonly unknown[]
  /** By command: the node that gets it. Default: any node. */
  readonly commandNodes?: readonly (NodeId | undefined)[]
  /** The requests that clients may send after a history. */
  readonly clientRequests?: (history: unknown) => readonly NaiveRequest[]
  readonly timeouts: number | { readonly [timer: string]: number }
  readonly crashes: number
  readonly restarts?: number
  readonly losses: number
  readonly duplications: number
  readonly blocks: number
  readonly draws: readonly number[]
  readonly network?: 'multiset' | 'set'
  readonly ignored: 'kept' | 'consumed'
  readonly disk: 'instant' | 'asynchronous'
  readonly positions: 'renewed' | 'counted'
  readonly clock?: 'still' | 'deadlines' | 'global'
  readonly driftPpm?: readonly number[]
  readonly timing?: 'free' | 'lockstep'
  /** Whether each link from a correct node delivers in the order of sending. */
  readonly isOrdered?: boolean
  /** Whether a node that is down may lose its messages in flight. */
  readonly losesWithSender?: boolean
  /** The role of each node. */
  readonly roles?: readonly NaiveRole[]
  readonly twins?: readonly Twin[]
  readonly attackers?: readonly Attacker[]
  readonly history?: HistoryVariable<unknown>
  readonly constraint?: (nodes: ReadonlyMap<NodeId, AnyNode>) => boolean
  readonly broken: (nodes: ReadonlyMap<NodeId, AnyNode>) => boolean
}

export interface NaiveRole {
  readonly name: string
  readonly crashes: 'recover' | 'stop' | 'never'
  readonly maxFaulty: number
  readonly getsCommands: boolean
}

export interface NaiveRequest {
  readonly command: unknown
  readonly request: RequestId
  /** Undefined if any node may get the request. */
  readonly node: NodeId | undefined
}

/** The state of one node, and of its host. Only a host changes it, and only in its own copy. */
export interface NaiveNode {
  up: boolean
  fields: Uint8Array
  application: Uint8Array
  clock: number
  /** The deadline of each armed timer. */
  deadlines: { [timer: string]: number }
  mining: number
  /** The encoded durable records. */
  durable: Uint8Array[]
  unsynced: Uint8Array[]
  /** The position of the latest record. */
  position: number
  waiting: Waiting[]
}

/** A message or a reply that is sent once a given number of further records are durable. */
interface Waiting {
  behind: number
  readonly item: Envelope | Reply
}

/** A message in flight. */
export interface Envelope {
  readonly from: NodeId
  /** A node, or the slot of the second copy of a twin that has no fixed sides. */
  readonly to: number
  /** The encoded message, in hexadecimal. */
  readonly message: string
}

/** A state of the world. */
export interface NaiveWorld {
  /** By slot: the nodes, followed by the second copies of twins. */
  readonly nodes: readonly NaiveNode[]
  /** In the order of sending. */
  readonly envelopes: readonly Envelope[]
  /** The name of a bound for each event that has counted against it. */
  readonly spent: readonly string[]
  /** The indexes of the commands that were submitted. */
  readonly put: readonly number[]
  readonly history: unknown
}

export function downNode(): NaiveNode {
  return {
    up: false,
    fields: new Uint8Array(0),
    application: new CommandList().snapshot(),
    clock: 0,
    deadlines: {},
    mining: -1,
    durable: [],
    unsynced: [],
    position: 0,
    waiting: [],
  }
}

export function copyOf(node: NaiveNode): NaiveNode {
  return {
    ...node,
    deadlines: { ...node.deadlines },
    durable: [...node.durable],
    unsynced: [...node.unsynced],
    waiting: node.waiting.map((one) => ({ ...one })),
  }
}

export function text(value: unknown): string {
  return JSON.stringify(value, (_, part) => (part instanceof Uint8Array ? toHex(part) : part))
}

export function envelopeText({ from, to, message }: Envelope): string {
  return `${from}>${to} ${message}`
}

/** The first item with each key, in the original order. */
export function firstOfEach<T>(items: readonly T[], keyOf: (item: T) => string): T[] {
  const keys = items.map(keyOf)
  return items.filter((_, i) => keys.indexOf(keys[i] as string) === i)
}
