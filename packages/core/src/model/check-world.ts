import type { NodeId } from './identity.ts'
import type { View } from './schema/type.ts'

/** A client request in a world. It is sent once, at any point of the run. */
export interface WorldCommand {
  /** A command for the replicated log. */
  readonly write?: string
  /** Or a proposal, for a protocol that decides one value. */
  readonly propose?: string
  /** Or a read of the state machine, which must be linearizable. `lease`: under the leader's lease. */
  readonly read?: true | 'lease'
  /** Or a transaction for a chain. */
  readonly submit?: string
  /** What the client of that transaction waits for (default: `included`). */
  readonly awaits?: 'included' | 'final'
  /**
   * Or any command of the protocol's schema, such as `{ kind: 'transfer', to: 1 }`. Bytes are given as
   * text, or as `{ hex: '00ff' }`.
   */
  readonly command?: { readonly [field: string]: View }
  /**
   * The node that receives it. `any` (the default): one node, and each choice is explored. `all`: every
   * node, in any order.
   */
  readonly node?: NodeId | 'any' | 'all'
  /** Which copy receives it, if the node runs as twins. */
  readonly copy?: 'first' | 'second'
  /** The client's number (default: the command's index in the list). */
  readonly client?: number
  /** The number of the client's request (default: 1). Commands with the same client and number are retries. */
  readonly sequence?: number
}

/** A client that chooses its commands as the protocol's `commands` and `nextCommand` say. */
export interface WorldClient {
  /** How many requests it may send, including those that repeat an earlier one. */
  readonly requests: number
  /** The node that receives them (default: any node, and each choice is explored). */
  readonly node?: NodeId
}

/**
 * A scripted event before the search begins. It does not count against the bounds, and is not a step of a
 * counterexample. Records that it writes are durable at once.
 */
export type OpeningEvent =
  | { readonly timeout: string; readonly node: NodeId; readonly copy?: 'first' | 'second' }
  /** Sends the command with this index in `commands` to its node, or to `node`. */
  | { readonly put: number; readonly node?: NodeId }
  | { readonly crash: NodeId }
  | { readonly restart: NodeId }
  | { readonly mine: NodeId }
  /** The oldest message in flight from the first node to the second arrives. */
  | { readonly deliver: readonly [from: NodeId, to: NodeId] }
  /** All messages in flight are lost. */
  | { readonly lose: 'all' }
  /**
   * All messages in flight among these nodes arrive, oldest first, and so do the messages that they
   * cause, until none is left. All other messages are lost or, with `others: 'late'`, stay in flight.
   */
  | { readonly settle: readonly NodeId[] | 'all'; readonly others?: 'lost' | 'late' }

/**
 * A small configuration for the model checker, as plain data: the nodes, the client requests, and bounds
 * on timeouts and faults.
 */
