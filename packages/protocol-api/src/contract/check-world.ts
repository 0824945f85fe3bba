import type { NodeId } from './identity.ts'
import type { View } from './schema/type.ts'

/**
 * A client request in a world. It is sent once, at any moment of the run. Give one of `write`, `propose`, `read`,
 * `submit` and `command`.
 */
export interface WorldCommand {
  /** A command for the replicated log. */
  readonly write?: string
  /** A proposal, for a protocol that decides one value. */
  readonly propose?: string
  /**
   * A read of the state machine, which must be linearizable. With `lease`, the read is served under the leader's lease.
   */
  readonly read?: true | 'lease'
  /** A transaction for a chain. */
  readonly submit?: string
  /** With `submit`: a whole number from 1. A text counts once for each nonce, and once without a nonce. */
  readonly nonce?: number | undefined
  /** With `submit`: what the client waits for (default: `included`). */
  readonly awaits?: 'included' | 'final'
  /**
   * Any command of the protocol's schema, such as `{ kind: 'transfer', to: 1 }`. Bytes are given as text, or as
   * `{ hex: '00ff' }`.
   */
  readonly command?: { readonly [field: string]: View }
  /**
   * The node that receives the request. With `any` (the default), one node receives it, and every choice of node is
   * explored. With `all`, every node receives it, in any order. If roles list the command, both mean only their nodes.
   */
  readonly node?: NodeId | 'any' | 'all'
  /** Which copy receives the request, if the node runs as twins. */
  readonly copy?: 'first' | 'second'
  /** The client's number (default: the command's index in the list). */
  readonly client?: number
  /**
   * The sequence number of the client's request (default: 1). Commands with the same client and the same sequence
   * number are retries of one request.
   */
  readonly sequence?: number
}

/** A client that uses the protocol's `commands` and `nextCommand` to choose its commands. */
export interface WorldClient {
  /** The maximum number of requests that the client sends, including retries of an earlier request. */
  readonly requests: number
  /** The node that receives the requests. By default any node may receive them, and every choice is explored. */
  readonly node?: NodeId
}

/**
 * A scripted event before the search begins. It does not count against the bounds, and is not a step of a
 * counterexample. Records that it writes are durable at once. A counterexample is the shortest from the end of the
 * opening, so there may be a shorter one from the very start.
 */
export type OpeningEvent =
  | { readonly timeout: string; readonly node: NodeId; readonly copy?: 'first' | 'second' }
  /**
   * Sends the command that has this index in `commands`. If `node` is given, the command goes to that node. Otherwise
   * it goes to the node that the command names.
   */
  | { readonly put: number; readonly node?: NodeId }
  | { readonly crash: NodeId }
  | { readonly restart: NodeId }
  | { readonly mine: NodeId }
  /** The oldest message in flight from the first node to the second arrives. */
  | { readonly deliver: readonly [from: NodeId, to: NodeId] }
  /** All messages in flight are lost. */
  | { readonly lose: 'all' }
  /**
   * Delivers all messages in flight among these nodes, oldest first. The messages that those deliveries cause are
   * delivered too, until no message among these nodes is left. All other messages are lost. With `others: 'late'`, they
   * stay in flight instead.
   */
  | { readonly settle: readonly NodeId[] | 'all'; readonly others?: 'lost' | 'late' }

/**
 * A small configuration in which the model checker explores every run, whereas a `Scenario` describes a single run.
 * It is plain data: the nodes, the client requests, and bounds on timeouts and faults.
 */
