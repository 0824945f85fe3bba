import type { Mutant } from '@quorate/protocol-api'
import type { Raft } from '../raft.ts'
import { raftApplicationMutants } from './application.mutants.ts'
import { raftElectionMutants } from './election.mutants.ts'
import { raftMembershipMutants } from './membership.mutants.ts'
import { raftReadMutants } from './reads.mutants.ts'
import { raftReplicationMutants } from './replication.mutants.ts'

/** Planted bugs: the classic mistakes, and some that are easy to make where the papers leave details open. */
export const raftMutants: readonly Mutant<Raft>[] = [
  ...raftElectionMutants,
  ...raftReplicationMutants,
  ...raftApplicationMutants,
  ...raftReadMutants,
  ...raftMembershipMutants,
]
