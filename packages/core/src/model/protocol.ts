import type { CheckWorld } from './check-world.ts'
import type { Checker, CheckerContext, Invariant } from './checker.ts'
import type { Looks } from './deprecated-members.ts'
import type { FastPath, FastPathHost } from './fast-path.ts'
import type { Goal } from './goal.ts'
import type { Signature } from './host.ts'
import type { Micros, NodeId } from './identity.ts'
import type { AnyNode, AnyNodeClass } from './machine.ts'
import type { ParameterValues } from './parameters.ts'
import type { FaultState, Presentation } from './presentation.ts'
import type { Random } from './random.ts'
import type { SnapshotHandle } from './snapshot-store.ts'
import type { Trigger } from './trigger.ts'

/** What a protocol promises, and all that hosts, checkers, the command line and the lab know of it. */
export interface Protocol<N extends AnyNode = AnyNode> {
  /** As typed on the command line: `raft`. */
  readonly name: string
  /** As written in a sentence: `Raft`. */
  readonly title: string
  /** One sentence for the catalogue. */
  readonly summary: string
  /**
   * What may go wrong with nodes. `model`: it shows the system model rather than solving consensus.
   */
  readonly family: 'model' | 'crash' | 'byzantine' | 'proof-of-work'
  /** Decide once, commit a log for ever, adopt a chain that may roll back; or give no answer at all. */
  readonly shape: 'decision' | 'log' | 'chain' | 'none'
  readonly faults: string
  /**
   * `synchronous` protocols, except chains, run on a network that keeps its bound unless the
   * scenario says otherwise.
   */
  readonly synchrony: 'synchronous' | 'partially synchronous' | 'asynchronous'
  /** `lossy`: what is sent may be lost. `reliable`: the paper assumes that it arrives, and chaos keeps to that. */
  readonly channels: 'lossy' | 'reliable'
  /** Whether a node that crashes may come back with what its disk holds, or has failed for good. */
  readonly crashes: 'recover' | 'stop'
  readonly resilience: Resilience
  readonly finality: 'immediate' | 'probabilistic'
  readonly roles: readonly string[]
  readonly paper: Paper
  /** The number of nodes in a run that does not set it. Default: 4 in the Byzantine family, otherwise 3. */
  readonly defaultNodes?: number
  readonly node: AnyNodeClass<N>
  /** A fresh stand-in for the nodes of one run; undefined for a class that it does not agree with. */
  fastPath?(nodeClass: AnyNodeClass, host: FastPathHost): FastPath<N> | undefined
  /**
   * Checks that the parameters, each of which is in its range, fit each other and the number of
   * nodes.
   * @param allowExcessFaults true if a tolerance beyond the protocol's bound is intended
   * @throws RangeError with one line that says what would be right
   */
  checkParameters?(parameters: ParameterValues, nodes: number, allowExcessFaults: boolean): void
  /**
   * For a protocol whose parameters can lower its tolerance below `resilience`.
   * @param faulty no more nodes than `resilience` allows
   * @returns the assumption that these faulty nodes break, as the rest of a sentence; undefined if
   * the protocol tolerates them
   */
  brokenByFaulty?(
    faulty: readonly NodeId[],
    nodes: number,
    parameters: ParameterValues,
  ): string | undefined
  /**
   * How a workload's requests become this protocol's commands. Those that it does not support are
   * absent.
   */
  readonly requests: RequestForms
  /** How a client speaks with the nodes; left out: it asks one node, and believes its answer. */
  readonly clients?: ClientRule
  /** For a protocol that decides among given values: those that may be proposed. Left out: any text. */
  readonly proposedValues?: readonly string[]
  /**
   * Defaults of parameters that depend on where the protocol runs.
   * @param boundMicros Δ: no message between two nodes takes longer, where the network promises it
   * @param given the values that were asked for, which take precedence
   */
  defaultParameters?(
    nodes: number,
    boundMicros: Micros,
    given: { readonly [name: string]: number },
  ): { readonly [name: string]: number }
  /** The records with which each node of a new cluster begins from a snapshot, where that is possible. */
  bootstrapRecords?(snapshot: SnapshotHandle, nodes: readonly NodeId[]): unknown[]
  /** The hashes that a block at this difficulty takes on average, where the protocol mines. */
  expectedHashes?(nBits: number): number
  /** The hashes a second of all nodes together at which blocks come at the target spacing, to begin with. */
  initialHashesPerSecond?(parameters: ParameterValues): number
  /** The ids of a node's active chain, from the first block to the tip, where the protocol has chains. */
  chainOf?(node: N): readonly string[]
  /**
   * How long the network may be broken without a pause, for a protocol whose promises need a timely
   * network. Left out for one that is safe however long that takes. Chaos stays within it.
   */
  longestOutageMicros?(parameters: ParameterValues): number
  /**
   * How long it may take until everyone is served again after all faults are over, where that may
   * be over a minute. It follows from the protocol's timeouts.
   * @param sinceMicros how long the nodes have run by then
   */
  recoveryMicros?(parameters: ParameterValues, nodes: number, sinceMicros: Micros): Micros
  /** What the protocol assumes of clocks: chaos stays within it. */
  readonly clocks: ClockAssumption
  /** The role a live node plays now: what faults aimed at a role look for. One of `roles`. */
  roleOf(node: N): string
  /** The role whose holder coordinates, where there is one: what `crash:leader` aims at. */
  readonly leader: string | undefined
  /**
   * The configuration in force at a node, if members can change. Faults can then be aimed at
   * `old-voters`, `new-voters` and `learners`.
   */
  membershipOf?(node: N): Membership
  /**
   * What its nodes do that faults can wait for. Crashes, restarts, changes of role, and each kind of
   * message and record are triggers without being declared.
   */
  readonly triggers?: readonly Trigger<N>[]
  /** Fresh checkers of the named properties, for one run. */
  checkers(context: CheckerContext): Checker<N>[]
  /**
   * For a protocol that orders batches or blocks, which may be empty: how far a node has executed.
   * State-machine safety then compares the batches as well as the entries.
   */
  executedBatches?(node: N): ExecutedBatches
  /**
   * Properties that are steps of the proof, not promises to users. In a run outside of what the
   * protocol assumes, such as one with a lost disk, their violation is reported but does not end the run.
   */
  readonly lemmas?: readonly string[]
  /** What must hold of the live nodes at every moment, as pure predicates: for the explorer. */
  readonly invariants: readonly Invariant<N>[]
  /**
   * What the nodes reach in the end, from any state that they can get into. Small worlds are
   * checked for it too.
   */
  readonly eventually?: Goal<N>
  /** Small worlds to be explored whole, the smallest first. */
  readonly worlds?: readonly CheckWorld[]
  /** Planted bugs, which show that the checkers find what they should. */
  readonly mutants: readonly Mutant<N>[]
  /**
   * What a Byzantine node of this protocol may do, beyond what any can (be silent, late or a twin,
   * corrupt messages).
   */
  readonly attacks: readonly Attack<N>[]
  /** One step outside what is promised, and what is lost there. Tested: each shows what it says. */
  readonly brokenAssumptions?: readonly BrokenAssumption[]
  /**
   * The settings of one chaos run, drawn: sizes, networks and parameters that bring out different
   * corners. They are scenario settings, and must stay within what the protocol assumes.
   * @param settled what is decided already. The rest must fit it, and is drawn as if this had been
   * drawn too
   */
  swarmSettings?(draw: Random, settled?: SettledSettings): { readonly [setting: string]: unknown }
  /**
   * Settings that replace those of `swarmSettings` in a chaos run with triggered faults, so that the
   * triggers fire often. They must suit every network and number of nodes.
   */
  triggerSwarmSettings?(draw: Random): { readonly [setting: string]: unknown }
  /**
   * What is happening now, in one sentence (default: the title of the presentation's caption).
   * @param nodes the nodes that are up
   * @param faults the faults that the caller knows about
   */
  narrate(nodes: ReadonlyMap<NodeId, N>, faults?: Partial<FaultState>): string
  /** What it looks like: left out, it is drawn by its roles alone. */
  readonly presentation?: Presentation<N>

