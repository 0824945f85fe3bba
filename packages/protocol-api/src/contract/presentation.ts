/** How a protocol describes its nodes and messages to the lab and to other viewers. */
import type { NodeId } from './identity.ts'
import type { AnyNode } from './machine.ts'
import type { Picture } from './pictures/picture.ts'

/**
 * Summarises a protocol's state as plain data, so that a viewer such as the lab can draw the protocol without knowing
 * how it works.
 */
export interface Presentation<N extends AnyNode = AnyNode> {
  summary(node: N): NodeSummary
  /** Summarises the node's log, for a protocol with a replicated log. */
  log?(node: N): LogSummary
  /**
   * For a protocol that votes in phases: the decisions that are in progress at this node, and the previous decision.
   */
  votes?(node: N): readonly VotesSummary[]
  /** Summarises the node's ballot, for a protocol in which ballots compete to choose one value. */
  ballot?(node: N): BallotSummary
  /**
   * For a protocol in which nodes relay each other's orders, as in the Byzantine generals problem: lists the orders
   * that the node has. Each order has a `path`, which lists the nodes that passed it on. An order must come after any
   * order whose path is a prefix of its own path.
   */
  relayedOrders?(node: N): readonly RelayedOrderSummary[]
  /** Summarises the node's blocks, for a protocol that builds a tree of blocks. */
  chain?(node: N): ChainSummary
  /**
   * The chances that an attacker with this share of the hash power reverses a payment. Declare this method if the
   * standard formula for longest-chain protocols might not apply to your chain. If it returns undefined, the lab shows
   * no chances.
   */
  reversal?(node: N, hashShare: number): ReversalSummary | undefined
  /**
   * A picture that is specific to the protocol. The lab shows it instead of the standard views, such as `log`, `votes`
   * and `chain`.
   */
  readonly picture?: Picture<N>
  /** A short name for a block, such as `4e77`. */
  blockName?(id: string): string
  message(message: unknown): MessageSummary
  /**
   * Describes what is happening now.
   * @param nodes the nodes that are up
   */
  caption(nodes: ReadonlyMap<NodeId, N>, faults: FaultState): Caption
}

/** A description of what is happening now. */
export interface Caption {
  /** One short sentence that makes sense alone. The lab shows it in bold, and the command line prints it. */
  readonly title: string
  /** One or two sentences that explain the title. */
  readonly reason: string
}

/** The faults that are in effect. An observer knows them, but the nodes do not. */
export interface FaultState {
  /** The groups of nodes that can reach each other. There is one group unless the network is partitioned. */
  readonly sides: readonly (readonly NodeId[])[]
  readonly down: readonly NodeId[]
  readonly paused: readonly NodeId[]
  readonly byzantine: readonly NodeId[]
}

/** The data that a viewer needs to draw a message. */
export interface MessageSummary {
  /**
   * How the message is drawn. `request` asks for a vote or a promise, and `vote` is the vote or promise itself. `data`
   * (the default) carries content, such as entries or a proposal. The other kinds are `response` and `heartbeat`.
   */
  readonly kind?: 'request' | 'vote' | 'data' | 'response' | 'heartbeat'
  /**
   * Selects the message's colour. Give the number of the period (term, view or round) that the message belongs to. If
   * you set `period.hue` in your `NodeSummary`, use that value here instead of the period's number. The message and the
   * period then have the same colour.
   */
  readonly period?: number
  /** The message's content in one line, with the sender as the implied subject, such as `asks for a vote in term 2`. */
  readonly text: string
}

/** The data that a viewer needs to draw a node. */
export interface NodeSummary {
  /** How the node is drawn: a leader is filled, a follower (the default) is outlined, and a candidate is dashed. */
  readonly status?: 'leader' | 'follower' | 'candidate' | 'decided'
  /** The label beside the node: `leads`, `asks for votes`. */
  readonly role: string
  /** The period (term, view or round) that the node is in. Periods with the same number get the same colour. */
  readonly period?: Period
  /** The node that this node considers to be the leader. */
  readonly follows?: NodeId
  /** The votes that the node has collected. */
  readonly tally?: Tally
  /** The value that the node holds or has decided, as short text. */
  readonly value?: string
  /**
   * The name of the timer that the node is waiting on, such as `election`. The timer is drawn as an arc around the
   * node.
   */
  readonly timer?: string
}

/** A term, a view, a ballot, a round or a height. */
export interface Period {
  readonly name: string
  readonly number: number
  /**
   * A number from 1 up that selects the colour, if `number` cannot: two blocks may have the same height,
   * and the first view may be 0.
   */
  readonly hue?: number
  /** @internal Set by a recording if the period is a node's head, and no other head has the same `hue`. */
  readonly isHead?: true
}

