import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import { logDeclaration, logTuning } from '../bft-log/declaration.ts'
import { maximumFaulty } from '../bft-log/quorum.ts'
import { replicaAttacks } from './checks/replica.attacks.ts'
import { replicaSwarmSettings } from './checks/replica.swarm.ts'
import { simplexBrokenAssumptions } from './checks/simplex.broken-assumptions.ts'
import { simplexChecks } from './checks/simplex.invariants.ts'
import { simplexMutants } from './checks/simplex.mutants.ts'
import { simplexWorlds } from './checks/simplex.worlds.ts'
import { replicaPresentation } from './presentation/replica.presentation.ts'
import { replicaDeclaration } from './replica/declaration.ts'
import type { Replica } from './replica/replica.ts'
import { Simplex } from './simplex.ts'

export const simplex = completeProtocol<Replica>({
  name: 'simplex',
  title: 'Simplex',
  summary:
    'A Byzantine fault-tolerant log without locks: each view is either finalised or may be skipped, never both.',
  ...replicaDeclaration,
  resilience: { bound: 'n > 3f', maximumFaulty },
  axes: {
    vote: 'member',
    proposer: 'rotating leader',
    agreement: '2/3 quorum',
    evenSplit: 'halts',
    final: 'certain',
  },
  paper: {
    authors: 'Benjamin Y. Chan and Rafael Pass',
    title: 'Simplex Consensus: A Simple and Fast Consensus Protocol',
    year: 2023,
  },
  defaultNodes: 4,
  node: Simplex,
  tuning: (load) => logTuning(load, 3),
  ...logDeclaration(maximumFaulty),
  ...simplexChecks,
  worlds: simplexWorlds,
  mutants: simplexMutants,
  attacks: replicaAttacks(Simplex),
  brokenAssumptions: simplexBrokenAssumptions,
  swarmSettings: replicaSwarmSettings([4, 4, 4, 4, 5, 7]),
  presentation: replicaPresentation(
    'A quorum of votes notarises a block and begins the next view. A quorum of finalize messages then commits the block.',
  ),
})
