import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import { paxosBrokenAssumptions } from './checks/paxos.broken-assumptions.ts'
import { paxosCheckers, paxosInvariants, paxosTermination } from './checks/paxos.invariants.ts'
import { paxosMutants } from './checks/paxos.mutants.ts'
import { paxosSwarmSettings } from './checks/paxos.swarm.ts'
import { paxosWorlds } from './checks/paxos.worlds.ts'
import { Paxos, type PaxosCommand } from './paxos.ts'
import { paxosPresentation } from './presentation/paxos.presentation.ts'

export const paxos = completeProtocol<Paxos>({
  name: 'paxos',
  title: 'Paxos',
  summary: 'Decides one value in two phases: a majority promises, then a majority accepts.',
  family: 'crash',
  shape: 'decision',
  faults: 'nodes crash and recover; messages are lost, duplicated, delayed and reordered',
  synchrony: 'partially synchronous',
  channels: 'lossy',
  crashes: 'recover',
  resilience: { bound: 'n > 2f', maximumFaulty: (nodes) => Math.floor((nodes - 1) / 2) },
  finality: 'immediate',
  axes: {
    vote: 'member',
    proposer: 'anyone',
    agreement: 'majority quorum',
    evenSplit: 'halts',
    final: 'certain',
  },
  roles: ['proposer', 'acceptor', 'learner'],
  paper: { authors: 'Leslie Lamport', title: 'Paxos Made Simple', year: 2001 },
  defaultNodes: 5,
  node: Paxos,
  requests: {
    propose: (value): PaxosCommand => ({ kind: 'propose', value }),
  },
  clocks: { largestJumpMicros: 60_000_000, largestDriftPpm: 100_000 },
  // Every node plays all three roles. It is shown as a proposer while its ballot lasts, as an acceptor until
  // it knows the decision, and as a learner after that.
  roleOf(node) {
    if (node.decision !== undefined) return 'learner'
    return node.isProposing ? 'proposer' : 'acceptor'
  },
  leader: 'proposer',
  checkers: paxosCheckers,
  lemmas: ['promises kept', 'acceptances are durable', 'one value per ballot', 'quorum on disk'],
  invariants: paxosInvariants,
  eventually: paxosTermination,
  worlds: paxosWorlds,
  mutants: paxosMutants,
  attacks: [],
  brokenAssumptions: paxosBrokenAssumptions,
  swarmSettings: paxosSwarmSettings,
  presentation: paxosPresentation,
})
