import type { Micros, NodeId, VotesSummary } from '../model/index.ts'

/**
 * What a film has beside glances and logs, for protocols that declare more of their looks. Of each part,
 * undefined where the protocol has nothing of the kind.
 */
export interface FamilyRecording {
  /** By node: the votes on one decision, each time that they have changed for this node. */
  readonly votes?: readonly (readonly RecordedVotes[])[] | undefined
  /** The ballots so far, the lowest first. */
  readonly ballots?: readonly RecordedBallot[] | undefined
  /** By node: what it was told, as it came. A later item replaces the one of the same path. */
  readonly hearsay?: readonly (readonly RecordedHearsay[])[] | undefined
  readonly chain?: RecordedChain | undefined
  readonly history?: HistoryRecording | undefined
}

/** The operations of a recorded history. Its processes take the place of nodes. */
export interface HistoryRecording {
  readonly processes: readonly string[]
  readonly operations: readonly HistoryOperation[]
}

export interface HistoryOperation {
  readonly process: number
  /** `read → 3`. */
  readonly text: string
  readonly callMicros: Micros
  /** Undefined if it was not answered within the film. */
  readonly returnMicros: Micros | undefined
  /** Its number in the order that was found, from 1. */
  readonly number: number | undefined
  /** Whether it fits into no order. */
  readonly isUnplaced: boolean
}

export interface RecordedVotes {
  readonly atMicros: Micros
  readonly votes: VotesSummary
}

export interface RecordedBallot {
  readonly number: number
  readonly proposer: NodeId
  readonly needed: number
  /** What was accepted in it, if anything was. */
  readonly value: string | undefined
  readonly promised: readonly BallotMoment[]
  readonly accepted: readonly BallotMoment[]
}

/** When a node promised a ballot, or accepted in it. */
export interface BallotMoment {
  readonly node: NodeId
  readonly atMicros: Micros
}

export interface RecordedHearsay {
  readonly atMicros: Micros
  readonly path: readonly NodeId[]
  readonly said: string | undefined
  readonly taken: string | undefined
}

/** The tree of blocks. Blocks are named by their places in `blocks`, where parents come before their children. */
export interface RecordedChain {
  readonly blocks: readonly RecordedBlock[]
  /** By node. */
  readonly tips: readonly (readonly RecordedTip[])[]
  /** By node: its share of the hash power. */
  readonly hashShares: readonly number[]
  readonly risk: ReversalRisk
}

export interface RecordedBlock {
  /** `4e77`. */
  readonly name: string
  readonly height: number
  /** Undefined for the first one that the film has. */
  readonly parent: number | undefined
  readonly miner: NodeId | undefined
  readonly foundMicros: Micros
}

export interface RecordedTip {
  readonly atMicros: Micros
  /** Where its chain ends. */
  readonly tip: number
  /** What it mines on: another block than the tip where it does so in secret. Undefined for one that mines not. */
  readonly minesOn: number | undefined
}

/** How likely it is that an attacker undoes a payment. */
export interface ReversalRisk {
  /** The attacker's share of the hash power. */
  readonly share: number
  /** Whether somebody in this run has that share and attacks; else it is an example. */
  readonly isReal: boolean
  /** By the number of blocks from the one with the payment on. */
  readonly byDepth: readonly number[]
}