  /** @deprecated Use `defaultNodes`. */
  readonly usualNodes: number
  /** @deprecated Use `defaultParameters`. */
  usualParameters?(
    nodes: number,
    boundMicros: Micros,
    given: { readonly [name: string]: number },
  ): { readonly [name: string]: number }
  /** @deprecated Use `bootstrapRecords`. */
  foundingRecords?(snapshot: SnapshotHandle, nodes: readonly NodeId[]): unknown[]
  /** @deprecated Use `fastPath`. */
  standIn?(nodeClass: AnyNodeClass, host: FastPathHost): FastPath<N> | undefined
  /** @deprecated Use `brokenAssumptions`. */
  readonly beyond: readonly BrokenAssumption[]
  /** @deprecated Use `swarmSettings`. */
  variety(draw: Random, settled?: SettledSettings): { readonly [setting: string]: unknown }
  /** @deprecated Use `presentation`. */
  readonly looks?: Looks<N>
}

/** Who takes part in a protocol whose members can change. */
export interface Membership {
  readonly voters: readonly NodeId[]
  readonly learners: readonly NodeId[]
  /** In a joint configuration, the voters before the change; otherwise empty. */
  readonly oldVoters: readonly NodeId[]
}

/** The size and the network of a chaos run, where they are decided before the rest is drawn. */
export interface SettledSettings {
  readonly nodes?: number
  /** The name of a network that `swarmSettings` may draw itself. */
  readonly network?: string
}

