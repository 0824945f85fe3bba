import type { Random } from '@quorate/primitives/random'
import type { Channels } from './channels.ts'
import type { CheckWorld } from './check-world.ts'
import type { Checker, CheckerContext, Invariant } from './checker.ts'
import type { DesignAxes } from './design-axes.ts'
import type { SometimesCondition } from './evidence.ts'
import type { FastPath, FastPathHost } from './fast-path.ts'
import type { Goal } from './goal.ts'
import type { Signature } from './host.ts'
import type { Micros, NodeId, RequestId } from './identity.ts'
import type { AnyNode, AnyNodeClass } from './machine.ts'
import type { ParameterValues } from './parameters.ts'
import type { FaultState, Presentation } from './presentation.ts'
import type { Roles } from './roles.ts'
import type { SnapshotHandle } from './snapshot-store.ts'
import type { ClientSpecification, LivenessGoal, Monitor } from './specification.ts'
import type { Trigger } from './trigger.ts'
import type { OfferedLoad } from './tuning.ts'

/**
 * A protocol's declaration. It states the protocol's guarantees, and holds everything that hosts, checkers, the command
 * line and the lab know about the protocol.
 */
export interface Protocol<N extends AnyNode = AnyNode> extends ClientSpecification {
  /** The name on the command line: `raft`. */
  readonly name: string
  /** The name in prose: `Raft`. */
  readonly title: string
  /** One sentence that describes the protocol in `quorate list`. */
  readonly summary: string
  /**
   * The fault model. With `model`, the protocol illustrates the system model rather than solving consensus. With
   * `proof-of-stake`, faults are Byzantine, and nodes are weighted by their stake.
   */
  readonly family: 'model' | 'crash' | 'byzantine' | 'proof-of-work' | 'proof-of-stake'
  /** What the nodes agree on: one decision, a log, a chain that may roll back, or nothing. */
  readonly shape: 'decision' | 'log' | 'chain' | 'none'
  readonly faults: string
  /**
   * The timing model. A `synchronous` protocol runs on a network that keeps its bound on message delay, unless the
   * scenario says otherwise. A chain protocol does not get such a network by default, even if it is `synchronous`.
   */
  readonly synchrony: 'synchronous' | 'partially synchronous' | 'asynchronous'
  /**
   * A few words that are shown after `synchrony`. Use them if the timing model applies to only a part of the protocol.
   */
  readonly synchronyNote?: string
  /** Whether channels may lose, duplicate or reorder messages. No search goes beyond this assumption. */
  readonly channels: Channels
  /**
   * With `recover` (crash-recovery), a crashed node restarts with what is on its disk. With `stop` (crash-stop), it
   * never restarts. A role may declare otherwise for its nodes.
   */
  readonly crashes: 'recover' | 'stop'
  /**
   * Whether a message that was sent arrives even if its sender crashes, as in a durable queue. By default, a crash may
   * lose any of the sender's messages in flight, or a suffix of them on an ordered link.
   */
  readonly messagesSurviveSender?: boolean
  readonly resilience: Resilience
  /**
   * When a result is final. With `delayed`, a block is on the chain for a while before votes make it final. With
   * `none`, no block ever becomes final.
   */
  readonly finality: 'immediate' | 'probabilistic' | 'delayed' | 'none'
  /**
   * The protocol's answers to the five design questions, which place it on the map of protocols. Absent if the protocol
   * does not solve consensus.
   */
  readonly axes?: DesignAxes
  /** The names of the roles that `roleOf` returns. */
  readonly roles: readonly string[]
  /** The roles that nodes keep for a whole run, if the declaration gave `roles` with counts. */
  readonly nodeRoles?: Roles
  readonly paper: Paper
  /**
   * The number of nodes in a run whose scenario does not set `nodes`. Default: 4 in the Byzantine family, otherwise 3.
   */
  readonly defaultNodes?: number
  /**
   * The smallest cluster that the protocol is meant for. No search and no shrunk run has fewer nodes. Default:
   * `defaultNodes` if the protocol declares it, otherwise 3.
   */
  readonly minNodes?: number
  readonly node: AnyNodeClass<N>
  /**
   * Creates the fast path for one run. A fast path speeds up the simulator by handling routine messages without calling
   * the protocol's class. Returns undefined if `nodeClass` is a subclass that behaves differently from the fast path.
   */
  fastPath?(nodeClass: AnyNodeClass, host: FastPathHost): FastPath<N> | undefined
  /**
   * Checks that the parameters fit each other and the number of nodes. Each parameter is already known to be within its
   * own range.
   * @param allowExcessFaults true if the user deliberately allows more faulty nodes than the protocol tolerates
   * @throws RangeError with a one-line message that gives the valid values
   */
  checkParameters?(parameters: ParameterValues, nodes: number, allowExcessFaults: boolean): void
  /**
   * Says which assumption a set of faulty nodes breaks. Declare it if the protocol's parameters can lower its fault
   * tolerance below `resilience`.
   * @param faulty the faulty nodes. There are no more of them than `resilience` allows.
   * @returns the broken assumption, as a phrase that is inserted into a sentence. Returns undefined if the protocol
   * tolerates these faulty nodes.
   */
  brokenByFaulty?(
    faulty: readonly NodeId[],
    nodes: number,
    parameters: ParameterValues,
  ): string | undefined
  /**
   * Functions that convert a workload's requests to this protocol's commands. There is no function for a request that
   * the protocol does not support.
   */
  readonly requests: RequestForms
  /** How clients talk to the nodes. By default a client asks one node and trusts its reply. */
  readonly clients?: ClientRule
  /** For a protocol that decides among given values: the values that may be proposed (default: any text). */
  readonly proposedValues?: readonly string[]
  /**
   * Returns the default values of those parameters that depend on the cluster and the network.
   * @param boundMicros Δ: the network's bound on message delay
   * @param given the values that the user set. They override the defaults that this function returns.
   */
  defaultParameters?(
    nodes: number,
    boundMicros: Micros,
    given: { readonly [name: string]: number },
  ): { readonly [name: string]: number }
  /**
   * For a log protocol: returns the batch size and the limits that suit this load. It also returns any timeouts that
   * `defaultParameters` does not set. `quorate compare` raises the load until the throughput stops growing. If the
   * protocol has no `tuning`, the comparison uses the default parameters.
   */
  tuning?(load: OfferedLoad): { readonly [name: string]: number }
  /** The records that bootstrap a node of a new cluster from a snapshot, if the protocol supports that. */
  bootstrapRecords?(snapshot: SnapshotHandle, nodes: readonly NodeId[]): unknown[]
  /** For a protocol that mines: the expected number of hashes per block at this difficulty. */
  expectedHashes?(nBits: number): number
  /** The total hash rate at which blocks initially come at the target interval. */
  initialHashesPerSecond?(parameters: ParameterValues): number
  /**
   * For a chain protocol: the mean time between blocks. The length of a run and the request rate of its clients are
   * derived from this interval.
   */
  blockIntervalMicros?(parameters: ParameterValues): Micros
  /**
   * For a chain protocol whose blocks become safer with depth: returns how many confirmations make a block safe. A
   * block is safe if the attacker undoes it with a probability below `maxRisk`. `attackerShare` is the attacker's share
   * of the work or stake, and is less than one half. In the result, `note` says in a few words what the computation
   * assumes.
   */
  safeDepth?(
    attackerShare: number,
    maxRisk: number,
    parameters: ParameterValues,
  ): { readonly confirmations: number; readonly risk: number; readonly note?: string }
  /**
   * For a chain protocol: a deployed system, such as Bitcoin. `quorate compare` gives the protocol the capacity of that
   * system.
   */
  readonly realChain?: {
    /** The system's name, such as `Bitcoin`. */
    readonly name?: string
    /**
     * Describes the system, its figures and the year of those figures. The text is inserted into a sentence, so write
     * it as a phrase.
     */
    readonly how: string
    /** The size of a simple payment. */
    readonly transactionBytes: number
    /** The parameters that determine the capacity. */
    readonly capacityParameters: ParameterValues
    /**
     * Other constants of the deployed system. The protocol's defaults are chosen to keep runs short, so give each
     * constant that differs from its default.
     */
    readonly otherParameters?: ParameterValues
  }
  /** For a chain protocol: the ids of the blocks in a node's active chain, from the first block to the tip. */
  chainOf?(node: N): readonly string[]
  /**
   * For a chain protocol whose nodes do not adopt their stored chain again after a restart: the height of the last block
   * of `chainOf`. A real node reports that block as its head until it adopts another.
   */
  heightOf?(node: N): number
  /**
   * For a chain protocol that pays rewards for blocks: what each node has earned, according to the chain of the given
   * node.
   */
  rewardsOf?(node: N): readonly number[]
  /**
   * For a chain protocol: the number of transactions in a node's mempool. A node that runs as a real process reports
   * this number in its metrics.
   */
  mempoolSizeOf?(node: N): number
  /**
   * Whether a node has this block, and the block contains the transaction. When a node tells a client which block
   * includes its transaction, a checker uses this function to verify the reply. Without this function, the checker
   * verifies only that the block was not adopted before the transaction was submitted.
   */
  hasTransaction?(node: N, block: string, transaction: Uint8Array): boolean
  /**
   * The longest continuous network outage that the protocol tolerates. Declare it if the protocol's safety needs
   * synchrony, and leave it out if an outage of any length is safe. The outages that chaos causes stay within this
   * limit.
   */
  longestOutageMicros?(parameters: ParameterValues): number
  /**
   * The maximum time from the end of the faults until all clients are served again. Declare it if that time can exceed
   * a minute, and derive it from the protocol's timeouts.
   * @param sinceMicros how long the nodes have been running when the faults end
   */
  recoveryMicros?(parameters: ParameterValues, nodes: number, sinceMicros: Micros): Micros
  /** The protocol's assumptions about clocks. Chaos stays within them. */
  readonly clocks: ClockAssumption
  /** A live node's current role, one of `roles`. Faults can target a role. */
  roleOf(node: N): string
  /** The role that `crash:leader` targets, if there is one. */
  readonly leader: string | undefined
  /**
   * The membership that is in force at a node, for a protocol whose members can change. Faults can then target
   * `old-voters`, `new-voters` and `learners`.
   */
  membershipOf?(node: N): Membership
  /**
   * The view that a node is in, which some protocols call its round or term. In a Byzantine protocol, the deep search
   * gives each view a partition of its own. By default, the view is the number in a node's state that rises before
   * anything is decided, and that the node puts into most of its messages.
   */
  viewOf?(node: N): number
  /**
   * A node's leader, term and applied index. A log protocol needs this function to serve clients as a real process. The
   * server uses the status to forward requests, and reports it in etcd's API.
   */
  statusOf?(node: N): NodeStatus
  /**
   * The snapshot and the log in a node's durable fields. This function makes it possible to recover data without a
   * quorum.
   */
  storedLogOf?(node: N): StoredLog
  /**
   * The node events that faults can wait for. Some triggers need no declaration: crashes, restarts, changes of role,
   * and each kind of message and record.
   */
  readonly triggers?: readonly Trigger<N>[]
  /** Creates the checkers of the protocol's own properties, for one run. */
  checkers(context: CheckerContext): Checker<N>[]
  /**
   * For a protocol that orders batches or blocks: how many batches and entries a node has executed. If you declare this
   * function, the check of state-machine safety compares the batches as well as the entries. This matters because a
   * batch may be empty.
   */
  executedBatches?(node: N): ExecutedBatches
  /**
   * The names of the properties that are only steps in the protocol's correctness proof, and not guarantees to users. A
   * run may break the protocol's assumptions, for example by losing a disk. If such a run violates one of these
   * properties, the violation is reported, but does not end the run.
   */
  readonly lemmas?: readonly string[]
  /**
   * The properties that hold only with high probability. A sweep judges each such property by how often it is violated.
   */
  readonly rateBounds?: readonly RateBound[]
  /** The state invariants that the model checker checks. */
  readonly invariants: readonly Invariant<N>[]
  /** Conditions that some state should satisfy. If a condition is never reached, the verdict is inconclusive. */
  readonly sometimes?: readonly SometimesCondition<N>[]
  /** Safety properties with a state of their own, which see requests, replies, outputs, crashes and the time. */
  readonly monitors?: readonly Monitor[]
  /** Liveness properties: "eventually B", or "whenever A, eventually B". */
  readonly goals?: readonly LivenessGoal<N>[]
  /**
   * A single liveness goal of the form "eventually B". A built-in protocol restates its standard liveness property
   * here, so that the model checker can check it in small worlds.
   */
  readonly eventually?: Goal<N>
  /** The default worlds of the model checker, smallest first. */
  readonly worlds?: readonly CheckWorld[]
  /** Planted bugs: hand-written mutants that show that the checkers work. */
  readonly mutants: readonly Mutant<N>[]
  /**
   * Byzantine behaviours that are specific to this protocol. The generic behaviours need no declaration: any node can
   * be silent, delay or corrupt its messages, lie in them, or equivocate as twins.
   */
  readonly attacks: readonly Attack<N>[]
  /**
   * Replacements for words in the names of the protocol's own properties, worlds, planted bugs, attacks and broken
   * assumptions. `defineProtocol` applies them in order. Flags and stored files may still use the former names.
   */
  readonly displayNames?: { readonly [words: string]: string }
  /**
   * Runs that each break one of the protocol's assumptions, and the guarantee that is lost as a result. A test performs
   * each of these runs.
   */
  readonly brokenAssumptions?: readonly BrokenAssumption[]
  /**
   * Draws the scenario settings of one chaos run (swarm testing): sizes, networks and parameters that reach different
   * corner cases. They must stay within the protocol's assumptions.
   * @param settled the settings that are already fixed. Treat them as if this function had drawn them, and draw the
   * remaining settings to fit.
   */
  swarmSettings?(random: Random, settled?: SettledSettings): { readonly [setting: string]: unknown }
  /**
   * Draws settings for a chaos run whose faults wait for triggers. These settings override the settings from
   * `swarmSettings`, and should make the triggers fire often. They must suit every network and number of nodes.
   */
  triggerSwarmSettings?(random: Random): { readonly [setting: string]: unknown }
  /**
   * What is happening now, in one sentence (default: the title of the presentation's caption).
   * @param nodes the nodes that are up
   * @param faults the faults that the caller knows about
   */
  narrate(nodes: ReadonlyMap<NodeId, N>, faults?: Partial<FaultState>): string
  /** How viewers such as the lab draw the protocol. Without a presentation, they show only each node's role. */
  readonly presentation?: Presentation<N>
}

