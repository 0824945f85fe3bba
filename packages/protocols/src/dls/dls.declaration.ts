import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import { dlsAttacks } from './checks/dls.attacks.ts'
import { dlsCheckers, dlsInvariants, dlsTermination } from './checks/dls.invariants.ts'
import { dlsMutants } from './checks/dls.mutants.ts'
import { dlsSwarmSettings } from './checks/dls.swarm.ts'
import { dlsWorlds } from './checks/dls.worlds.ts'
import { defaultDlsParameters, dlsRecoveryMicros, largestDriftPpm } from './dls.parameters.ts'
import { Dls, type DlsCommand } from './dls.ts'
import { dlsPresentation } from './presentation/dls.presentation.ts'

export const dls = completeProtocol<Dls>({
  name: 'dls',
  title: 'DLS',
  summary:
    'Rotating coordinators and locks with proofs: always safe, and live once the network is timely.',
  family: 'byzantine',
  shape: 'decision',
  faults:
    'processors are Byzantine; others crash and recover; messages are lost, duplicated, delayed and reordered',
  synchrony: 'partially synchronous',
  channels: 'lossy',
  crashes: 'recover',
  resilience: {
    bound: 'n > 3f',
    maximumFaulty: (nodes) => Math.max(0, Math.floor((nodes - 1) / 3)),
  },
  finality: 'immediate',
  axes: {
    vote: 'member',
    proposer: 'rotating leader',
    agreement: '2/3 quorum',
    evenSplit: 'halts',
    final: 'certain',
  },
  roles: ['coordinator', 'processor'],
  paper: {
    authors: 'Cynthia Dwork, Nancy Lynch and Larry Stockmeyer',
    title: 'Consensus in the Presence of Partial Synchrony',
    year: 1988,
  },
  defaultNodes: 4,
  node: Dls,
  requests: { propose: (value): DlsCommand => ({ kind: 'propose', value }) },
  defaultParameters: defaultDlsParameters,
  recoveryMicros: dlsRecoveryMicros,
  clocks: { largestJumpMicros: 3_600_000_000, largestDriftPpm },
  roleOf: (node) => (node.isCoordinator ? 'coordinator' : 'processor'),
  leader: 'coordinator',
  checkers: dlsCheckers,
  lemmas: ['decided value is locked', 'locks are proven'],
  invariants: dlsInvariants,
  eventually: dlsTermination,
  worlds: dlsWorlds,
  mutants: dlsMutants,
  attacks: dlsAttacks,
  brokenAssumptions: [
    {
      name: 'n = 3f',
      what: 'two Byzantine processors of six, where t is 1, announce "decide v" to some and "decide w" to others, and are believed',
      scenario: {
        nodes: 6,
        byzantine: ['4=false-decision', '5=false-decision'],
        allowExcessFaults: true,
        expect: { verdict: 'violated', property: 'agreement' },
      },
      seeds: 10,
    },
    {
      name: 'no GST',
      what: 'an adversary delays messages for the whole run: safety holds, but there may be no decision',
      scenario: {
        synchrony: 'partial:1h',
        network: 'wan',
        for: '20s',
        expect: { verdict: 'inconclusive' },
      },
      seeds: 20,
    },
  ],
  swarmSettings: dlsSwarmSettings,
  presentation: dlsPresentation,
})
