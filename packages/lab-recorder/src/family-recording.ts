import type { Micros, NodeId, PictureItems, PictureKind, VotesSummary } from '@quorate/protocol-api'
import type { BlockContents, ReversalSummary } from '@quorate/protocol-api/contract/presentation'

/** The data that only some families of protocols have. A part is undefined if the presentation does not declare it. */
export interface FamilyRecording {
  /** For each node, the votes on a decision, recorded each time they change. */
  readonly votes?: readonly (readonly RecordedVotes[])[] | undefined
  /** The ballots so far, the lowest first. */
  readonly ballots?: readonly RecordedBallot[] | undefined
  /** For each node, the orders that it received, oldest first. A later item replaces one with the same path. */
  readonly relayedOrders?: readonly (readonly RecordedOrder[])[] | undefined
  readonly chain?: RecordedChain | undefined
  readonly picture?: RecordedPicture | undefined
  readonly history?: HistoryRecording | undefined
}

/** A protocol's own picture. */
export interface RecordedPicture {
  readonly kind: PictureKind
  /** One chronological list for each node. */
  readonly changes: readonly (readonly PictureChange[])[]
  /** The name of each block of a picture of slots, by its key, if the presentation names blocks. */
  readonly blockNames?: { readonly [key: string]: string }
  /** Each node's stake, if the protocol counts stake. */
  readonly stakes: readonly number[] | undefined
}

export type PictureItem = PictureItems[PictureKind]

/** The item with this key from `atMicros` on. */
export interface PictureChange {
  readonly atMicros: Micros
  readonly key: string
  /** Undefined if the picture no longer has it. */
  readonly item: PictureItem | undefined
}

/** The operations of a client history. It has processes instead of nodes. */
interface HistoryRecording {
  readonly processes: readonly string[]
  readonly operations: readonly HistoryOperation[]
}

/** One operation of a client history. */
interface HistoryOperation {
  readonly process: number
  /** `read → 3`. */
  readonly text: string
  readonly callMicros: Micros
  /** Undefined if the operation did not return within the recording. */
  readonly returnMicros: Micros | undefined
  /** Its position in the linearization that was found, counted from 1. */
  readonly number: number | undefined
  /** Whether this is the operation that cannot be linearized. */
  readonly isUnplaced: boolean
}

/** The votes that a node had received on one decision at `atMicros`. */
export interface RecordedVotes {
  readonly atMicros: Micros
  readonly votes: VotesSummary
}

/** A ballot, with the nodes that promised and accepted it. */
export interface RecordedBallot {
  readonly number: number
  readonly proposer: NodeId
  readonly needed: number
  /** The value that was accepted in this ballot, if any. */
  readonly value: string | undefined
  readonly promised: readonly BallotMoment[]
  readonly accepted: readonly BallotMoment[]
}

/** When a node promised or accepted a ballot. */
export interface BallotMoment {
  readonly node: NodeId
  readonly atMicros: Micros
}

/** The order that a node had received along one relay path at `atMicros`. */
export interface RecordedOrder {
  readonly atMicros: Micros
  readonly path: readonly NodeId[]
  readonly said: string | undefined
  readonly taken: string | undefined
}

/** The tree of blocks. A block is identified by its index in `blocks`, where parents come before their children. */
export interface RecordedChain {
  readonly blocks: readonly RecordedBlock[]
  /** One list for each node. */
  readonly tips: readonly (readonly RecordedTip[])[]
  /** Each node's share of the hash power. */
  readonly hashShares: readonly number[]
  readonly risk: ReversalRisk
}

/** A block in the tree. */
export interface RecordedBlock {
  /** `4e77`. */
  readonly name: string
  readonly height: number
  /** Undefined for the oldest block in the window. */
  readonly parent: number | undefined
  readonly miner: NodeId | undefined
  readonly foundMicros: Micros
  /** What the block declares, if the presentation shows that. */
  readonly shownFields?: {
    readonly difficulty: number
    /** The timestamp that its maker claims. */
    readonly timeMs: number
    readonly uncles: readonly Pick<RecordedBlock, 'name' | 'height'>[]
    readonly contents?: BlockContents
  }
}

/** A node's position in the tree of blocks from `atMicros` on. */
export interface RecordedTip {
  readonly atMicros: Micros
  /** The last block of its chain. */
  readonly tip: number
  /**
   * The block that it is extending. This differs from the tip if it mines in secret, and is undefined if it
   * does not mine.
   */
  readonly minesOn: number | undefined
}

/** The probability that an attacker reverses a payment. */
export interface ReversalRisk {
  /** The attacker's share of the hash power. */
  readonly share: number
  /** Whether the run really has such an attacker. Otherwise the share is only an example. */
  readonly isReal: boolean
  /** Indexed by the number of confirmations. Empty if the chances are not known for this chain. */
  readonly byDepth: readonly number[]
  /** Present if the chances were measured under the chain's own rules, and do not come from Rosenfeld's formula. */
  readonly measured?: ReversalSummary
}
