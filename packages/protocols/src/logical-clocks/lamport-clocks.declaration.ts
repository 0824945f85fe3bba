import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import { lamportCheckers, lamportInvariants } from './checks/lamport-clocks.invariants.ts'
import { lamportMutants } from './checks/lamport-clocks.mutants.ts'
import { logicalClocksBrokenAssumptions } from './checks/logical-clocks.broken-assumptions.ts'
import { logicalClocksSwarmSettings } from './checks/logical-clocks.swarm.ts'
import { clockWorlds } from './checks/logical-clocks.worlds.ts'
import { LamportClocks } from './lamport-clocks.ts'
import { lamportPresentation } from './presentation/logical-clocks.presentation.ts'

export const lamportClocks = completeProtocol<LamportClocks>({
  name: 'lamport-clocks',
  title: 'Lamport clocks',
  summary: 'Orders events without a common clock, by timestamps that messages carry.',
  family: 'model',
  shape: 'none',
  faults: 'processes crash and recover; messages are lost, duplicated, delayed and reordered',
  synchrony: 'asynchronous',
  channels: 'lossy',
  crashes: 'recover',
  resilience: { bound: 'n ≥ f', maximumFaulty: (nodes) => nodes },
  finality: 'immediate',
  roles: ['process'],
  paper: {
    authors: 'Leslie Lamport',
    title: 'Time, Clocks, and the Ordering of Events in a Distributed System',
    year: 1978,
  },
  defaultNodes: 4,
  node: LamportClocks,
  requests: {},
  clocks: { largestJumpMicros: 60_000_000, largestDriftPpm: 100_000 },
  roleOf: () => 'process',
  leader: undefined,
  checkers: lamportCheckers,
  lemmas: ['event durability'],
  invariants: lamportInvariants,
  worlds: clockWorlds,
  mutants: lamportMutants,
  attacks: [],
  brokenAssumptions: logicalClocksBrokenAssumptions,
  swarmSettings: logicalClocksSwarmSettings,
  presentation: lamportPresentation,
})
