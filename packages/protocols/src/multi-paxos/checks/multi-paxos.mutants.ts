import type { CheckWorld, Mutant, NodeId, RequestId } from '@quorate/protocol-api'
import type { Execution, Session } from '@quorate/state-machines/session'
import { runAgain } from '@quorate/state-machines/session.mutants'
import { type Message, MultiPaxos, type PValue } from '../multi-paxos.ts'
import { answerReads } from '../reads.ts'
import { leaderAgain } from './multi-paxos.worlds.ts'

class ForgetsItsPromise extends MultiPaxos {
  override recordPromise(ballot: number): void {
    this.apply({ kind: 'promise', ballot })
  }
}

class AcceptsBelowItsPromise extends MultiPaxos {
  override mayAccept(_ballot: number): boolean {
    return true
  }
}

class IgnoresWhatWasAccepted extends MultiPaxos {
  override recover(pvalues: readonly (PValue | undefined)[]): void {
    if (this.promisers.size === 1) super.recover(pvalues)
  }
}

class TakesTheLowestBallot extends MultiPaxos {
  override isBetter(reported: PValue, known: PValue | undefined): boolean {
    return known === undefined || reported.ballot < known.ballot
  }
}

class SkipsGaps extends MultiPaxos {
  override learnChosen(slot: number): void {
    this.chosenThrough = Math.max(this.chosenThrough, slot)
    const last = Math.min(this.chosenThrough, this.lastSlot)
    if (last > this.executedSlot) this.executeThrough(last)
    this.acceptedThrough = Math.max(this.acceptedThrough, this.executedSlot)
  }

  override gapReached(_slot: number): void {}
}

class QuorumOfHalf extends MultiPaxos {
  override get majority(): number {
    return Math.ceil(this.host.nodes.length / 2)
  }
}

class SharesItsBallots extends MultiPaxos {
  override nextBallot(): number {
    return Math.max(this.promised, this.highestSeen) + 1
  }
}

class CountsAcrossBallots extends MultiPaxos {
  override isCurrent(_pvalue: PValue): boolean {
    return true
  }
}

class AcceptsBeforeWriting extends MultiPaxos {
  override sendAccepted(leader: NodeId, ballot: number, round: number): void {
    const { acceptedThrough: through } = this
    this.host.sendEagerly(leader, { kind: 'accepted', ballot, through, round })
  }
}

class CountsUnwrittenSlots extends MultiPaxos {
  override accept(slot: number, pvalues: readonly PValue[]): number {
    const position = super.accept(slot, pvalues)
    if (this.role === 'leader') this.accepted[this.host.self] = slot + pvalues.length - 1
    return position
  }
}

class ReadsWithoutRound extends MultiPaxos {
  override isConfirmed(): boolean {
    return true
  }

  override beginRound(): void {
    super.beginRound()
    answerReads(this)
  }
}

class ReadsBeforeRecovering extends MultiPaxos {
  override mayRead(): boolean {
    return true
  }
}

class LosesSessions extends MultiPaxos {
  override sessionsToSave(): Map<number, Session> {
    return new Map()
  }
}

class RunsRetriesAgain extends MultiPaxos {
  override execute(slot: number, request: RequestId, body: Uint8Array): Execution {
    const { application } = this.host
    return runAgain(application, this.sessions, request, body, slot, this.parameters.maxSessions)
  }
}

class PromisesAfterCompaction extends MultiPaxos {
  override canReportFrom(): boolean {
    return true
  }
}

class SettlesWhatItAccepts extends MultiPaxos {
  override settledNow(): number {
    return this.acceptedThrough
  }
}

class CountsEarlierBallots extends MultiPaxos {
  override onAccepted(from: NodeId, message: Message<'accepted'>): void {
    super.onAccepted(from, { ...message, ballot: this.ballot })
  }
}

/** Each node in turn is partitioned from the others, but not from the clients. */
const partitions: readonly string[] = Array.from({ length: 6 }, (_, i) => {
  const alone = i % 3
  const others = [0, 1, 2].filter((node) => node !== alone)
  return `partition:${alone}|${others.join(',')}@${5 + 9 * i}s+7s`
})

/**
 * A leader is partitioned with values that only it has accepted. When it returns, its successor crashes, and
 * it may lead again.
 */
const leaderRestarts: readonly string[] = Array.from({ length: 12 }, (_, i) => [
  `isolate:leader@${1_000 * (i + 1)}ms+500ms`,
  `crash:leader@${1_000 * (i + 1) + 502}ms+300ms`,
]).flat()

