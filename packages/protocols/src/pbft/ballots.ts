import { type Digest, equalBytes, type NodeId } from '@quorate/protocol-api'
import type { Vote } from './pbft.messages.ts'
import type { Ballot, Ballots } from './pbft.state.ts'
import type { Pbft } from './pbft.ts'

/** The prepares and commits received for this sequence number. */
export function ballotsFor(replica: Pbft, sequence: number): Ballots {
  let ballots = replica.ballots.get(sequence)
  if (ballots === undefined) {
    const noVotes = new Array<Ballot | undefined>(replica.host.nodes.length).fill(undefined)
    ballots = {
      prepares: noVotes,
      commits: noVotes.slice(),
      matchingPrepares: 0,
      matchingCommits: 0,
    }
    replica.ballots.set(sequence, ballots)
  }
  return ballots
}

/** Replaces the sender's previous vote, and updates the count of matching votes. */
export function addVote(
  replica: Pbft,
  phase: 'prepare' | 'commit',
  from: NodeId,
  sequence: number,
  ballot: Ballot,
): void {
  const ballots = ballotsFor(replica, sequence)
  const cast = phase === 'prepare' ? ballots.prepares : ballots.commits
  const change = matches(replica, sequence, ballot) - matches(replica, sequence, cast[from])
  cast[from] = ballot
  if (phase === 'prepare') ballots.matchingPrepares += change
  else ballots.matchingCommits += change
}

/** 1 if the ballot matches the pre-prepare that this replica has accepted, otherwise 0. */
function matches(replica: Pbft, sequence: number, ballot: Ballot | undefined): number {
  const accepted = replica.log.get(sequence)?.prePrepare
  if (accepted === undefined || ballot === undefined) return 0
  return isFor(ballot, accepted.view, accepted.digest) ? 1 : 0
}

export function countFor(
  cast: readonly (Ballot | undefined)[],
  view: number,
  digest: Digest,
): number {
  let count = 0
  for (let i = 0; i < cast.length; i += 1) {
    const ballot = cast[i]
    if (ballot !== undefined && isFor(ballot, view, digest)) count += 1
  }
  return count
}

/** Up to `needed` votes that match this view and digest. */
export function votesFor(
  cast: readonly (Ballot | undefined)[],
  view: number,
  digest: Digest,
  needed: number,
): Vote[] {
  const votes: Vote[] = []
  for (let replica = 0; replica < cast.length && votes.length < needed; replica += 1) {
    const ballot = cast[replica]
    if (ballot === undefined || !isFor(ballot, view, digest)) continue
    votes.push({ replica, signature: ballot.signature })
  }
  return votes
}

function isFor(ballot: Ballot, view: number, digest: Digest): boolean {
  return ballot.view === view && equalBytes(ballot.digest, digest)
}