/**
 * A workload's requests as commands of one protocol. Where clients sign, `signature` is the
 * client's own over `signedRequest(request, body)`; else there is none.
 */
export interface RequestForms {
  /** Run `body` on the replicated state machine. */
  write?(body: Uint8Array, signature?: Signature): unknown
  /** Ask the replicated state machine, linearizably. `lease`: by a lease, where the protocol has one. */
  read?(body: Uint8Array, lease: boolean, signature?: Signature): unknown
  /** Let this node propose a value. One of all proposed values is then decided. */
  propose?(value: Uint8Array): unknown
  /** Change the members. */
  configure?(voters: readonly NodeId[], learners: readonly NodeId[]): unknown
  /** Hand over the leadership. */
  transfer?(to: NodeId | undefined): unknown
  /** Pay from the asked node's wallet to another's. */
  pay?(to: NodeId, amount: number, fee: number): unknown
}

/**
 * How clients protect themselves where nodes may lie: whom they ask, and which answers they
 * believe.
 */
export interface ClientRule {
  /** It asks one node, the leader if it knows it; or every node at once. */
  readonly asks: 'one' | 'all'
  /** So many nodes must give the same answer before it is believed. */
  matchingReplies(nodes: number): number
  /** Clients sign their requests, so that no node can make one up: see `signedRequest`. */
  readonly signs: boolean
}

/** How wrong clocks may be before a promise no longer holds. */
export interface ClockAssumption {
  /** The largest sudden jump; 0 where no jump is allowed. */
  readonly largestJumpMicros: number
  /** The fastest drift against true time, either way, in parts in a million. */
  readonly largestDriftPpm: number
}

export interface Resilience {
  /** As the paper writes it: `n > 2f`. */
  readonly bound: string
  /** How many of `nodes` may be faulty at once. */
  maximumFaulty(nodes: number): number
}

export interface Paper {
  readonly authors: string
  readonly title: string
  readonly year: number
}

/**
 * The code of a Byzantine node: the honest class with what it does wrong, over the same messages. It
 * runs on its own host, so it sees what a real one would see, and cannot sign for another.
 */
export interface Attack<N extends AnyNode = AnyNode> {
  /** As typed after the node: `0=equivocate`. */
  readonly name: string
  /** What it does, in one line, and where the literature describes it. */
  readonly what: string
  /** `AttackerHost` tells it who its accomplices are. Its schema has the honest one's messages. */
  readonly node: AnyNodeClass<N>
  /** Chaos may draw it. False for attacks that mean something only in a setting of their own. */
  readonly inChaos: boolean
  /** Chaos does not draw it for smaller seeds, so adding the attack leaves their runs unchanged. */
  readonly firstChaosSeed?: number
}

/** How many batches a node has executed, and how many log entries they contained in all. */
export interface ExecutedBatches {
  readonly batches: number
  readonly entries: number
}

/** A run one step outside of what is promised. */
export interface BrokenAssumption {
  /** In a few words, as the title of a test: `n = 3f`, `messages later than Δ`. */
  readonly name: string
  /** What is taken away and what is lost for it, in one sentence. */
  readonly what: string
  /**
   * The settings of the scenario, without protocol and seed. Its `expect` says what is seen: a
   * property violated, or `inconclusive` where only progress is lost.
   */
  readonly scenario: { readonly [setting: string]: unknown }
  /** At least one of the seeds from 1 to this number shows it. */
  readonly seeds: number
}

/** A planted bug: the honest class with one line wrong. */
export interface Mutant<N extends AnyNode = AnyNode> {
  /** As typed after the protocol's name: `raft+vote-not-persisted`. */
  readonly name: string
  /** What is wrong, and where the literature names it. */
  readonly bug: string
  /** The properties that may show it; any of them counts. */
  readonly breaks: readonly string[]
  readonly node: AnyNodeClass<N>
  /** Parameters that make the bug reachable, such as a snapshot after few entries. */
  readonly parameters?: { readonly [name: string]: number }
  /** Scenario settings of a chaos run that make the bug reachable, such as membership changes. */
  readonly scenario?: { readonly [setting: string]: unknown }
  /**
   * `check`: the explorer finds it, as a test of the protocol's worlds shows. Chaos hardly ever
   * does, so campaigns leave it out. Where absent, chaos finds it.
   */
  readonly foundBy?: 'check'
  /**
   * A small world in which the explorer finds it; where absent, the explorer looks in the
   * protocol's own worlds.
   */
  readonly world?: CheckWorld
}
