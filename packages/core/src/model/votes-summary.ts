import type { NodeId } from './identity.ts'
import type { Period } from './presentation.ts'

/**
 * The votes on one decision as one node has heard them, phase by phase: for protocols in which quorums of
 * votes, also called certificates, decide.
 */
export interface VotesSummary {
  /** Which decision: a sequence number, a height, a round. */
  readonly subject: Period
  /** The view or the round whose votes these are. */
  readonly period: Period
  /** A phase of the same period that is left out is as it was when the node last showed it. */
  readonly phases: readonly VotingPhase[]
  /** What the values stand for, as far as this node knows. */
  readonly meanings: readonly ValueMeaning[]
  /** What it may not vote against any more, if it is locked: `locked on 3f9a since round 2`. */
  readonly lock?: string
}

export interface VotingPhase {
  /** As the paper calls it: `prepare`. */
  readonly name: string
  /** Who speaks in this phase: all, or the one that proposes. Empty where the node only counts what it hears. */
  readonly speakers: readonly NodeId[]
  /** By place in `speakers`, the value that it spoke for; undefined where nothing was heard of it. */
  readonly said: readonly (string | undefined)[]
  readonly needed: number
  /** What follows for this node once enough agree: `prepared`. Undefined until then. */
  readonly outcome: string | undefined
}

/** A value as votes name it, which is mostly the beginning of its hash, and what it is, in a few characters. */
export interface ValueMeaning {
  readonly value: string
  readonly text: string
}

/** How votes name a value of which they carry the hash. */
export function hashName(hash: Uint8Array): string {
  return Array.from(hash.subarray(0, 3), (byte) => byte.toString(16).padStart(2, '0')).join('')
}

/** What one acceptor has promised and accepted: for protocols in which ballots compete for one value. */
export interface BallotSummary {
  /** The highest ballot that it has promised; 0 for none. */
  readonly promised: number
  readonly accepted: { readonly ballot: number; readonly value: string } | undefined
  /** Whose ballot a number is. */
  proposerOf(ballot: number): NodeId
  /** How many acceptances decide. */
  readonly needed: number
}
