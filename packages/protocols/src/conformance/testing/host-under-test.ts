import type {
  AnyNode,
  AnyNodeClass,
  Micros,
  NodeId,
  Outcome,
  Output,
  RequestId,
} from '@quorate/protocol-api'

/** A capability that a test of the suite needs. A host declares which ones it lacks, and why. */
type Ability =
  /** Nodes crash and restart. */
  | 'crash'
  /** Time passes, and timers fire when they are due. */
  | 'clock'
  /** Random numbers are uniformly distributed. */
  | 'chance'
  /** The same seed gives the same run. */
  | 'seed'
  /** A sync can be made to take as long as a test wants. */
  | 'slow disk'
  /** Nodes can be suspended and resumed. */
  | 'pause'
  /** Messages pass by reference, frozen, and through their codec. */
  | 'passing'
  | 'signatures'
  | 'work'
  /** The state of a node can be inspected. */
  | 'state'

export interface HostConfig {
  readonly nodes: number
  readonly seed: number
  readonly passing: 'reference' | 'frozen' | 'encoded'
  /** The latency of a message, a request or a reply, as closely as the host can match it. */
  readonly linkMicros: Micros
  /** The duration of an fsync, as closely as the host can match it. */
  readonly syncMicros: Micros
}

/** Receives the outputs of nodes and the replies to clients, in order. */
export interface HostListener {
  output(node: NodeId, output: Output): void
  replied(request: RequestId, outcome: Outcome): void
}

/** A host on which the suite can build systems. */
export interface HostUnderTest {
  readonly name: string
  /** The capabilities that it lacks, each with the reason. Tests that need them are left out. */
  readonly cannot: { readonly [A in Ability]?: string }
  /** Starts a system of nodes of this class. */
  start(
    nodeClass: AnyNodeClass,
    config: HostConfig,
    listener: HostListener,
  ): SystemUnderTest | Promise<SystemUnderTest>
}

/** A running system. */
export interface SystemUnderTest {
  /** Sends a client request to a node. */
  propose(node: NodeId, command: unknown, request: RequestId): void | Promise<void>
  /**
   * Advances time. A host without a clock runs until no event is enabled.
   * @throws Error if a step of a node threw
   */
  pass(micros: Micros): void | Promise<void>
  crash(node: NodeId): void | Promise<void>
  restart(node: NodeId): void | Promise<void>
  pause(node: NodeId): void | Promise<void>
  resume(node: NodeId): void | Promise<void>
  /** The running node; undefined while it is down. */
  node(id: NodeId): AnyNode | undefined
  stop(): void | Promise<void>
}

/** A test of one duty of `Host`, numbered as in its documentation. */
export interface DutyTest {
  readonly duty: 1 | 2 | 3 | 4 | 5 | 6
  /** The behaviour of a host that passes. */
  readonly name: string
  readonly needs: readonly Ability[]
  /** @throws Error if the host fails the test */
  run(host: HostUnderTest): Promise<void>
}