export interface CheckWorld {
  /** A short description, such as `two candidates`. */
  readonly name: string
  readonly nodes: number
  readonly parameters?: { readonly [name: string]: number }
  /** Each node's stake (default: one unit each). */
  readonly stakes?: readonly number[]
  /**
   * For a protocol that chooses its leaders with `lotteryOf`: the nodes that win in each round, starting with round 0.
   * A winner's lottery value is 0, and the value of every other node is almost 1. By default the values are
   * pseudorandom, and the same in every interleaving.
   */
  readonly winners?: readonly (readonly NodeId[])[]
  readonly commands?: readonly WorldCommand[]
  /** @internal Whether a final ` #N` of a command's `submit` is its nonce, as in the counterexamples of version 0.8. */
  readonly nonceInText?: boolean
  /** Clients that send the protocol's own commands, one after the other. Each choice of a command is explored. */
  readonly clients?: readonly WorldClient[]
  /** The maximum number of events of each kind (default: 0). `any` means that there is no limit. */
  readonly bounds?: WorldBounds
  /**
   * Upper bounds on the fields of a node, such as `{ currentTerm: 2 }`. A nested field is written as `ballot.round`.
   * This is a state constraint: the search does not expand a state that exceeds a bound.
   */
  readonly atMost?: { readonly [field: string]: number }
  /**
   * Restricts fields to the listed values, such as `{ field: 'role', is: ['follower'], nodes: [2] }`. The search does
   * not expand a state in which such a field has any other value.
   */
  readonly only?: readonly {
    readonly field: string
    readonly is: readonly (string | number | boolean)[]
    readonly nodes?: readonly NodeId[]
  }[]
  /**
   * Byzantine nodes, each simulated by two honest copies. The nodes in `second` exchange messages with the second copy,
   * and all other nodes exchange messages with the first copy. Without `second`, both copies exchange messages with all
   * nodes. With `hears: 'at once'`, messages to the Byzantine node are delivered immediately. With `hears: 'in time'`
   * (the default), the deliveries of those messages interleave with all other events.
   */
  readonly twins?: readonly {
    readonly node: NodeId
    readonly second?: readonly NodeId[]
    readonly hears?: 'at once' | 'in time'
  }[]
  /**
   * Byzantine nodes that each run one attack. `attack` is the name of one of the protocol's attacks, or `silent`.
   * `hears` has the same meaning as in `twins`.
   */
  readonly attackers?: readonly {
    readonly node: NodeId
    readonly attack: string
    readonly hears?: 'at once' | 'in time'
  }[]
  /**
   * When timers fire. With `free`, they fire at any moment. With `lockstep`, the nodes run in synchronous rounds: all
   * messages arrive before time advances, and time advances from one deadline to the next.
   */
  readonly timing?: 'free' | 'lockstep'
  /**
   * With `multiset` (the default), a delivery consumes the message. With `set`, a message can be delivered any number
   * of times.
   */
  readonly network?: 'multiset' | 'set'
  /**
   * The initial state. With `started`, the nodes have just started. With `settled`, the messages that they send at
   * startup have also been delivered. With a list of events, those events have happened since the nodes started.
   */
  readonly opening?: 'started' | 'settled' | readonly OpeningEvent[]
  /** Whether a message that its receiver would ignore stays in flight (`kept`) or is removed (`consumed`). Ordered channels always remove it. */
  readonly ignored?: 'kept' | 'consumed'
  /**
   * With `true`, a crash in this world loses none of the sender's messages in flight. That makes the world smaller, but
   * leaves the fault untried, unless the protocol declares the same.
   */
  readonly messagesSurviveSender?: boolean
  /** When records become durable. With `asynchronous`, a crash may happen between a write and its fsync. */
  readonly disk?: 'instant' | 'asynchronous'
  /**
   * How positions in the write-ahead log are numbered. With `renewed` (the default), they restart at 1 once all records
   * are durable, so that there are fewer distinct states. With `counted`, they only increase. A protocol needs
   * `counted` if its state holds the positions of durable records.
   */
  readonly positions?: 'renewed' | 'counted'
  /**
   * What happens to the clocks when a timer fires. With `still`, nothing happens. With `deadlines`, the clock of the
   * timer's node is set to the timer's deadline. With `global`, all other clocks advance as well, so a timer can fire
   * late but never early. A protocol that uses leases needs `global`.
   */
  readonly clock?: 'still' | 'deadlines' | 'global'
  /** With a `global` clock: how much faster (or slower) each node's clock runs, in parts per million. */
  readonly driftPpm?: readonly number[]
  /**
   * With a `global` clock: how far each node's clock jumps, forwards or back. A jump changes
   * what the node reads, but no timer.
   */
  readonly jumpMicros?: readonly number[]
  /** A clock jumps as soon as it has run for longer than this (default: 0). */
  readonly jumpAfterMicros?: number
  /** With `timed`, finding a block advances the miner's clock by a block interval, so timestamps increase. */
  readonly mining?: 'instant' | 'timed'
  /**
   * With `assumed`, it is not a violation if a competing branch displaces a final block. The run simply ends there. Use
   * `assumed` for a chain whose finality is probabilistic, or depends on messages arriving in time. The model checker
   * tries every delay and every random draw, so it would otherwise report a violation for such a chain.
   */
  readonly finality?: 'checked' | 'assumed'
  /** The values that the random number generator may return. Each call is explored with each value. */
  readonly draws?: readonly number[]
  /**
   * If a node draws random numbers when it first starts, that start has several possible outcomes. This list selects
   * the outcome for each node, by index (default: 0, the first outcome).
   */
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
  /**
   * Marks a world as too large for a quick check. `quorate check` only samples such a world, unless you ask it to
   * explore the world in full.
   */
  readonly large?: boolean
  /**
   * Marks a world whose size is unknown. All such worlds of a `quorate check` share a fixed budget of states, unless
   * you ask it to explore the world in full. The worlds that are derived from a protocol's declaration are capped.
   */
  readonly capped?: boolean
}

/** The maximum number of occurrences of an event. */
export type WorldBound = number | 'any'

/** The bounds on each kind of event in a world. */
export interface WorldBounds {
  /**
   * The maximum number of timeouts, either in total or for each timer by name. If you give bounds by name, a timer that
   * you leave out never fires.
   */
  readonly timeouts?: WorldBound | { readonly [timer: string]: WorldBound }
  readonly crashes?: WorldBound
  /** The maximum number of restarts. The default is unlimited, or 0 for a crash-stop protocol. */
  readonly restarts?: WorldBound
  /** The maximum number of lost messages. The default is 0, or unlimited on ordered channels that lose messages. */
  readonly losses?: WorldBound
  readonly duplications?: number
  readonly blocks?: number
  /**
   * The maximum number of messages that a Byzantine node, run as twins, alters or makes up. Only the deep search tries
   * such lies.
   */
  readonly lies?: number
  /**
   * The maximum number of membership changes, which are drawn during a run, relative to the current members. Only the
   * deep search tries them.
   */
  readonly membershipChanges?: number
  /**
   * The maximum number of requests that arrive again, under the same id, after they have been answered. Only the deep
   * search tries such repeats, and only for clients that retry.
   */
  readonly repeats?: number
  /** Max search depth, in events. */
  readonly depth?: number
  /** Max unique states. */
  readonly states?: number
}
