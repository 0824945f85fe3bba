import type { ParameterValues } from '@quorate/protocol-api'
import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import { pbftAttacks } from './checks/pbft.attacks.ts'
import { pbftBrokenAssumptions } from './checks/pbft.broken-assumptions.ts'
import { pbftCheckers, pbftInvariants, pbftProgress } from './checks/pbft.invariants.ts'
import { pbftMutants } from './checks/pbft.mutants.ts'
import { pbftSwarmSettings, pbftTriggerSwarmSettings } from './checks/pbft.swarm.ts'
import { pbftTriggers } from './checks/pbft.triggers.ts'
import { pbftWorlds } from './checks/pbft.worlds.ts'
import type { PbftCommand } from './pbft.messages.ts'
import {
  checkPbftParameters,
  defaultPbftParameters,
  type pbftParameters,
  pbftTuning,
} from './pbft.parameters.ts'
import { Pbft } from './pbft.ts'
import { pbftPresentation } from './presentation/pbft.presentation.ts'
import { maximumFaulty } from './quorum.ts'

const unsigned = new Uint8Array(0)

/** Reads are ordered like writes, so they are linearizable despite Byzantine replicas. */
function ordered(body: Uint8Array, signature: Uint8Array | undefined): PbftCommand {
  return { kind: 'request', body, signature: signature ?? unsigned }
}

export const pbft = completeProtocol<Pbft>({
  name: 'pbft',
  title: 'PBFT',
  summary:
    'A primary proposes, and two rounds of signed votes commit. Tolerates fewer than a third Byzantine replicas.',
  family: 'byzantine',
  shape: 'log',
  faults:
    'fewer than a third of the replicas are Byzantine; the others crash and recover; messages are lost, duplicated, delayed and reordered',
  synchrony: 'partially synchronous',
  channels: 'lossy',
  crashes: 'recover',
  resilience: { bound: 'n > 3f', maximumFaulty },
  finality: 'immediate',
  axes: {
    vote: 'member',
    proposer: 'stable leader',
    agreement: '2/3 quorum',
    evenSplit: 'halts',
    final: 'certain',
  },
  roles: ['primary', 'backup', 'view-changing'],
  paper: {
    authors: 'Miguel Castro, Barbara Liskov',
    title: 'Practical Byzantine Fault Tolerance',
    year: 1999,
  },
  defaultNodes: 4,
  node: Pbft,
  tuning: pbftTuning,
  defaultParameters: defaultPbftParameters,
  checkParameters: (parameters) =>
    checkPbftParameters(parameters as ParameterValues<typeof pbftParameters>),
  requests: {
    write: (body, signature) => ordered(body, signature),
    read: (body, _lease, signature) => ordered(body, signature),
  },
  clients: {
    asks: 'all',
    matchingReplies: (nodes) => maximumFaulty(nodes) + 1,
    signs: true,
  },
  // Clocks only measure timeouts, on which no safety depends.
  clocks: { largestJumpMicros: 60_000_000, largestDriftPpm: 100_000 },
  roleOf(node) {
    if (node.changing) return 'view-changing'
    return node.isPrimary ? 'primary' : 'backup'
  },
  leader: 'primary',
  statusOf: (node) => ({
    isLeader: !node.changing && node.isPrimary,
    leader: node.changing ? undefined : node.primaryOf(node.view),
    term: node.view,
    appliedIndex: node.index,
  }),
  triggers: pbftTriggers,
  checkers: pbftCheckers,
  executedBatches: ({ executed, index }) => ({ batches: executed, entries: index }),
  lemmas: [
    'prepared certificates agree',
    'committed certificates agree',
    'certificates have a quorum',
    'commits survive view changes',
    'leader rotation',
    'snapshots agree',
    'view changes are complete',
    'one pre-prepare is accepted',
    'new views are valid',
    'phases are in order',
  ],
  invariants: pbftInvariants,
  eventually: pbftProgress,
  worlds: pbftWorlds,
  mutants: pbftMutants,
  attacks: pbftAttacks,
  brokenAssumptions: pbftBrokenAssumptions,
  swarmSettings: pbftSwarmSettings,
  triggerSwarmSettings: pbftTriggerSwarmSettings,
  presentation: pbftPresentation,
})
