import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import { logDeclaration, logTuning } from '../bft-log/declaration.ts'
import { replicaSwarmSettings } from '../simplex/checks/replica.swarm.ts'
import { replicaPresentation } from '../simplex/presentation/replica.presentation.ts'
import { replicaDeclaration } from '../simplex/replica/declaration.ts'
import type { Replica } from '../simplex/replica/replica.ts'
import { minimmitAttacks } from './checks/minimmit.attacks.ts'
import { minimmitBrokenAssumptions } from './checks/minimmit.broken-assumptions.ts'
import { minimmitChecks } from './checks/minimmit.invariants.ts'
import { minimmitMutants } from './checks/minimmit.mutants.ts'
import { minimmitWorlds } from './checks/minimmit.worlds.ts'
import { Minimmit, maximumFaulty } from './minimmit.ts'

export const minimmit = completeProtocol<Replica>({
  name: 'minimmit',
  title: 'Minimmit',
  summary:
    'A Byzantine fault-tolerant log that commits after one round of voting, if fewer than a fifth of the nodes are faulty.',
  ...replicaDeclaration,
  resilience: { bound: 'n > 5f', maximumFaulty },
  axes: {
    vote: 'member',
    proposer: 'rotating leader',
    agreement: '4/5 quorum',
    evenSplit: 'halts',
    final: 'certain',
  },
  paper: {
    authors: 'Brendan Kobayashi Chou, Andrew Lewis-Pye and Patrick O’Grady',
    title: 'Minimmit: Fast Finality with Even Faster Blocks',
    year: 2025,
  },
  defaultNodes: 6,
  node: Minimmit,
  tuning: (load) => logTuning(load, 3),
  ...logDeclaration(maximumFaulty),
  ...minimmitChecks,
  worlds: minimmitWorlds,
  mutants: minimmitMutants,
  attacks: minimmitAttacks,
  brokenAssumptions: minimmitBrokenAssumptions,
  swarmSettings: replicaSwarmSettings([6, 6, 6, 7]),
  presentation: replicaPresentation(
    'There is one round of voting. A small quorum of the votes notarises a block and begins the next view, and a large quorum commits it.',
  ),
})
