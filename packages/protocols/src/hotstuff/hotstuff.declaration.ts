import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import { logDeclaration, logTuning } from '../bft-log/declaration.ts'
import { maximumFaulty } from '../bft-log/quorum.ts'
import { hotStuffAttacks } from './checks/hotstuff.attacks.ts'
import { hotStuffBrokenAssumptions } from './checks/hotstuff.broken-assumptions.ts'
import {
  hotStuffCheckers,
  hotStuffInvariants,
  hotStuffProgress,
} from './checks/hotstuff.invariants.ts'
import { hotStuffMutants } from './checks/hotstuff.mutants.ts'
import { hotStuffSwarmSettings } from './checks/hotstuff.swarm.ts'
import { hotStuffWorlds } from './checks/hotstuff.worlds.ts'
import { defaultHotStuffParameters } from './hotstuff.parameters.ts'
import { HotStuff } from './hotstuff.ts'
import { hotStuffPresentation } from './presentation/hotstuff.presentation.ts'

export const hotstuff = completeProtocol<HotStuff>({
  name: 'hotstuff',
  title: 'HotStuff',
  summary:
    'A Byzantine fault-tolerant log with a linear number of messages per view. The basis of Diem, Aptos and Flow.',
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
    proposer: 'rotating leader',
    agreement: '2/3 quorum',
    evenSplit: 'halts',
    final: 'certain',
  },
  roles: ['leader', 'replica'],
  paper: {
    authors: 'Maofan Yin, Dahlia Malkhi, Michael K. Reiter, Guy Golan Gueta and Ittai Abraham',
    title: 'HotStuff: BFT Consensus with Linearity and Responsiveness',
    year: 2019,
  },
  defaultNodes: 4,
  defaultParameters: defaultHotStuffParameters,
  node: HotStuff,
  tuning: (load) => logTuning(load, 4),
  ...logDeclaration(maximumFaulty),
  roleOf: (node) => (node.leaderOf(node.curView) === node.host.self ? 'leader' : 'replica'),
  leader: 'leader',
  statusOf(node) {
    const viewLeader = node.leaderOf(node.curView)
    const isLeader = viewLeader === node.host.self
    // A replica that has timed out no longer follows the leader of its view.
    const leader = isLeader || !node.interrupted ? viewLeader : undefined
    return { isLeader, leader, term: node.curView, appliedIndex: node.lastIndex }
  },
  checkers: hotStuffCheckers,
  executedBatches: ({ executed, lastIndex }) => ({ batches: executed.height, entries: lastIndex }),
  lemmas: [
    'certificate uniqueness',
    'no conflicting commits',
    'vote durability',
    'certificates have a quorum',
    'leader rotation',
    'snapshots agree',
  ],
  invariants: hotStuffInvariants,
  eventually: hotStuffProgress,
  worlds: hotStuffWorlds,
  mutants: hotStuffMutants,
  attacks: hotStuffAttacks,
  brokenAssumptions: hotStuffBrokenAssumptions,
  swarmSettings: hotStuffSwarmSettings,
  presentation: hotStuffPresentation,
})
