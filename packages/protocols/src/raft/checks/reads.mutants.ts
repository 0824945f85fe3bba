import type { Mutant, NodeId } from '@quorate/protocol-api'
import type { Message } from '../raft.messages.ts'
import { Raft } from '../raft.ts'

class ReadsWithoutQuorum extends Raft {
  override canServeLeaseRead(_lease: boolean): boolean {
    return true
  }
}

class ReadsBeforeCommitting extends Raft {
  override maySetReadIndex(): boolean {
    return true
  }
}

class LeaseOutlivesStickiness extends Raft {
  override leaseMicros(): number {
    return super.leaseMicros() * 5
  }
}

/** Each node in turn is partitioned from the others, but not from the clients. */
const partitions: readonly string[] = Array.from({ length: 6 }, (_, i) => {
  const alone = i % 3
  const others = [0, 1, 2].filter((node) => node !== alone)
  return `partition:${alone}|${others.join(',')}@${5 + 9 * i}s+7s`
})

/**
 * Some clients must still use the old leader between the election of a new one and the moment when
 * CheckQuorum makes the old one step down.
 */
const patientClients = {
  parameters: { electionTimeoutMs: 3_000, electionSpreadMs: 100, heartbeatMs: 300 },
  scenario: {
    network: 'lan',
    nodes: 3,
    for: '80s',
    clients: 50,
    thinkTime: '4s',
    faults: partitions,
  },
}

class ReadsBeforeApplying extends Raft {
  override hasApplied(_index: number): boolean {
    return true
  }
}

class TrustsItsLeaseInTransfers extends Raft {
  override sendTimeoutNow(to: NodeId): void {
    super.sendTimeoutNow(to)
    this.leaseForfeited = false
  }
}

class RestartsWithoutStickiness extends Raft {
  override start(): void {
    super.start()
    this.awaitElection()
  }
}

class EveryVoteEndsStickiness extends Raft {
  override onRequestVote(from: NodeId, message: Message<'requestVote'>): void {
    super.onRequestVote(from, message, true)
  }
}

/** Two servers are partitioned from each other, and the third, which both need, restarts repeatedly. */
const forgetfulVoter: readonly string[] = [
  'cut:0>1@500ms+3s',
  'cut:1>0@500ms+3s',
  ...Array.from({ length: 12 }, (_, i) => `crash:2@${600 + 230 * i}ms+5ms`),
]

/** Planted bugs in reads. */
export const raftReadMutants: readonly Mutant<Raft>[] = [
  {
    name: 'read-without-quorum',
    bug: 'a leader answers reads without confirming its leadership (§6.4)',
    breaks: ['linearizability'],
    node: ReadsWithoutQuorum,
    ...patientClients,
  },
  {
    name: 'read-before-commit',
    bug: 'a new leader answers reads before it has committed in its own term (§6.4)',
    breaks: ['linearizability'],
    node: ReadsBeforeCommitting,
    parameters: { electionTimeoutMs: 600, electionSpreadMs: 600, heartbeatMs: 150 },
    scenario: { network: 'wan', for: '16s', clients: 20, thinkTime: '100ms' },
  },
  {
    name: 'lease-too-long',
    bug: 'a lease outlasts the time for which voters ignore other candidates (§6.4.1)',
    breaks: ['exclusive lease', 'linearizability'],
    node: LeaseOutlivesStickiness,
    ...patientClients,
  },
  {
    name: 'read-before-applying',
    bug: 'a server answers a read before it has applied the log up to the read index (§6.4)',
    breaks: ['linearizability'],
    node: ReadsBeforeApplying,
  },
  {
    name: 'lease-kept-in-transfer',
    bug: 'a leader keeps its lease during a leadership transfer (§6.4.1)',
    breaks: ['exclusive lease', 'linearizability'],
    node: TrustsItsLeaseInTransfers,
    scenario: { membershipChanges: true },
  },
  {
    name: 'vote-after-restart',
    bug: 'a restarted server votes at once, though it may have just heard from a leader (§4.2.3, §6.4.1)',
    breaks: ['exclusive lease', 'linearizability'],
    node: RestartsWithoutStickiness,
    parameters: { electionTimeoutMs: 150, electionSpreadMs: 150, heartbeatMs: 30 },
    scenario: { network: 'lan', nodes: 3, for: '6s', faults: forgetfulVoter },
  },
  {
    name: 'late-transfer-vote',
    bug: 'a delayed RequestVote of a leadership transfer ends the stickiness that the new leader’s lease relies on (§4.2.3, §6.4.1)',
    breaks: ['exclusive lease', 'linearizability'],
    node: EveryVoteEndsStickiness,
    foundBy: 'check',
  },
]
