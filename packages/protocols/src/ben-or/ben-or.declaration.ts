import { atLeastOnce } from '@quorate/protocol-api/contract/channels'
import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import { BenOr, type BenOrCommand } from './ben-or.ts'
import { benOrCheckers, benOrInvariants, benOrTermination } from './checks/ben-or.invariants.ts'
import { benOrMutants } from './checks/ben-or.mutants.ts'
import { benOrSwarmSettings } from './checks/ben-or.swarm.ts'
import { benOrWorlds } from './checks/ben-or.worlds.ts'
import { benOrPresentation } from './presentation/ben-or.presentation.ts'

export const benOr = completeProtocol<BenOr>({
  name: 'ben-or',
  title: 'Ben-Or',
  summary: 'Agrees on a bit without clocks: a node that sees no majority tosses a coin.',
  family: 'crash',
  shape: 'decision',
  faults: 'nodes crash permanently; message delays are unbounded, but every message arrives',
  synchrony: 'asynchronous',
  channels: atLeastOnce,
  crashes: 'stop',
  resilience: { bound: 'n > 2f', maximumFaulty: (nodes) => Math.floor((nodes - 1) / 2) },
  finality: 'immediate',
  axes: {
    vote: 'member',
    proposer: 'everyone',
    agreement: 'majority quorum',
    evenSplit: 'halts',
    final: 'certain',
  },
  roles: ['waiting', 'reporting', 'proposing', 'decided'],
  paper: {
    authors: 'Michael Ben-Or',
    title: 'Another Advantage of Free Choice: Completely Asynchronous Agreement Protocols',
    year: 1983,
  },
  defaultNodes: 5,
  node: BenOr,
  requests: { propose: (value): BenOrCommand => ({ kind: 'propose', value }) },
  proposedValues: ['0', '1'],
  // Ben-Or never reads a clock.
  clocks: { largestJumpMicros: 3_600_000_000, largestDriftPpm: 500_000 },
  roleOf,
  leader: undefined,
  checkers: benOrCheckers,
  lemmas: ['one value per round', 'decided value is locked'],
  invariants: benOrInvariants,
  eventually: benOrTermination,
  worlds: benOrWorlds,
  mutants: benOrMutants,
  attacks: [],
  brokenAssumptions: [
    {
      name: 'n = 2f',
      what: 'half of the nodes crash: the others wait for one more, and never decide',
      scenario: {
        nodes: 4,
        faults: ['crash:0,1@0s'],
        for: '10s',
        expect: { verdict: 'inconclusive' },
      },
      seeds: 1,
    },
    {
      name: 'messages are lost',
      what: 'nothing is retransmitted, so lost messages leave every node waiting',
      scenario: {
        nodes: 5,
        faults: ['loss:50%@0s'],
        for: '10s',
        expect: { verdict: 'inconclusive' },
      },
      seeds: 3,
    },
    {
      name: 'a Byzantine node',
      what: 'the others accept a Byzantine node’s proposal, and decide a value that none of them proposed',
      scenario: {
        nodes: 4,
        synchrony: 'async',
        byzantine: ['3=twins'],
        expect: { verdict: 'violated', property: 'validity' },
      },
      seeds: 100,
    },
  ],
  swarmSettings: benOrSwarmSettings,
  presentation: benOrPresentation,
})

function roleOf(node: BenOr): string {
  if (node.decided !== undefined) return 'decided'
  switch (node.phase) {
    case 'waiting':
      return 'waiting'
    case 'report':
      return 'reporting'
    case 'proposal':
      return 'proposing'
    case 'stopped':
      throw new Error('a node stops only once it has decided')
  }
}
