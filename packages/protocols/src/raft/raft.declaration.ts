import type { ParameterValues } from '@quorate/protocol-api'
import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import { raftBrokenAssumptions } from './checks/raft.broken-assumptions.ts'
import { raftCheckers } from './checks/raft.checkers.ts'
import { raftInvariants, raftProgress } from './checks/raft.invariants.ts'
import { raftMutants } from './checks/raft.mutants.ts'
import { raftSwarmSettings, raftTriggerSwarmSettings } from './checks/raft.swarm.ts'
import { raftTriggers } from './checks/raft.triggers.ts'
import { raftWorlds } from './checks/raft.worlds.ts'
import { raftPresentation } from './presentation/raft.presentation.ts'
import { Configuration, type RaftCommand, type RaftRecord, Snapshot } from './raft.messages.ts'
import { checkRaftParameters, raftParameters, raftTuning } from './raft.parameters.ts'
import { Raft } from './raft.ts'

export const raft = completeProtocol<Raft>({
  name: 'raft',
  title: 'Raft',
  summary: 'An elected leader replicates its log to a majority. Designed to be easy to understand.',
  family: 'crash',
  shape: 'log',
  faults: 'servers crash and recover; messages are lost, duplicated, delayed and reordered',
  synchrony: 'partially synchronous',
  channels: 'lossy',
  crashes: 'recover',
  resilience: { bound: 'n > 2f', maximumFaulty: (nodes) => Math.floor((nodes - 1) / 2) },
  finality: 'immediate',
  axes: {
    vote: 'member',
    proposer: 'stable leader',
    agreement: 'majority quorum',
    evenSplit: 'halts',
    final: 'certain',
  },
  roles: ['follower', 'candidate', 'leader', 'learner'],
  paper: {
    authors: 'Diego Ongaro',
    title: 'Consensus: Bridging Theory and Practice',
    year: 2014,
  },
  defaultNodes: 5,
  node: Raft,
  tuning: raftTuning,
  checkParameters: (parameters) =>
    checkRaftParameters(parameters as ParameterValues<typeof raftParameters>),
  requests: {
    write: (body): RaftCommand => ({ kind: 'write', body }),
    read: (body, lease): RaftCommand => ({
      kind: 'read',
      body,
      consistency: lease ? 'lease' : 'index',
    }),
    configure: (voters, learners): RaftCommand => ({ kind: 'configure', voters, learners }),
    transfer: (to): RaftCommand => ({ kind: 'transfer', to }),
  },
  bootstrapRecords(content, voters): RaftRecord[] {
    const configuration = Configuration({ voters, learners: [], oldVoters: [] })
    const snapshot = Snapshot({ index: 1, term: 1, configuration, content })
    return [
      { kind: 'vote', term: 1, votedFor: undefined },
      { kind: 'snapshot', snapshot, discardedIndex: 1 },
    ]
  },
  // Only lease reads depend on clocks, and they need a clock that does not jump (§6.4.1).
  clocks: {
    largestJumpMicros: 0,
    largestDriftPpm: raftParameters.clockDriftPpm.initial,
  },
  roleOf(node) {
    switch (node.role) {
      case 'leader':
        return 'leader'
      case 'preCandidate':
      case 'candidate':
        return 'candidate'
      case 'follower':
        return node.configuration.learners.includes(node.host.self) ? 'learner' : 'follower'
    }
  },
  leader: 'leader',
  statusOf: (node) => ({
    isLeader: node.role === 'leader',
    leader: node.role === 'leader' ? node.host.self : node.leader,
    term: node.currentTerm,
    appliedIndex: node.lastApplied,
    matchIndex: node.matchIndex,
  }),
  storedLogOf: (node) => ({
    snapshot: node.snapshot?.content,
    snapshotIndex: node.snapshotIndex,
    entries: node.log
      .slice(node.snapshotIndex - node.discardedIndex)
      .map(({ content }) => (content.kind === 'write' ? content : undefined)),
    lastTerm: node.termAt(node.lastIndex),
  }),
  membershipOf: (node) => node.configuration,
  triggers: raftTriggers,
  checkers: raftCheckers,
  lemmas: [
    'election safety',
    'vote durability',
    'log matching',
    'leader completeness',
    'exclusive lease',
    'acknowledgements are durable',
    'quorum on disk',
    'snapshots match the log',
    'electable logs are complete',
  ],
  invariants: raftInvariants,
  eventually: raftProgress,
  worlds: raftWorlds,
  mutants: raftMutants,
  attacks: [],
  brokenAssumptions: raftBrokenAssumptions,
  swarmSettings: raftSwarmSettings,
  triggerSwarmSettings: raftTriggerSwarmSettings,
  presentation: raftPresentation,
})