/** The status of one node of a log protocol, in Raft's terms. */
export interface NodeStatus {
  readonly isLeader: boolean
  /** The leader as far as this node knows, which may be the node itself. */
  readonly leader: NodeId | undefined
  /** The term, ballot, view or height. It never decreases. */
  readonly term: number
  /** The index of the last log entry that was applied to the state machine. */
  readonly appliedIndex: number
  /** On a leader, the highest index replicated on each node. A leadership transfer picks its target by it. */
  readonly matchIndex?: readonly number[]
}

/** The members of a protocol that supports membership changes. */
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
 * Functions that convert a workload's requests to the commands of one protocol. If the protocol's clients sign their
 * requests, `signature` is the client's signature over `signedRequest(request, body)`. Otherwise `signature` is
 * undefined.
 */
export interface RequestForms {
  /** Returns the command that runs `body` on the replicated state machine. */
  write?(body: Uint8Array, signature?: Signature): unknown
  /**
   * Returns the command for a linearizable read of the replicated state machine. If `lease` is true and the protocol
   * has leases, the read uses a lease.
   */
  read?(body: Uint8Array, lease: boolean, signature?: Signature): unknown
  /** Returns the command that makes the receiving node propose a value. One of the proposed values is then decided. */
  propose?(value: Uint8Array): unknown
  /** Returns the command that changes the membership. */
  configure?(voters: readonly NodeId[], learners: readonly NodeId[]): unknown
  /** Returns the command that transfers leadership. */
  transfer?(to: NodeId | undefined): unknown
  /**
   * Returns the command that makes a payment. The node that gets the command pays from its own wallet to the wallet of
   * node `to`.
   */
  pay?(to: NodeId, amount: number, fee: number): unknown
  /**
   * Returns the command that puts a transaction on a chain. `awaits` says when the node replies: once the transaction
   * is in a block, or once the transaction is final.
   */
  submit?(transaction: Uint8Array, awaits: Awaited): unknown
}

