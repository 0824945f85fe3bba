import type { ParameterValues } from '@quorate/protocol-api'
import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import { multiPaxosBrokenAssumptions } from './checks/multi-paxos.broken-assumptions.ts'
import {
  multiPaxosCheckers,
  multiPaxosInvariants,
  multiPaxosProgress,
} from './checks/multi-paxos.invariants.ts'
import { multiPaxosMutants } from './checks/multi-paxos.mutants.ts'
import {
  multiPaxosSwarmSettings,
  multiPaxosTriggerSwarmSettings,
} from './checks/multi-paxos.swarm.ts'
import { multiPaxosTriggers } from './checks/multi-paxos.triggers.ts'
import { multiPaxosWorlds } from './checks/multi-paxos.worlds.ts'
import {
  checkMultiPaxosParameters,
  type multiPaxosParameters,
  multiPaxosTuning,
} from './multi-paxos.parameters.ts'
import { MultiPaxos, type MultiPaxosCommand, type MultiPaxosRecord } from './multi-paxos.ts'
import { multiPaxosPresentation } from './presentation/multi-paxos.presentation.ts'
import { Snapshot, storedLogOf } from './snapshots.ts'

export const multiPaxos = completeProtocol<MultiPaxos>({
  name: 'multi-paxos',
  title: 'Multi-Paxos',
  summary:
    'One Paxos instance per log slot, with a stable leader that runs phase 1 once for all future slots.',
  family: 'crash',
  shape: 'log',
  faults: 'nodes crash and recover; messages are lost, duplicated, delayed and reordered',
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
  roles: ['replica', 'candidate', 'leader'],
  paper: {
    authors: 'Robbert van Renesse and Deniz Altinbuken',
    title: 'Paxos Made Moderately Complex',
    year: 2015,
  },
  defaultNodes: 5,
  node: MultiPaxos,
  tuning: multiPaxosTuning,
  checkParameters: (parameters) =>
    checkMultiPaxosParameters(parameters as ParameterValues<typeof multiPaxosParameters>),
  requests: {
    write: (body): MultiPaxosCommand => ({ kind: 'write', body }),
    read: (body): MultiPaxosCommand => ({ kind: 'read', body }),
  },
  bootstrapRecords: (content): MultiPaxosRecord[] => [
    { kind: 'snapshot', snapshot: Snapshot({ slot: 1, content }), discardedSlot: 1 },
  ],
  // Only timers depend on clocks.
  clocks: { largestJumpMicros: 60_000_000, largestDriftPpm: 100_000 },
  roleOf: (node) => node.role,
  leader: 'leader',
  statusOf: (node) => ({
    isLeader: node.role === 'leader',
    leader: node.role === 'leader' ? node.host.self : node.leader,
    term: node.promised,
    appliedIndex: node.executedSlot,
  }),
  storedLogOf,
  triggers: multiPaxosTriggers,
  checkers: multiPaxosCheckers,
  lemmas: ['promises kept', 'one value per ballot', 'quorum on disk'],
  invariants: multiPaxosInvariants,
  eventually: multiPaxosProgress,
  worlds: multiPaxosWorlds,
  mutants: multiPaxosMutants,
  attacks: [],
  brokenAssumptions: multiPaxosBrokenAssumptions,
  swarmSettings: multiPaxosSwarmSettings,
  triggerSwarmSettings: multiPaxosTriggerSwarmSettings,
  presentation: multiPaxosPresentation,
})
