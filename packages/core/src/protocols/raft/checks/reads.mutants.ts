import type { Mutant, NodeId } from '../../../model/index.ts'
import { Raft } from '../raft.ts'

class ReadsWithoutQuorum extends Raft {
  override mayAnswerAtOnce(_lease: boolean): boolean {
    return true
  }
}

class ReadsBeforeCommitting extends Raft {
  override maySetReadIndex(): boolean {
    return true
  }
}

class LeaseOutlivesLoyalty extends Raft {
  override leaseMicros(): number {
    return super.leaseMicros() * 5
  }
}

/** One server after the other is cut off from the two others, but not from the clients. */
const partitions: readonly string[] = Array.from({ length: 6 }, (_, i) => {
  const alone = i % 3
  const others = [0, 1, 2].filter((node) => node !== alone)
  return `partition:${alone}|${others.join(',')}@${5 + 9 * i}s+7s`
})

/**
 * Between the election of another leader and the moment when the old one finds that it has no
 * quorum, there must be clients that have not given up the old one yet.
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
  override showsAll(_index: number): boolean {
    return true
  }
}

class TrustsItsLeaseInTransfers extends Raft {
  override askToTakeOver(to: NodeId): void {
    super.askToTakeOver(to)
    this.leaseForfeited = false
  }
}

class ComesBackDisloyal extends Raft {
  override start(): void {
    super.start()
    this.awaitElection()
  }
}

/** Two servers do not hear each other, and the third, which both need, is down for a moment again and again. */
const forgetfulVoter: readonly string[] = [
  'cut:0>1@500ms+3s',
  'cut:1>0@500ms+3s',
  ...Array.from({ length: 12 }, (_, i) => `crash:2@${600 + 230 * i}ms+5ms`),
]

/** Planted bugs of reads. */
export const raftReadMutants: readonly Mutant<Raft>[] = [
  {
    name: 'read-without-quorum',
    bug: 'a leader answers reads without making sure that it still leads (§6.4)',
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
    bug: 'a leader trusts its lease for longer than its voters are loyal (§6.4.1)',
    breaks: ['one lease', 'linearizability'],
    node: LeaseOutlivesLoyalty,
    ...patientClients,
  },
  {
    name: 'read-before-applying',
    bug: 'a server answers a read as soon as it knows the read index, though it has not applied so much (§6.4)',
    breaks: ['linearizability'],
    node: ReadsBeforeApplying,
  },
  {
    name: 'lease-kept-in-transfer',
    bug: 'a leader trusts its lease though it has asked another server to take over (§6.4.1)',
    breaks: ['one lease', 'linearizability'],
    node: TrustsItsLeaseInTransfers,
    scenario: { membershipChanges: true },
  },
  {
    name: 'loyalty-forgotten',
    bug: 'a voter that comes back votes at once, though it may have heard a leader a moment ago (§4.2.3, §6.4.1)',
    breaks: ['one lease', 'linearizability'],
    node: ComesBackDisloyal,
    parameters: { electionTimeoutMs: 150, electionSpreadMs: 150, heartbeatMs: 30 },
    scenario: { network: 'lan', nodes: 3, for: '6s', faults: forgetfulVoter },
  },
]