/** What a client of a chain waits for: its transaction is `included` in a block, or that block is `final`. */
export type Awaited = 'included' | 'final'

/**
 * A property that holds only with high probability. An occasional run may violate it although the protocol has no bug.
 */
export interface RateBound {
  readonly property: string
  /** The largest acceptable share of runs that violate the property, from 0 to 1. */
  readonly maxRate: number
}

/**
 * How clients protect themselves from Byzantine nodes: which nodes they send requests to, and which replies
 * they accept.
 */
export interface ClientRule {
  /** Whether a client sends a request to one node (the leader, if known) or to all nodes at once. */
  readonly asks: 'one' | 'all'
  /** The number of nodes that must send the same reply before the client accepts it. */
  matchingReplies(nodes: number): number
  /** Clients sign their requests, so that no node can make one up: see `signedRequest`. */
  readonly signs: boolean
}

/** The clock error that the protocol tolerates. */
interface ClockAssumption {
  /** The largest sudden jump; 0 where no jump is allowed. */
  readonly largestJumpMicros: number
  /** The fastest drift against true time, either way, in parts per million. */
  readonly largestDriftPpm: number
  /**
   * For a protocol with slots: how far a clock may be ahead of true time or behind it. The simulator then
   * draws the offsets from this range.
   */
  readonly maxOffsetMicros?: Micros
}