export interface CheckWorld {
  /** A short description, such as `two candidates`. */
  readonly name: string
  readonly nodes: number
  readonly parameters?: { readonly [name: string]: number }
  /** Each node's stake (default: one unit each). */
  readonly stakes?: readonly number[]
  /**
   * The winners of the verifiable lottery in each round, from round 0. Their lottery value is 0, and that of all
   * other nodes is almost 1. By default the values are pseudorandom, and the same in every interleaving.
   */
  readonly winners?: readonly (readonly NodeId[])[]
  readonly commands?: readonly WorldCommand[]
  /** Clients that send the protocol's own commands, one after the other. Each choice of a command is explored. */
  readonly clients?: readonly WorldClient[]
  /** How often each kind of event may happen (default: never). `any` means without limit. */
  readonly bounds?: WorldBounds
  /**
   * The largest values that a node's fields may reach, such as `{ currentTerm: 2 }` or `ballot.round`. This
   * is a state constraint: the search does not expand a state that exceeds one.
   */
  readonly atMost?: { readonly [field: string]: number }
  /**
   * Fields that must keep one of these values, such as `{ field: 'role', is: ['follower'], nodes: [2] }`. The
   * search does not expand a state in which one does not.
   */
  readonly only?: readonly {
    readonly field: string
    readonly is: readonly (string | number | boolean)[]
    readonly nodes?: readonly NodeId[]
  }[]
  /**
   * Byzantine nodes, each simulated by two honest copies. The nodes in `second` exchange messages with the
   * second copy, and all others with the first. Without `second`, both copies exchange messages with all nodes.
   * With `hears: 'at once'`, messages to the node are delivered immediately. By default (`in time`) their
   * deliveries interleave with all other events.
   */
  readonly twins?: readonly {
    readonly node: NodeId
    readonly second?: readonly NodeId[]
    readonly hears?: 'at once' | 'in time'
  }[]
  /**
   * Byzantine nodes, each running one of the protocol's attacks, by name, or `silent`. `hears` is as for twins.
   */
  readonly attackers?: readonly {
    readonly node: NodeId
    readonly attack: string
    readonly hears?: 'at once' | 'in time'
  }[]
  /**
   * `lockstep`: messages arrive before time advances, and time advances from one deadline to the
   * next, as in synchronous rounds. `free`: timers fire at any moment.
   */
  readonly timing?: 'free' | 'lockstep'
  /**
   * `multiset` (the default): a delivery consumes the message. `set`: it can be delivered any number of times.
   */
  readonly network?: 'multiset' | 'set'
  /**
   * The initial state. `started`: the nodes have just started. `settled`: the messages that they send at
   * startup have been delivered. A list: these events have happened since they started.
   */
  readonly opening?: 'started' | 'settled' | readonly OpeningEvent[]
  /** Whether a message that its receiver would ignore stays in flight (`kept`) or is removed (`consumed`). */
  readonly ignored?: 'kept' | 'consumed'
  /** `asynchronous`: a crash may happen between a write and its fsync. */
  readonly disk?: 'instant' | 'asynchronous'
  /**
   * How log positions are numbered. `renewed` (the default): they restart at 1 once all records are durable,
   * which merges equal states. `counted`: they only increase, which a protocol needs if its state holds
   * the positions of durable records.
   */
  readonly positions?: 'renewed' | 'counted'
  /**
   * `deadlines`: a node's clock is set to a timer's deadline when that fires. `global`: all other clocks
   * advance with it, so a timer can fire late but never early. Leases assume this.
   */
  readonly clock?: 'still' | 'deadlines' | 'global'
  /** With a `global` clock: how much faster (or slower) each node's clock runs, in parts per million. */
  readonly driftPpm?: readonly number[]
  /** `timed`: finding a block advances the miner's clock by a block interval, so timestamps increase. */
  readonly mining?: 'instant' | 'timed'
  /**
   * `assumed`: a run ends without a violation when a competing branch displaces a final block. Use it for a chain whose
   * finality needs timely messages or is probabilistic, since a world tries every delay and draw.
   */
  readonly finality?: 'checked' | 'assumed'
  /** The values that the random number generator may return. Each call is explored with each value. */
  readonly draws?: readonly number[]
  /** For each node: which outcome its first start has, if that draws random numbers. Default: 0, the first. */
  readonly startChoices?: readonly number[]
  /** The properties to check, such as `election safety` (default: all). */
  readonly properties?: readonly string[]
  /**
   * Whether to check that the nodes eventually reach the protocol's goal. With `false`, `--liveness` skips the world
   * unless `--world` names it.
   */
  readonly liveness?: boolean
  /**
   * Whether to check that every request has a reply once the network is quiescent. Use it in worlds without
   * faults, where the protocol needs no timer to reply.
   */
  readonly answered?: boolean
  /** Too large for a quick check: `quorate check` only samples it, unless asked to explore it in full. */
  readonly large?: boolean
  /**
   * Of unknown size: `quorate check` explores it up to a fixed number of states, unless asked to explore it in
   * full. The worlds that are derived from a protocol's declaration are like this.
   */
  readonly capped?: boolean
}

/** The maximum number of occurrences of an event. */
export type WorldBound = number | 'any'

/** The bounds on each kind of event in a world. */
export interface WorldBounds {
  /** In total, or for each timer by name. A timer that is not named never fires. */
  readonly timeouts?: WorldBound | { readonly [timer: string]: WorldBound }
  readonly crashes?: WorldBound
  /** Default: unlimited, or none for a crash-stop protocol. */
  readonly restarts?: WorldBound
  readonly losses?: WorldBound
  readonly duplications?: number
  readonly blocks?: number
  /** Messages that a twin changes or makes up. Only the deep search tries them. */
  readonly lies?: number
  /** Max search depth, in events. */
  readonly depth?: number
  /** Max unique states. */
  readonly states?: number
}