/** A node's progress towards a quorum. */
interface Tally {
  /** The thing that is counted: `votes`, `prepares for 7`. */
  readonly what: string
  readonly from: readonly NodeId[]
  readonly needed: number
}

/** A log entry, as a cell of a table. */
export interface LogCell {
  /** The number of the period in which it was created. */
  readonly period: number
  /** See `Period.hue`. */
  readonly hue?: number
  /** At most eight characters, such as `k2=5`. */
  readonly text: string
}

/** The log of one node. */
export interface LogSummary {
  /** The index of the first entry that is kept. Earlier entries are in a snapshot. */
  readonly firstIndex: number
  readonly lastIndex: number
  readonly committedIndex: number
  /** The entry at an index from `firstIndex` to `lastIndex`. */
  cell(index: number): LogCell
}

/** The votes that one node has received on one decision, phase by phase. */
export interface VotesSummary {
  /** Identifies the decision: a sequence number, a height or a round. */
  readonly subject: Period
  /** The view or round in which these votes were cast. */
  readonly period: Period
  /** A phase that is omitted keeps the value that the node last reported for it in this period. */
  readonly phases: readonly VotingPhase[]
  /** The meanings of the values, as far as this node knows them. */
  readonly meanings: readonly ValueMeaning[]
  /** The node's lock, if it holds one: `locked on 3f9a since round 2`. */
  readonly lock?: string
}

/** One phase of voting. */
export interface VotingPhase {
  /** The paper's name for it: `prepare`. */
  readonly name: string
  /** The senders in this phase: all nodes, or only the proposer. Empty if the node counts votes anonymously. */
  readonly speakers: readonly NodeId[]
  /** The value that each of `speakers` voted for; undefined if its vote has not arrived. */
  readonly said: readonly (string | undefined)[]
  readonly needed: number
  /** The state that the node reached with a quorum, such as `prepared`. Undefined until then. */
  readonly outcome: string | undefined
}

/** Maps a value as it appears in votes, typically a hash prefix, to a few characters that describe it. */
export interface ValueMeaning {
  readonly value: string
  readonly text: string
}

/** The promise and the accepted value of one acceptor. */
export interface BallotSummary {
  /** The highest ballot that it has promised, or 0. */
  readonly promised: number
  readonly accepted: { readonly ballot: number; readonly value: string } | undefined
  /** The node that owns a ballot number. */
  proposerOf(ballot: number): NodeId
  /** The number of acceptances that choose a value. */
  readonly needed: number
}

/** The order that a node received along one relay path. */
export interface RelayedOrderSummary {
  /** Starts with the original sender: [0, 3] is the order that 3 claims to have received from 0. */
  readonly path: readonly NodeId[]
  /** The order that arrived along this path; undefined if none has. */
  readonly said: string | undefined
  /** The order that the node concludes the last node of the path sent. Undefined until it decides. */
  readonly taken: string | undefined
}

/** A block and, through its parents, the branch that ends in it. */
export interface BlockSummary {
  readonly id: string
  readonly height: number
  /** Undefined for the genesis block. */
  readonly parent: BlockSummary | undefined
  /** What the block declares, if the lab should show that. */
  readonly shownFields?: {
    readonly difficulty: number
    /** The timestamp that the block's maker claims, in milliseconds since the start of the run. */
    readonly timeMs: number
    readonly uncles: readonly Pick<BlockSummary, 'id' | 'height'>[]
    /** Only a chain with a state has it. */
    readonly contents?: BlockContents
  }
}

/** A block's transactions, and the chain's state after the block. */
export interface BlockContents {
  /** The text of the first transactions. */
  readonly transactions: readonly string[]
  readonly transactionCount: number
  /** The first keys in their order, each with its value as JSON. */
  readonly state: readonly (readonly [key: string, value: string])[]
  readonly hasMoreKeys: boolean
}

/** The measured chances that an attacker reverses a payment. */
export interface ReversalSummary {
  /** For one confirmation, for two, and so on. */
  readonly chances: readonly {
    readonly chance: number
    /** Whether reversals were too rare to measure, so that `chance` is only an upper bound. */
    readonly isUpperBound: boolean
    /** `0.059%` or `<1.5%`. */
    readonly text: string
  }[]
  /** Whether the branch with the most work always won. */
  readonly followsMostWork: boolean
}

/** One node's position in the tree of blocks. */
export interface ChainSummary {
  /** The tip of the chain that it has published. */
  readonly tip: BlockSummary
  /** The block that it is extending. This differs from `tip` if it mines in secret. */
  readonly minesOn: BlockSummary | undefined
}