export interface Resilience {
  /** The bound in the paper's notation: `n > 2f`. */
  readonly bound: string
  /** A few words that are shown in place of `bound`, if that is only the limit that chaos and verdicts use. */
  readonly note?: string
  /** Returns the maximum number of nodes that may be faulty at once. */
  maximumFaulty(nodes: number): number
  /**
   * With proof of stake: the faulty nodes' share of the stake must be below this (default: 1/3).
   * `maximumFaulty` then applies to equal stakes.
   */
  readonly faultyStakeBelow?: number
}

interface Paper {
  readonly authors: string
  readonly title: string
  readonly year: number
}

/**
 * The code of a Byzantine node: a subclass of the honest class, with the same messages. The Byzantine node has its own
 * `Host`, so it sees only what a real node would see, and cannot sign for another node.
 */
export interface Attack<N extends AnyNode = AnyNode> {
  /** The attack's name. On the command line it follows the node's number: `0=equivocate`. */
  readonly name: string
  /** A one-line description of the attack, with a reference to the literature. */
  readonly what: string
  /**
   * The attacker's class. Its schema has the same messages as the schema of the honest class. The attacker finds the
   * other Byzantine nodes in `AttackerHost.accomplices`.
   */
  readonly node: AnyNodeClass<N>
  /**
   * Whether chaos may give this attack to any Byzantine node that it draws. False for an attack that needs specific
   * settings. The protocol's swarm settings may still draw such an attack, together with those settings.
   */
  readonly inChaos: boolean
}

