import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import { EventualStrongAccuracy } from './checks/eventual-strong-accuracy.ts'
import { detectorInvariants, suspectsTheCrashed } from './checks/failure-detector.invariants.ts'
import { detectorMutants } from './checks/failure-detector.mutants.ts'
import { detectorSwarmSettings } from './checks/failure-detector.swarm.ts'
import { detectorWorlds } from './checks/failure-detector.worlds.ts'
import { StrongCompleteness } from './checks/strong-completeness.ts'
import { FailureDetector } from './failure-detector.ts'
import { detectorPresentation } from './presentation/failure-detector.presentation.ts'

export const chandraToueg = {
  authors: 'Tushar Deepak Chandra and Sam Toueg',
  title: 'Unreliable Failure Detectors for Reliable Distributed Systems',
  year: 1996,
} as const

export const failureDetector = completeProtocol<FailureDetector>({
  name: 'failure-detector',
  title: 'Failure detector ◊P',
  summary: 'Suspects silent processes. It may be wrong at first, but is eventually accurate.',
  family: 'model',
  shape: 'none',
  faults: 'processes crash permanently; until the network is stable, messages are late or lost',
  synchrony: 'partially synchronous',
  channels: 'lossy',
  crashes: 'stop',
  resilience: { bound: 'n > f', maximumFaulty: (nodes) => nodes - 1 },
  finality: 'immediate',
  roles: ['trusting', 'suspecting'],
  paper: chandraToueg,
  defaultNodes: 5,
  node: FailureDetector,
  requests: {},
  // No clock is read. Clocks only have to tick at a bounded rate.
  clocks: { largestJumpMicros: 60_000_000, largestDriftPpm: 10_000 },
  roleOf: (node) => (node.suspects.size > 0 ? 'suspecting' : 'trusting'),
  leader: undefined,
  checkers: (context) => [new StrongCompleteness(context), new EventualStrongAccuracy(context)],
  invariants: detectorInvariants,
  eventually: suspectsTheCrashed,
  worlds: detectorWorlds,
  mutants: detectorMutants,
  attacks: [],
  brokenAssumptions: [
    {
      name: 'no bound on delays',
      what: 'On an asynchronous network, ever longer delays keep occurring, and so do false suspicions.',
      scenario: {
        synchrony: 'async',
        faults: ['delay:1s@2s+3s', 'delay:4s@8s+8s', 'delay:16s@20s'],
        for: '30s',
        expect: { verdict: 'inconclusive', property: 'eventual strong accuracy' },
      },
      seeds: 3,
    },
    {
      name: 'a link that never recovers',
      what: 'A process that stays unreachable stays suspected, though it has not crashed.',
      scenario: {
        faults: ['cut:0>1@5s'],
        for: '20s',
        expect: { verdict: 'inconclusive', property: 'eventual strong accuracy' },
      },
      seeds: 1,
    },
  ],
  swarmSettings: detectorSwarmSettings,
  presentation: detectorPresentation,
})
