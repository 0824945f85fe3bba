import type { OpeningEvent, WorldClient } from '@quorate/protocol-api/contract/check-world'
import type { Invariant } from '@quorate/protocol-api/contract/checker'
import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode, AnyNodeClass } from '@quorate/protocol-api/contract/machine'
import type { Protocol } from '@quorate/protocol-api/contract/protocol'
import type { StateMachine } from '@quorate/protocol-api/contract/state-machine'
import type { ClockModel, DiskModel, ExploredCommand, PositionModel } from '../node/shared-world.ts'
import type { SymmetryOption } from '../symmetry/symmetry.ts'
import type { Bounds } from '../world/bounds.ts'
import type { Attacker } from '../world/byzantine-nodes.ts'
import type { Envelope, HistoryVariable } from '../world/history.ts'
import type { SpecificationHistory } from '../world/specification-history.ts'
import type { Twin } from '../world/twins.ts'

/**
 * What happens to a message that its recipient ignores, that is, whose delivery changes nothing and sends
 * nothing.
 * - `consumed`: the message is removed, as in a real network.
 * - `kept`: its delivery is not an event, and it stays in flight as if it were late.
 *
 * `kept` reaches every state that `consumed` reaches, possibly with more messages in flight. So it finds
 * every invariant violation, in far fewer states.
 */
export type IgnoredMessages = 'kept' | 'consumed'

/**
 * How the initial state is built.
 * - `started`: every node has started.
 * - `settled`: after that, messages are delivered in FIFO order until none is in flight. Handshakes are then
 *   complete, and their other interleavings are not explored.
 * - A list: every node has started, and then these events happen in order. They do not count against the
 *   bounds.
 */
export type Opening = 'started' | 'settled' | readonly OpeningEvent[]

/**
 * How messages in flight are stored. `multiset`: each is delivered as often as it was sent. `set`: a message
 * that was sent once can be delivered any number of times, and sending it again adds nothing.
 */
export type NetworkModel = 'multiset' | 'set'

/**
 * When timers fire.
 * - `free`: an armed timer may fire at any moment, whatever its delay.
 * - `lockstep`: synchronous rounds. Every message arrives before time advances, and time advances from one
 *   deadline to the next. Timers with the same deadline fire in any order, and what a node sends at that
 *   moment may arrive before or after the other timers fire.
 *
 * Lockstep needs the clock `deadlines`, and ignored messages that are `consumed`. A node's clock shows when
 * one of its own timers last fired, so nodes stay in step only if the protocol sets its timers from timer
 * handlers.
 */
export type Timing = 'free' | 'lockstep'

/** Whether to use partial-order reduction, which skips equivalent interleavings. */
export type Reduction = 'none' | 'partial-order'

/** The part of a global state that properties can inspect. */
export interface WorldView<N extends AnyNode> {
  /** The live correct nodes. */
  readonly nodes: ReadonlyMap<NodeId, N>
  readonly inFlight: readonly Envelope[]
  /** The value of the history variable, or undefined if there is none. */
  readonly history: unknown
}

/**
 * A reachability property, as in Stateright: some state should satisfy it. If none does, the world is too
 * small.
 */
export interface Sometimes<N extends AnyNode> {
  readonly property: string
  holds(world: WorldView<N>): boolean
}