/** The number of batches that a node has executed, and the total number of log entries in them. */
export interface ExecutedBatches {
  readonly batches: number
  readonly entries: number
}

/** A run in which one of the protocol's assumptions does not hold. */
export interface BrokenAssumption {
  /** In a few words, as the title of a test: `n = 3f`, `messages later than Δ`. */
  readonly name: string
  /** Which assumption is broken and what is lost as a result, in one sentence. */
  readonly what: string
  /**
   * The settings of the scenario, without protocol and seed. Its `expect` gives the expected result: a
   * property violated, or `inconclusive` if only progress is lost.
   */
  readonly scenario: { readonly [setting: string]: unknown }
  /** At least one of the seeds from 1 to this number shows it. */
  readonly seeds: number
}

/** A planted bug: the honest class with one line wrong. */
export interface Mutant<N extends AnyNode = AnyNode> {
  /** The name that follows the protocol's name: `raft+vote-not-persisted`. */
  readonly name: string
  /** A description of the bug, with a reference to the literature. */
  readonly bug: string
  /** The properties that the bug can violate. The bug counts as found if any one of them is violated. */
  readonly breaks: readonly string[]
  readonly node: AnyNodeClass<N>
  /** Parameters that make the bug reachable, such as a low threshold for taking snapshots. */
  readonly parameters?: { readonly [name: string]: number }
  /** Scenario settings of a chaos run that make the bug reachable, such as membership changes. */
  readonly scenario?: { readonly [setting: string]: unknown }
  /**
   * Which search finds the bug. By default, chaos finds it. `check` means that the model checker finds the bug, and a
   * test verifies this in the protocol's worlds. Chaos hardly ever finds a bug that is marked `check`, so chaos
   * campaigns skip such bugs.
   */
  readonly foundBy?: 'check'
  /** A world in which the model checker finds the bug (default: the protocol's own worlds). */
  readonly world?: CheckWorld
}

/** What one node has stored. Its last entries may never have been committed. */
export interface StoredLog {
  readonly snapshot: SnapshotHandle | undefined
  /** The index of the last entry that the snapshot covers. */
  readonly snapshotIndex: number
  /** The entries after the snapshot, up to the first gap. Undefined stands for an entry that is not a write. */
  readonly entries: readonly (
    | { readonly request: RequestId; readonly body: Uint8Array }
    | undefined
  )[]
  /** The term or ballot of the last entry. Of two nodes, the one with the higher term is more up to date. */
  readonly lastTerm: number
}
