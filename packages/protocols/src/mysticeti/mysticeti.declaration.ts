import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import { logDeclaration, logTuning } from '../bft-log/declaration.ts'
import { maximumFaulty } from '../bft-log/quorum.ts'
import { mysticetiAttacks } from './checks/mysticeti.attacks.ts'
import { mysticetiBrokenAssumptions } from './checks/mysticeti.broken-assumptions.ts'
import {
  mysticetiCheckers,
  mysticetiInvariants,
  mysticetiLemmas,
  mysticetiProgress,
} from './checks/mysticeti.invariants.ts'
import { mysticetiMutants } from './checks/mysticeti.mutants.ts'
import { mysticetiSwarmSettings } from './checks/mysticeti.swarm.ts'
import { mysticetiWorlds } from './checks/mysticeti.worlds.ts'
import { defaultMysticetiParameters } from './mysticeti.parameters.ts'
import { Mysticeti } from './mysticeti.ts'
import { mysticetiPresentation } from './presentation/mysticeti.presentation.ts'

const log = logDeclaration(maximumFaulty)

export const mysticeti = completeProtocol<Mysticeti>({
  name: 'mysticeti',
  title: 'Mysticeti',
  summary:
    'A Byzantine fault-tolerant log in which every node proposes, and votes are read off a DAG of blocks. The basis of Sui.',
  family: 'byzantine',
  shape: 'log',
  faults:
    'f nodes are Byzantine but cannot forge signatures; all crash and recover; messages are lost, duplicated and reordered',
  synchrony: 'partially synchronous',
  channels: 'lossy',
  crashes: 'recover',
  resilience: { bound: 'n > 3f', maximumFaulty },
  finality: 'immediate',
  axes: {
    vote: 'member',
    proposer: 'everyone',
    agreement: '2/3 quorum',
    evenSplit: 'halts',
    final: 'certain',
  },
  roles: ['leader', 'validator'],
  paper: {
    authors:
      'Kushal Babel, Andrey Chursin, George Danezis, Anastasios Kichidis, Lefteris Kokoris-Kogias, Arun Koshy, Alberto Sonnino and Mingwei Tian',
    title: 'Mysticeti: Reaching the Latency Limits with Uncertified DAGs',
    year: 2025,
  },
  defaultNodes: 4,
  defaultParameters: defaultMysticetiParameters,
  node: Mysticeti,
  tuning: (load) => logTuning(load, 5 * load.nodes),
  ...log,
  // Every node proposes, so a request that was sent to all would be in n blocks.
  clients: { ...log.clients, asks: 'one' },
  roleOf: (node) => (node.leader === node.host.self ? 'leader' : 'validator'),
  leader: 'leader',
  statusOf: ({ leader, host, round, lastIndex }) => ({
    isLeader: leader === host.self,
    leader,
    term: round,
    appliedIndex: lastIndex,
  }),
  checkers: mysticetiCheckers,
  executedBatches: ({ decidedRound, lastIndex }) => ({ batches: decidedRound, entries: lastIndex }),
  lemmas: mysticetiLemmas,
  invariants: mysticetiInvariants,
  eventually: mysticetiProgress,
  worlds: mysticetiWorlds,
  mutants: mysticetiMutants,
  attacks: mysticetiAttacks,
  brokenAssumptions: mysticetiBrokenAssumptions,
  swarmSettings: mysticetiSwarmSettings,
  presentation: mysticetiPresentation,
})