/**
 * Node 0 has a slow disk. What it proposes while node 1 is partitioned reaches only node 2's disk. Then node
 * 0 restarts, and node 2 is partitioned.
 */
const lostTails: readonly string[] = [
  'disk-slow:0:50x@0s+20s',
  ...Array.from({ length: 6 }, (_, i) => [
    `isolate:1@${1 + 2 * i}s+500ms`,
    `crash:0@${1_500 + 2_000 * i}ms+20ms`,
    `isolate:2@${1_500 + 2_000 * i}ms+900ms`,
  ]).flat(),
]

/** Two candidates that take over from each other, each with a different write, and a crash. */
const twoCandidates: CheckWorld = {
  name: 'two candidates, three elections, a crash',
  nodes: 3,
  commands: [
    { write: 'a', node: 0 },
    { write: 'b', node: 1 },
  ],
  bounds: { timeouts: { leader: 3 }, crashes: 1 },
  only: [{ field: 'role', is: ['replica'], nodes: [2] }],
}

/** One request that its client submits twice. */
const twice = [
  { write: 'a', node: 0, client: 1 },
  { write: 'a', node: 0, client: 1 },
] as const

/** Planted bugs: the classic mistakes, and some that are easy to make where the papers leave details open. */
export const multiPaxosMutants: readonly Mutant<MultiPaxos>[] = [
  {
    name: 'promise-not-persisted',
    bug: 'an acceptor forgets its promise when it crashes (Lamport 2001, §2.5)',
    breaks: ['promises kept', 'one value per ballot', 'state-machine safety', 'assertion'],
    node: ForgetsItsPromise,
    world: twoCandidates,
  },
  {
    name: 'accept-below-promise',
    bug: 'an acceptor accepts in a ballot below the one that it has promised (Lamport 2001, P1a)',
    breaks: [
      'quorum on disk',
      'promises kept',
      'state-machine safety',
      'linearizability',
      'assertion',
    ],
    node: AcceptsBelowItsPromise,
    world: twoCandidates,
  },
  {
    name: 'promises-ignored',
    bug: 'a new leader proposes its own log, ignoring the values reported in promises (Lamport 2001, P2c)',
    breaks: ['state-machine safety', 'exactly once', 'linearizability', 'assertion'],
    node: IgnoresWhatWasAccepted,
    world: twoCandidates,
  },
  {
    name: 'lowest-ballot',
    bug: 'a new leader adopts the reported pvalue with the lowest ballot (Lamport 2001, P2c)',
    breaks: ['state-machine safety', 'exactly once', 'linearizability', 'assertion'],
    node: TakesTheLowestBallot,
    parameters: { leaderTimeoutMs: 150, leaderSpreadMs: 150, heartbeatMs: 30 },
    scenario: { network: 'lan', nodes: 3, for: '16s', thinkTime: '20ms', faults: leaderRestarts },
    world: { ...twoCandidates, bounds: { timeouts: { leader: 3 } } },
  },
  {
    name: 'gaps-skipped',
    bug: 'a replica skips gaps when it executes chosen slots (Lamport 2001, §3)',
    breaks: [
      'quorum on disk',
      'prefix order',
      'state-machine safety',
      'exactly once',
      'linearizability',
    ],
    node: SkipsGaps,
  },
  {
    name: 'half-is-enough',
    bug: 'half of an even number of acceptors counts as a majority, so that two quorums need not intersect (Lamport 2001, §2.2)',
    breaks: [
      'quorum on disk',
      'state-machine safety',
      'exactly once',
      'linearizability',
      'assertion',
    ],
    node: QuorumOfHalf,
    scenario: { nodes: 4 },
    world: { ...twoCandidates, name: 'two nodes, two leaders', nodes: 2 },
  },
  {
    name: 'ballots-shared',
    bug: 'nodes can choose the same ballot number (Lamport 2001, §2.5)',
    breaks: ['one value per ballot', 'state-machine safety', 'assertion'],
    node: SharesItsBallots,
    world: twoCandidates,
  },
  {
    name: 'acceptances-across-ballots',
    bug: 'slots that were accepted in earlier ballots count as accepted in this one (Lamport 2001, §2.3)',
    breaks: [
      'quorum on disk',
      'state-machine safety',
      'exactly once',
      'linearizability',
      'assertion',
    ],
    node: CountsAcrossBallots,
  },
  {
    name: 'accepted-before-written',
    bug: 'an acceptor acknowledges slots that its disk does not hold yet (Lamport 2001, §2.5)',
    breaks: [
      'quorum on disk',
      'state-machine safety',
      'exactly once',
      'linearizability',
      'assertion',
    ],
    node: AcceptsBeforeWriting,
    scenario: { disk: '20ms' },
  },
  {
    name: 'unwritten-slots-counted',
    bug: 'a leader counts its own acceptance of slots that are not on its disk yet (Lamport 2001, §2.5)',
    breaks: [
      'quorum on disk',
      'state-machine safety',
      'exactly once',
      'linearizability',
      'assertion',
    ],
    node: CountsUnwrittenSlots,
    parameters: { leaderTimeoutMs: 150, leaderSpreadMs: 150, heartbeatMs: 30 },
    scenario: { network: 'lan', nodes: 3, for: '16s', disk: '2ms', faults: lostTails },
    world: {
      name: 'a leader, a write, asynchronous disks',
      nodes: 3,
      commands: [{ write: 'a' }],
      bounds: { timeouts: { leader: 1 } },
      disk: 'asynchronous',
    },
  },
  {
    name: 'read-without-round',
    bug: 'a leader answers reads without confirming its leadership (Chandra et al. 2007, §5.2)',
    breaks: ['linearizability'],
    node: ReadsWithoutRound,
    // Some clients must still use the old leader between the election of a new one and the moment when
    // CheckQuorum makes the old one step down.
    parameters: { leaderTimeoutMs: 3_000, leaderSpreadMs: 100, heartbeatMs: 300 },
    scenario: {
      network: 'lan',
      nodes: 3,
      for: '80s',
      clients: 50,
      thinkTime: '4s',
      faults: partitions,
    },
  },
  {
    name: 'read-before-recovery',
    bug: 'a new leader answers reads before it has executed what earlier ballots chose (Lamport 2001, §3)',
    breaks: ['linearizability'],
    node: ReadsBeforeRecovering,
    parameters: { leaderTimeoutMs: 600, leaderSpreadMs: 600, heartbeatMs: 150 },
    scenario: { network: 'wan', for: '16s', clients: 20, thinkTime: '100ms', reads: 0.7 },
  },
  {
    name: 'snapshot-loses-sessions',
    bug: 'a snapshot omits the client sessions, so that a retry is applied twice (Ongaro 2014, §6.3)',
    breaks: ['exactly once', 'state-machine safety', 'linearizability'],
    node: LosesSessions,
    parameters: { snapshotSlots: 10, trailingSlots: 0 },
    world: {
      name: 'a retried request, a crash between',
      nodes: 2,
      parameters: { snapshotSlots: 1, trailingSlots: 0 },
      commands: twice,
      bounds: { timeouts: { leader: 2 }, crashes: 1 },
      only: [{ field: 'role', is: ['replica'], nodes: [1] }],
    },
  },
  {
    name: 'retry-applied-twice',
    bug: 'a retried request is applied twice (van Renesse and Altinbuken 2015, §2.1)',
    breaks: ['exactly once', 'linearizability'],
    node: RunsRetriesAgain,
    world: {
      name: 'a retried request',
      nodes: 2,
      commands: twice,
      bounds: { timeouts: { leader: 1 } },
    },
  },
  {
    name: 'promise-omits-compacted-slots',
    bug: 'an acceptor promises though it has compacted slots that it should report (Chandra et al. 2007, §5.5)',
    breaks: ['state-machine safety', 'exactly once', 'assertion', 'linearizability'],
    node: PromisesAfterCompaction,
    parameters: { snapshotSlots: 10, trailingSlots: 0 },
  },
  {
    name: 'accepted-treated-as-chosen',
    bug: 'a restarted acceptor executes what it had accepted, chosen or not (Lamport 2001, §2.3)',
    breaks: ['quorum on disk', 'state-machine safety', 'assertion'],
    node: SettlesWhatItAccepts,
  },
  {
    name: 'earlier-ballots-counted',
    bug: 'a leader counts acceptances from one of its earlier ballots (Lamport 2001, §2.3)',
    breaks: ['acknowledgements are durable', 'quorum on disk', 'state-machine safety'],
    node: CountsEarlierBallots,
    foundBy: 'check',
    world: leaderAgain,
  },
]
