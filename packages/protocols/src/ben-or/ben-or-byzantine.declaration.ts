import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import { benOr } from './ben-or.declaration.ts'
import { ByzantineBenOr } from './byzantine-ben-or.ts'
import { benOrInvariants, byzantineBenOrCheckers } from './checks/ben-or.invariants.ts'
import { byzantineBenOrSwarmSettings } from './checks/ben-or.swarm.ts'
import { byzantineBenOrWorlds } from './checks/ben-or.worlds.ts'
import { byzantineBenOrAttacks } from './checks/byzantine-ben-or.attacks.ts'
import { byzantineBenOrMutants } from './checks/byzantine-ben-or.mutants.ts'

export const byzantineBenOr = completeProtocol<ByzantineBenOr>({
  ...benOr,
  name: 'ben-or-byzantine',
  title: 'Ben-Or, Byzantine',
  summary: 'Ben-Or’s second protocol: agrees on a bit with coin tosses, despite Byzantine nodes.',
  family: 'byzantine',
  axes: {
    vote: 'member',
    proposer: 'everyone',
    agreement: '4/5 quorum',
    evenSplit: 'halts',
    final: 'certain',
  },
  faults: 'nodes are Byzantine; message delays are unbounded, but every message arrives',
  resilience: { bound: 'n > 5f', maximumFaulty: (nodes) => Math.floor((nodes - 1) / 5) },
  defaultNodes: 6,
  node: ByzantineBenOr,
  checkers: byzantineBenOrCheckers,
  invariants: benOrInvariants,
  worlds: byzantineBenOrWorlds,
  mutants: byzantineBenOrMutants,
  attacks: byzantineBenOrAttacks,
  brokenAssumptions: [
    {
      name: 'n = 5f',
      what: 'one equivocating node of five makes the others decide different values',
      scenario: {
        nodes: 5,
        synchrony: 'async',
        byzantine: ['4=equivocates'],
        allowExcessFaults: true,
        expect: { verdict: 'violated', property: 'agreement' },
      },
      seeds: 200,
    },
    {
      name: 'two silent of six',
      what: 'every node waits for five of six, so two silent nodes block progress; safety holds',
      scenario: {
        nodes: 6,
        byzantine: ['4=silent', '5=silent'],
        allowExcessFaults: true,
        for: '10s',
        expect: { verdict: 'inconclusive' },
      },
      seeds: 1,
    },
  ],
  swarmSettings: byzantineBenOrSwarmSettings,
})
