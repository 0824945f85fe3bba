// Fast Paxos (Lamport 2006). Ballot 1 is fast: both proposers use it, and skip phase 1. The later ballots are classic.
//
// Model: as in flexible.ts.
// Theorem: only one value is chosen if any two fast quorums and any classic quorum have an acceptor in common, that is,
// classic + 2 × fast > 2n.
import { defineProtocol } from 'quorate'
import { declaration, FlexiblePaxos, type Vote } from './flexible.ts'

const fastBallot = 1
const classicQuorum = 3

export class FastPaxos extends FlexiblePaxos {
  fastQuorum() {
    return 4
  }

  override q1() {
    return classicQuorum
  }

  override q2() {
    return this.ballot === fastBallot ? this.fastQuorum() : classicQuorum
  }

  override beginFirstBallot() {
    this.ballot = fastBallot
    this.sendToAcceptors({ kind: 'accept', ballot: fastBallot, value: this.value })
    this.retryLater()
  }

  /** The votes of a fast ballot may differ. Only the more frequent value can have been chosen. */
  override pickValue(highestVotes: readonly Vote[]) {
    const votesFor = (value: number) => highestVotes.filter((vote) => vote.value === value).length
    return votesFor(1) >= votesFor(2) ? 1 : 2
  }
}

export default defineProtocol({ ...declaration, name: 'textbook-fast-paxos', node: FastPaxos })
