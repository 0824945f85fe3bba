import type { CheckWorld, Mutant } from '@quorate/protocol-api'
import { Paxos, type PaxosMessage, type Proposal } from '../paxos.ts'

class ForgetsItsPromise extends Paxos {
  override promise(ballot: number): void {
    this.apply({ kind: 'promise', ballot })
  }
}

class AcceptsBelowItsPromise extends Paxos {
  override mayAccept(_proposal: Proposal): boolean {
    return true
  }
}

class ProposesItsOwnValue extends Paxos {
  override valueToPropose(): Uint8Array {
    return this.ownValue as Uint8Array
  }
}

class TakesTheLowestBallot extends Paxos {
  override valueToPropose(): Uint8Array {
    let lowest: Proposal | undefined
    for (const accepted of this.promises.values()) {
      if (accepted === undefined) continue
      if (lowest === undefined || accepted.ballot < lowest.ballot) lowest = accepted
    }
    return lowest?.value ?? (this.ownValue as Uint8Array)
  }
}

class QuorumOfHalf extends Paxos {
  override get majority(): number {
    return Math.ceil(this.host.nodes.length / 2)
  }
}

class QuorumOfOne extends Paxos {
  override get majority(): number {
    return 1
  }
}

class SharesItsBallots extends Paxos {
  override nextBallot(): number {
    return Math.max(this.promised, this.highestSeen) + 1
  }
}

class CountsAcrossBallots extends Paxos {
  override isSame(_other: Proposal, _proposal: Proposal): boolean {
    return true
  }
}

class NotifiesBeforeWriting extends Paxos {
  override notifyLearners(proposal: Proposal): void {
    const message: PaxosMessage = { kind: 'accepted', proposal }
    for (const peer of this.host.peers) this.host.sendEagerly(peer, message)
  }
}

/** Random nodes restart repeatedly while ballots are running. */
const outages: readonly string[] = Array.from(
  { length: 12 },
  (_, i) => `crash:random@${40 + 170 * i}ms+60ms`,
)

/**
 * Two proposers with two ballots each, and a crash. Too large to explore exhaustively, but these bugs show
 * early.
 */
const duel: CheckWorld = {
  name: 'two proposers of two ballots, a crash',
  nodes: 3,
  commands: [
    { propose: 'a', node: 0 },
    { propose: 'b', node: 1 },
  ],
  bounds: { timeouts: { ballot: 1 }, crashes: 1 },
}

/** The classic mistakes. */
export const paxosMutants: readonly Mutant<Paxos>[] = [
  {
    name: 'promise-not-persisted',
    bug: 'an acceptor forgets its promise when it crashes (§2.5)',
    breaks: ['promises kept', 'one value per ballot', 'agreement', 'assertion'],
    node: ForgetsItsPromise,
    world: duel,
  },
  {
    name: 'accept-below-promise',
    bug: 'an acceptor accepts a proposal below the ballot that it has promised (§2.2, P1a)',
    breaks: ['promises kept', 'agreement', 'assertion'],
    node: AcceptsBelowItsPromise,
    world: duel,
  },
  {
    name: 'own-value',
    bug: 'a proposer proposes its own value though a promise reported an accepted one (§2.2, P2c)',
    breaks: ['agreement', 'assertion'],
    node: ProposesItsOwnValue,
    world: duel,
  },
  {
    name: 'lowest-ballot',
    bug: 'a proposer adopts the lowest-numbered of the reported proposals (§2.2, P2c)',
    breaks: ['agreement', 'assertion'],
    node: TakesTheLowestBallot,
    world: duel,
  },
  {
    name: 'half-is-enough',
    bug: 'half of an even number of acceptors counts as a majority, so that two quorums need not intersect (§2.2)',
    breaks: ['quorum on disk', 'agreement', 'assertion'],
    node: QuorumOfHalf,
    scenario: { nodes: 4 },
    world: { ...duel, name: 'two nodes, two proposers', nodes: 2 },
  },
  {
    name: 'one-is-enough',
    bug: 'proposers and learners treat one acceptor as a quorum (§2.2)',
    breaks: ['quorum on disk', 'agreement', 'assertion'],
    node: QuorumOfOne,
  },
  {
    name: 'ballots-shared',
    bug: 'proposers can choose the same ballot number (§2.2, §2.5)',
    breaks: ['one value per ballot', 'agreement', 'assertion'],
    node: SharesItsBallots,
    world: duel,
  },
  {
    name: 'acceptances-across-ballots',
    bug: 'a learner counts acceptances of different ballots together (§2.3)',
    breaks: ['quorum on disk', 'agreement', 'assertion'],
    node: CountsAcrossBallots,
    world: duel,
  },
  {
    name: 'accepted-before-written',
    bug: 'an acceptor notifies learners before its acceptance is on disk (§2.5)',
    breaks: ['quorum on disk', 'acceptances are durable', 'agreement', 'assertion'],
    node: NotifiesBeforeWriting,
    scenario: { disk: '20ms', faults: outages },
    world: {
      name: 'one proposer, asynchronous disks',
      nodes: 3,
      commands: [{ propose: 'a', node: 0 }],
      disk: 'asynchronous',
    },
  },
]
