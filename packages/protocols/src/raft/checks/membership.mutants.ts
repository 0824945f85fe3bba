import type { Mutant, NodeId } from '@quorate/protocol-api'
import { majorityReached } from '../quorum.ts'
import type { Configuration } from '../raft.messages.ts'
import { Raft } from '../raft.ts'

class CountsLearners extends Raft {
  override quorumReached(values: readonly number[], floor: number): number {
    return majorityReached(this.members, values, floor)
  }
}

class SkipsJointConsensus extends Raft {
  override transitionTo(
    voters: readonly NodeId[],
    learners: readonly NodeId[],
  ): Parameters<typeof Configuration>[0] {
    return { voters, learners, oldVoters: [] }
  }
}

class CommitsByTheNewVoters extends Raft {
  override quorumReached(values: readonly number[], floor: number): number {
    return majorityReached(this.configuration.voters, values, floor)
  }
}

class ForgetsItsMembers extends Raft {
  override configurationAt(_index: number): Configuration {
    return this.initialConfiguration()
  }
}

class NeverAbortsTransfers extends Raft {
  override transferTimeout(): void {}
}

/** Planted bugs in membership changes. */
export const raftMembershipMutants: readonly Mutant<Raft>[] = [
  {
    name: 'learners-counted',
    bug: 'a leader counts learners towards the commit quorum (§4.2.1)',
    breaks: ['quorum on disk', 'leader completeness', 'state-machine safety', 'assertion'],
    node: CountsLearners,
    scenario: { membershipChanges: true },
  },
  {
    name: 'joint-consensus-skipped',
    bug: 'the voters change in one step, so that old and new majorities need not intersect (§4.3, figure 4.2)',
    breaks: [
      'quorum on disk',
      'election safety',
      'leader completeness',
      'state-machine safety',
      'assertion',
    ],
    node: SkipsJointConsensus,
    scenario: { membershipChanges: true },
  },
  {
    name: 'new-voters-alone-counted',
    bug: 'in joint consensus a majority of the new voters commits without a majority of the old ones (§4.3)',
    breaks: ['quorum on disk', 'leader completeness', 'state-machine safety', 'assertion'],
    node: CommitsByTheNewVoters,
    scenario: { membershipChanges: true },
  },
  {
    name: 'snapshot-forgets-members',
    bug: 'a snapshot holds the initial configuration instead of the one at its last index (§5.1)',
    breaks: [
      'election safety',
      'quorum on disk',
      'leader completeness',
      'state-machine safety',
      'assertion',
      'snapshots match the log',
    ],
    node: ForgetsItsMembers,
    parameters: { snapshotEntries: 10, trailingEntries: 0 },
    scenario: { membershipChanges: true },
  },
  {
    name: 'transfer-never-times-out',
    bug: 'a leadership transfer never times out (§3.10)',
    breaks: ['progress'],
    node: NeverAbortsTransfers,
    // TimeoutNow must get lost, and clients must write, because reads are still served.
    scenario: { membershipChanges: true, reads: 0, faults: ['loss:40%@0s+3600ms'] },
  },
]
