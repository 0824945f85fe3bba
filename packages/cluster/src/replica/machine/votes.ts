import { maxOf } from '@quorate/primitives/long-lists'
import type { StateSummary } from '../values/hash.ts'
import { type ChangedCode, type CodeReport, unvouchedAmong } from './fingerprints.ts'

// What replicas say about their states, and how those votes are counted.

/** What a replica says about its state after some number of commands. */
export interface HashVote extends Pick<StateSummary, 'hash' | 'keyOrder'>, CodeReport {
  /** Its address. */
  readonly member: string
  readonly isVoter: boolean
  readonly commandsRun: number
  readonly version: number
  /** Where its replay has differed from its own past, or 0. After such a replay its state is no evidence. */
  readonly contradictedAt: number
  /** These two are as in `DivergenceDetector`. */
  readonly agreedAt: number
  readonly witnessedAt: number
  /** Whether its commands have returned other results than this replica's. */
  readonly hasOtherOutcomes: boolean
}

/** This replica's state after some number of commands, and what its peers have said about theirs. */
export interface HashRound {
  readonly commandsRun: number
  readonly version: number
  readonly own: StateSummary
  readonly changes: readonly ChangedCode[]
  readonly isVoter: boolean
  readonly voters: number
  /** The number of other members, with the learners. */
  readonly peers: number
  readonly votes: readonly HashVote[]
  /** Whether a peer has answered that it has no such hash yet. */
  readonly isIncomplete: boolean
}

/** A hash that a later replay must pass through. */
export interface SavedHash {
  readonly commandsRun: number
  readonly hash: number
  /** `agreed` by a majority, or only this replica's `own`. */
  readonly kind: 'agreed' | 'own'
  readonly isNotPlain?: true
}

/** What this replica knows about its own state. */
interface Standing {
  /** The saved hashes at which its replay had another state. */
  readonly contradicted: readonly SavedHash[]
  readonly witnessedAt: number
  readonly report: CodeReport
}

export interface Tally {
  /** The voters with another state. One whose replay differs from its own past outvotes nobody, but it is listed. */
  readonly dissenting: readonly HashVote[]
  /** Those of them whose replay is sound. */
  readonly different: readonly HashVote[]
  /** The peers that have this state now, but had another one before they started. */
  readonly doubting: readonly HashVote[]
  /** Whether something vouches for all changed code that has gone into this state. */
  readonly isVouched: boolean
  readonly hasMajority: boolean
  readonly isOutvoted: boolean
}

export function tallyOf(round: HashRound, standing: Standing): Tally {
  const { own, isVoter, voters, votes } = round
  const equal = votes.filter((vote) => isSameState(own, vote))
  const same = equal.filter((vote) => vote.isVoter && vote.contradictedAt === 0)
  const dissenting = votes.filter((vote) => vote.isVoter && !isSameState(own, vote))
  const different = dissenting.filter((vote) => vote.contradictedAt === 0)
  // A replay may differ on the way, and still end in the right state. Only a peer that was there can confirm that.
  const isConfirmed = standing.contradicted.every(({ kind, commandsRun }) =>
    same.some((vote) => (kind === 'agreed' ? vote.agreedAt : vote.witnessedAt) >= commandsRun),
  )
  // A replica that was down has no hash of the commands that it missed. A peer with the same state may have one.
  const witnessedAt = maxOf(
    same.map((vote) => vote.witnessedAt),
    standing.witnessedAt,
  )
  const doubting = equal.filter((vote) => vote.contradictedAt > witnessedAt)
  const reports = [standing.report, ...equal.filter((vote) => vote.contradictedAt === 0)]
  // Changed code may run the entries whose results no caller has seen.
  const isUnseen = reports.length > round.peers && !reports.some((one) => one.mayHaveAnswered)
  const isVouched = isUnseen || unvouchedAmong(reports).length === 0
  const isSound = isVouched && isConfirmed && doubting.length === 0
  const isMajority = (count: number) => 2 * count > voters
  return {
    dissenting,
    different,
    doubting,
    isVouched,
    hasMajority: isSound && isMajority(same.length + Number(isVoter)),
    isOutvoted: different.some((one) => {
      const group = different.filter((other) => isSameState(one, other))
      return isMajority(group.length) && unvouchedAmong(group).length === 0
    }),
  }
}

/**
 * Before the first command, each version has its own initial state. Replicas may assume different ones for a moment, and
 * some have no machine yet while a release that adds one is deployed.
 */
export function isComparable(commandsRun: number, one: number, other: number): boolean {
  return commandsRun > 0 || one === other
}

export function isSameState(one: Pick<HashVote, 'hash'>, other: Pick<HashVote, 'hash'>): boolean {
  return one.hash === other.hash
}