/** A small world, and the properties to check in it. */
export interface ExploreOptions<N extends AnyNode = AnyNode> {
  /** The protocol to check. If it is left out, `nodeClass` and `invariants` are required. */
  readonly protocol?: Protocol<N>
  /** The class that the nodes run, such as a subclass with a planted bug. Default: the protocol's class. */
  readonly nodeClass?: AnyNodeClass<N>
  /** The number of nodes. */
  readonly nodes: number
  /** Values for the protocol's parameters. */
  readonly parameters?: { readonly [name: string]: number }
  /** Each node's stake. Default: one unit each. */
  readonly stakes?: readonly number[]
  /**
   * For a protocol that chooses its leaders with `lotteryOf`: the nodes that win in each round, starting with round 0.
   * By default, the winners are pseudorandom.
   */
  readonly winners?: readonly (readonly NodeId[])[]
  /**
   * The commands that clients submit. Each command is submitted at most once, at any moment and in any order. The limit
   * is 31 commands.
   */
  readonly commands?: readonly ExploredCommand[]
  /** @internal The history that the protocol's own specification needs. It is the first part of `history`. */
  readonly specification?: SpecificationHistory
  /** @internal Clients that choose their commands. They need `specification`. */
  readonly clients?: readonly WorldClient[]
  /** @internal The only properties to check, by their identifiers. The lists of safety properties have only those. */
  readonly properties?: readonly string[]
  /** The maximum numbers of timeouts, crashes and other faults. */
  readonly bounds?: Bounds
  /** Invariants over the live nodes, checked in every state. Default: the protocol's invariants. */
  readonly invariants?: readonly Invariant<N>[]
  /**
   * Invariants over the live nodes that are checked only in quiescent states. A state is quiescent if no delivery of a
   * message and no disk sync would change it.
   */
  readonly settled?: readonly Invariant<N>[]
  /** A state constraint, as in TLC. A state that fails it is counted and checked, but not expanded. */
  readonly constraint?: (nodes: ReadonlyMap<NodeId, N>) => boolean
  /** Properties that some reachable state should satisfy. */
  readonly sometimes?: readonly Sometimes<N>[]
  /** A history variable: what is recorded about the run, in addition to the nodes' states. */
  readonly history?: HistoryVariable<unknown>
  /**
   * Byzantine nodes, each simulated by two honest copies under one identity. Properties do not apply to these nodes,
   * and they never crash.
   */
  readonly twins?: readonly Twin[]
  /** Byzantine nodes that run the code of an attack. Properties do not apply to them, and they never crash. */
  readonly attackers?: readonly Attacker<N>[]
  /**
   * When timers fire. With `free` (the default), they fire at any moment. With `lockstep`, all messages arrive before
   * time advances to the next deadline.
   */
  readonly timing?: Timing
  /**
   * How messages in flight are stored. With `multiset` (the default), a delivery consumes the message. With `set`, a
   * message can be delivered any number of times.
   */
  readonly network?: NetworkModel
  /**
   * How the initial state is built. With `started` (the default), the nodes have just started. With `settled`, messages
   * have also been delivered until no message is in flight. With a list of events, those events have happened since the
   * nodes started.
   */
  readonly opening?: Opening
  /** Whether a message that its recipient ignores stays in flight (`kept`, the default) or is removed (`consumed`). */
  readonly ignored?: IgnoredMessages
  /**
   * With `true`, a crash loses none of the sender's messages in flight. By default it may lose them, if `protocol` is
   * given and does not declare `messagesSurviveSender`.
   */
  readonly messagesSurviveSender?: boolean
  /**
   * When records become durable. With `instant` (the default), they are durable at the end of the step that wrote them.
   * With `asynchronous`, a crash may come first.
   */
  readonly disk?: DiskModel
  /**
   * How positions in the write-ahead log are numbered. With `renewed` (the default), they restart at 1 once all records
   * are durable. With `counted`, they only increase.
   */
  readonly positions?: PositionModel
  /**
   * What happens to the clocks when a timer fires. With `still` (the default), nothing happens. With `deadlines`, the
   * clock of the timer's node is set to the deadline. With `global`, all other clocks advance as well. If `timing` is
   * `lockstep`, the search always uses `deadlines`.
   */
  readonly clock?: ClockModel
  /** With a `global` clock: how much faster (or slower) each node's clock runs, in parts per million. */
  readonly driftPpm?: readonly number[]
  /** With a `global` clock: how far each node's clock jumps, forwards or back. */
  readonly jumpMicros?: readonly number[]
  /** A clock jumps as soon as it has run for longer than this (default: 0). */
  readonly jumpAfterMicros?: number
  /** With `timed`, finding a block advances the miner's clock by a block interval. Default: `instant`. */
  readonly mining?: 'instant' | 'timed'
  /**
   * The possible results of a random draw. Every draw is explored with each of these values. The default is 0 for a
   * built-in protocol. For a user's protocol it is 0 and 0.999999, and every outcome of a choice from a list of up to 16
   * items.
   */
  readonly draws?: readonly number[]
  /**
   * If a node draws random numbers when it first starts, that start has several possible outcomes. This list selects
   * the outcome for each node, by index (default: 0, the first outcome).
   */
  readonly startChoices?: readonly number[]
  /**
   * The state machine that runs the commands. The default state machine keeps a list of all commands that it has run.
   */
  readonly application?: () => StateMachine
  /**
   * The memory limit of a breadth-first search (default: 4 GiB). The search ends as inconclusive before it would exceed
   * the limit.
   */
  readonly memoryBytes?: number
  /**
   * With `reversed`, nodes see their sets and maps in reverse insertion order. Use this option to test that a protocol
   * does not depend on that order: a search must find the same number of states with either setting.
   */
  readonly containers?: 'as they are' | 'reversed'
  /**
   * Symmetry reduction: states that differ only by a permutation of these nodes count as one. Default:
   * `none`.
   */
  readonly symmetry?: SymmetryOption
  /** Partial-order reduction. Default: `none`. */
  readonly reduction?: Reduction
}
