import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import { logicalClocksBrokenAssumptions } from './checks/logical-clocks.broken-assumptions.ts'
import { logicalClocksSwarmSettings } from './checks/logical-clocks.swarm.ts'
import { clockWorlds } from './checks/logical-clocks.worlds.ts'
import { vectorCheckers, vectorInvariants } from './checks/vector-clocks.invariants.ts'
import { vectorMutants } from './checks/vector-clocks.mutants.ts'
import { vectorPresentation } from './presentation/logical-clocks.presentation.ts'
import { VectorClocks } from './vector-clocks.ts'

export const vectorClocks = completeProtocol<VectorClocks>({
  name: 'vector-clocks',
  title: 'Vector clocks',
  summary:
    'Timestamps with one counter per process, which distinguish ordered events from concurrent ones.',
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
    authors: 'Friedemann Mattern',
    title: 'Virtual Time and Global States of Distributed Systems',
    year: 1989,
  },
  defaultNodes: 4,
  node: VectorClocks,
  requests: {},
  clocks: { largestJumpMicros: 60_000_000, largestDriftPpm: 100_000 },
  roleOf: () => 'process',
  leader: undefined,
  checkers: vectorCheckers,
  lemmas: ['event durability'],
  invariants: vectorInvariants,
  worlds: clockWorlds,
  mutants: vectorMutants,
  attacks: [],
  brokenAssumptions: logicalClocksBrokenAssumptions,
  swarmSettings: logicalClocksSwarmSettings,
  presentation: vectorPresentation,
})
