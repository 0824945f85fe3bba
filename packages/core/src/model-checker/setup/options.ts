import type { OpeningEvent } from '../../model/check-world.ts'
import type { Invariant } from '../../model/checker.ts'
import type { NodeId } from '../../model/identity.ts'
import type { AnyNode, AnyNodeClass } from '../../model/machine.ts'
import type { Protocol } from '../../model/protocol.ts'
import type { StateMachine } from '../../model/state-machine.ts'
import type { ClockModel, DiskModel, ExploredCommand, PositionModel } from '../node/shared-world.ts'
import type { SymmetryOption } from '../symmetry/symmetry.ts'
import type { Bounds } from '../world/bounds.ts'
import type { Attacker } from '../world/byzantine-nodes.ts'
import type { Envelope, HistoryVariable } from '../world/history.ts'
import type { Twin } from '../world/twins.ts'

/**
 * What becomes of a message that its addressee ignores: its delivery would change nothing and send
 * nothing. `consumed`: the message is gone, as in a real network. `kept`: its delivery is no event, and
 * it stays in flight, as if it were late. `kept` reaches every state that `consumed` reaches, perhaps
 * with more messages in flight. So it shows every violation of an invariant, in far fewer states.
 */
export type IgnoredMessages = 'kept' | 'consumed'

/**
 * The first state. `started`: every node has started. `settled`: after that, messages were delivered,
 * first sent first, until none was in flight. So nodes that greet each other have done so, and other
 * orders of these greetings are not explored. A list: every node has started, and then these events have
 * happened, one after the other. They use up no bounds.
 */
export type Opening = 'started' | 'settled' | readonly OpeningEvent[]

/**
 * How messages are kept. `multiset`: each is delivered as often as it was sent. `set`: a message that was
 * sent once can be delivered again and again for ever, and sending it again adds nothing.
 */
export type NetworkModel = 'multiset' | 'set'

/**
 * When timers fire. `free`: an armed timer may fire at any moment, whatever its delay. `lockstep`: the
 * synchronous rounds of the literature. Every message arrives before time goes on, and time goes on from
 * one deadline to the next. Timers of the same deadline fire in any order, and what a node sends at that
 * moment may arrive before or after the other timers fire. Lockstep needs a clock of `deadlines` and
 * ignored messages that are `consumed`.
 *
 * A node's clock shows when one of its own timers last fired. So only protocols that set their timers
 * when timers fire keep time together.
 */
export type Timing = 'free' | 'lockstep'

/** Whether to leave out orders of events that lead to the same state. */
export type Reduction = 'none' | 'partial-order'

/** What can be seen of a state of the world. */
export interface WorldView<N extends AnyNode> {
  /** The live nodes that follow the protocol. */
  readonly nodes: ReadonlyMap<NodeId, N>
  readonly inFlight: readonly Envelope[]
  /** The value of the history variable; undefined where there is none. */
  readonly history: unknown
}

/** Something that should be possible. An exploration that finds no example of it has looked at too little. */
export interface Sometimes<N extends AnyNode> {
  readonly property: string
  holds(world: WorldView<N>): boolean
}

/** A small world, and what must hold in it. */
export interface ExploreOptions<N extends AnyNode = AnyNode> {
  /** Where there is no protocol, `nodeClass` and `invariants` must be given. */
  readonly protocol?: Protocol<N>
  /** The class that the nodes run, such as a mutant. The protocol's own where absent. */
  readonly nodeClass?: AnyNodeClass<N>
  readonly nodes: number
  readonly parameters?: { readonly [name: string]: number }
  /** What clients ask for, each at most once, at any moment, in any order. At most 31. */
  readonly commands?: readonly ExploredCommand[]
  readonly bounds?: Bounds
  /** What must hold of the live nodes in every state. The protocol's own where absent. */
  readonly invariants?: readonly Invariant<N>[]
  /** What must hold of the live nodes in every state in which no message and no disk can change anything. */
  readonly settled?: readonly Invariant<N>[]
  /** A state in which it is false is counted and checked, but the states after it are not explored. */
  readonly constraint?: (nodes: ReadonlyMap<NodeId, N>) => boolean
  /** What some state is expected to show. */
  readonly sometimes?: readonly Sometimes<N>[]
  /** What is remembered of the run, beside the states of the nodes. */
  readonly history?: HistoryVariable<unknown>
  /** Byzantine nodes, each played by two copies. Nothing is demanded of them, and they never crash. */
  readonly twins?: readonly Twin[]
  /** Byzantine nodes that run the code of an attack. Nothing is demanded of them either, and they never crash. */
  readonly attackers?: readonly Attacker<N>[]
  readonly timing?: Timing
  readonly network?: NetworkModel
  readonly opening?: Opening
  readonly ignored?: IgnoredMessages
  readonly disk?: DiskModel
  readonly positions?: PositionModel
  readonly clock?: ClockModel
  /** With a `global` clock: how much faster (or slower) each node's clock runs, in parts per million. */
  readonly driftPpm?: readonly number[]
  /** The values of a random draw: each is tried for every draw. Only 0 where absent. */
  readonly draws?: readonly number[]
  /** The state machine that the commands drive; one that remembers every command where absent. */
  readonly application?: () => StateMachine
  /** How many bytes a breadth-first search may take: 4 GiB where absent. It ends, inconclusive, before it takes more. */
  readonly memoryBytes?: number
  /** `reversed` hands nodes their sets and maps in reverse order of insertion. The counts must stay the same. */
  readonly containers?: 'as they are' | 'reversed'
  /** Nodes that may be taken for each other: states that differ in nothing else count as one. `none` where absent. */
  readonly symmetry?: SymmetryOption
  /** `none` where absent. */
  readonly reduction?: Reduction
}
