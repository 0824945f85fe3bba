import type { Micros, NodeId, RequestId } from './identity.ts'
import type { AnyNode, AnyNodeClass } from './machine.ts'
import type { Outcome, Output } from './output.ts'
import type { ParameterValues } from './parameters.ts'
import type { Examined } from './verdict.ts'

/**
 * A point in a run: an event number and the virtual (or real) time. The host may reuse the object, so
 * copy whatever you need after the call.
 */
export interface Moment {
  readonly event: number
  readonly timeMicros: Micros
}

/** A property that did not hold, with the details that explain why. */
export interface Violation {
  readonly property: string
  /** One sentence that says which things conflict. */
  readonly message: string
  readonly nodes: readonly NodeId[]
  /** The numbers of the conflicting events, in order. */
  readonly events: readonly number[]
}

/** The information about the run that a checker receives when it is created. */
export interface CheckerContext {
  readonly nodes: readonly NodeId[]
  readonly parameters: ParameterValues
  /** Each node's stake, if the protocol counts stake. Read it through `stakesOf`. */
  readonly stakes?: readonly number[] | undefined
  /** The class that the protocol declares, without any planted bug. Absent if unknown. */
  readonly honestClass?: AnyNodeClass
  /** The Byzantine nodes. No property is guaranteed for them. */
  readonly byzantine: ReadonlySet<NodeId>
  /**
   * The time at which the last fault is over and the network is timely. A checker may require liveness from then on.
   * Read this value at the end of the run, because a manually injected fault changes the value. Absent if unknown.
   */
  readonly settledMicros?: Micros
  /**
   * Δ: the bound on message delay when there are no faults. Absent if unknown.
   */
  readonly boundMicros?: Micros
  /** True if some fault may last beyond `settledMicros`. A checker then cannot require liveness of every node. */
  readonly hasLastingFaults?: boolean
}

/**
 * One named property, checked during a run. All methods are optional, and the host calls the methods that the checker
 * has. Keep `stepped` cheap: it runs after every event of every node. The checker is not told about the events of
 * Byzantine nodes.
 */
export interface Checker<N extends AnyNode = AnyNode> {
  readonly property: string
  readonly kind: 'safety' | 'liveness'
  /** The first violation seen, if any. */
  readonly violation: Violation | undefined
  /**
   * Why a liveness property is inconclusive, for example because the run was too short. The host reads this field after
   * the run has ended.
   */
  readonly undecided?: string | undefined
  /**
   * What the checker has examined so far, such as `{ count: 2, text: '2 elections' }`. By default, the report counts
   * the events that the checker observes.
   */
  readonly examined?: Examined | undefined
  /** Called after a node has taken a step. */
  stepped?(id: NodeId, node: N, moment: Moment): void
  /** Called when a node has appended a record to its write-ahead log. The record is not durable yet. */
  recorded?(id: NodeId, record: unknown, moment: Moment): void
  /**
   * Called when a record has reached a node's disk. Either an fsync wrote the record, or it survived a crash without an
   * fsync.
   */
  written?(id: NodeId, record: unknown, moment: Moment): void
  /** Called just before a client's request is handed to a node. */
  proposed?(id: NodeId, command: unknown, request: RequestId, moment: Moment): void
  output?(id: NodeId, output: Output, moment: Moment): void
  replied?(id: NodeId, request: RequestId, outcome: Outcome, moment: Moment): void
  crashed?(id: NodeId, moment: Moment): void
  restarted?(id: NodeId, node: N, moment: Moment): void
  /** Called when the run is over. `nodes` are the correct nodes that are up. */
  finished?(nodes: ReadonlyMap<NodeId, N>, moment: Moment): void
}

/** The type makes sure that no method is missing. */
const observations: {
  readonly [name in Exclude<
    keyof Checker,
    'property' | 'kind' | 'violation' | 'undecided' | 'examined'
  >]-?: true
} = {
  stepped: true,
  recorded: true,
  written: true,
  proposed: true,
  output: true,
  replied: true,
  crashed: true,
  restarted: true,
  finished: true,
}

/** The names of the methods by which a checker observes a run. */
export const checkerObservations = Object.keys(observations) as (keyof typeof observations)[]

/** A state invariant: a pure predicate over the nodes that are up. */
export interface Invariant<N extends AnyNode = AnyNode> {
  readonly property: string
  /** True if the invariant, once it is broken, stays broken for as long as no node crashes. */
  readonly stable?: boolean
  /** Returns the offending nodes and a one-sentence message, or undefined if the invariant holds. */
  broken(
    nodes: ReadonlyMap<NodeId, N>,
  ): { readonly nodes: readonly NodeId[]; readonly message: string } | undefined
}
