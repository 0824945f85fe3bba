import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import { snowballAttacks } from './checks/snow.attacks.ts'
import { snowballBrokenAssumptions } from './checks/snow.broken-assumptions.ts'
import { snowballMutants } from './checks/snow.mutants.ts'
import { snowballSwarmSettings } from './checks/snow.swarm.ts'
import { snowballWorlds } from './checks/snow.worlds.ts'
import { snowballCheckers, snowballInvariants } from './checks/snowball.invariants.ts'
import { snowballPresentation } from './presentation/snowball.presentation.ts'
import { snowDeclaration } from './shared-declaration.ts'
import { colours, Snowball } from './snowball.ts'

export const snowball = completeProtocol<Snowball>({
  ...snowDeclaration,
  name: 'snowball',
  title: 'Snowball',
  summary:
    'One decision by repeated polls of a small random sample, with no leader and no quorum of all nodes.',
  shape: 'decision',
  axes: {
    vote: 'stake',
    proposer: 'anyone',
    agreement: 'random sampling',
    evenSplit: 'halts',
    final: 'probabilistic',
  },
  roles: ['uncoloured', 'polling', 'decided'],
  paper: {
    authors: 'Team Rocket, Maofan Yin, Kevin Sekniqi, Robbert van Renesse and Emin Gün Sirer',
    title: 'Scalable and Probabilistic Leaderless BFT Consensus through Metastability',
    year: 2019,
  },
  defaultNodes: 40,
  node: Snowball,
  requests: { propose: (value) => ({ kind: 'propose', value }) },
  proposedValues: colours,
  clocks: { largestJumpMicros: 3_600_000_000, largestDriftPpm: 100_000 },
  roleOf: ({ isDecided, preference }) =>
    isDecided ? 'decided' : preference === '' ? 'uncoloured' : 'polling',
  checkers: snowballCheckers,
  rateBounds: [
    { property: 'agreement', maxRate: 0.001 },
    { property: 'termination', maxRate: 0.001 },
  ],
  invariants: snowballInvariants,
  worlds: snowballWorlds,
  mutants: snowballMutants,
  attacks: snowballAttacks,
  brokenAssumptions: snowballBrokenAssumptions,
  swarmSettings: snowballSwarmSettings,
  presentation: snowballPresentation,
})
