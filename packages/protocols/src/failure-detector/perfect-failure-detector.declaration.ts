import { atLeastOnce } from '@quorate/protocol-api/contract/channels'
import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import {
  perfectDetectorInvariants,
  suspectsTheCrashed,
} from './checks/failure-detector.invariants.ts'
import { perfectDetectorSwarmSettings } from './checks/failure-detector.swarm.ts'
import { perfectDetectorWorlds } from './checks/failure-detector.worlds.ts'
import { perfectDetectorMutants } from './checks/perfect-failure-detector.mutants.ts'
import { StrongAccuracy } from './checks/strong-accuracy.ts'
import { StrongCompleteness } from './checks/strong-completeness.ts'
import { chandraToueg } from './failure-detector.declaration.ts'
import { type DetectorParameters, detectorParameters, tickMicros } from './failure-detector.ts'
import { certainTimeoutTicks, PerfectFailureDetector } from './perfect-failure-detector.ts'
import { perfectDetectorPresentation } from './presentation/failure-detector.presentation.ts'

export const perfectFailureDetector = completeProtocol<PerfectFailureDetector>({
  name: 'perfect-failure-detector',
  title: 'Failure detector P',
  summary: 'On a synchronous network a silent process has crashed, so every suspicion is correct.',
  family: 'model',
  shape: 'none',
  faults: 'processes crash permanently',
  synchrony: 'synchronous',
  channels: atLeastOnce,
  crashes: 'stop',
  resilience: { bound: 'n > f', maximumFaulty: (nodes) => nodes - 1 },
  finality: 'immediate',
  roles: ['trusting', 'suspecting'],
  paper: chandraToueg,
  defaultNodes: 5,
  node: PerfectFailureDetector,
  defaultParameters: (_nodes, boundMicros) => ({
    timeoutTicks: certainTimeoutTicks(
      detectorParameters.heartbeatTicks.initial,
      boundMicros,
      tickMicros({ tickMs: detectorParameters.tickMs.initial } as DetectorParameters),
    ),
  }),
  checkParameters(parameters) {
    const { heartbeatTicks, timeoutTicks } = parameters as DetectorParameters
    if (timeoutTicks > heartbeatTicks) return
    throw new RangeError(
      `timeoutTicks is ${timeoutTicks}: it must be more than heartbeatTicks, ${heartbeatTicks} ticks, by more than Δ`,
    )
  },
  requests: {},
  // No clock is read. Clocks must drift apart by less than a tick per heartbeat interval.
  clocks: { largestJumpMicros: 60_000_000, largestDriftPpm: 1_000 },
  roleOf: (node) => (node.suspects.size > 0 ? 'suspecting' : 'trusting'),
  leader: undefined,
  checkers: (context) => [new StrongCompleteness(context), new StrongAccuracy(context)],
  invariants: perfectDetectorInvariants,
  eventually: suspectsTheCrashed,
  worlds: perfectDetectorWorlds,
  mutants: perfectDetectorMutants,
  attacks: [],
  brokenAssumptions: [
    {
      name: 'messages later than Δ',
      what: 'One delay beyond the bound gets a live process suspected.',
      scenario: {
        faults: ['delay:500ms@3s+1s'],
        for: '10s',
        expect: { verdict: 'violated', property: 'strong accuracy' },
      },
      seeds: 1,
    },
    {
      name: 'a partition',
      what: 'Each side of the partition suspects the other permanently.',
      scenario: {
        faults: ['partition:0,1|2,3,4@3s+1s'],
        for: '10s',
        expect: { verdict: 'violated', property: 'strong accuracy' },
      },
      seeds: 1,
    },
    {
      name: 'an asynchronous network',
      what: 'Without a bound on delays, no timeout is long enough.',
      scenario: {
        synchrony: 'async',
        network: 'wan',
        // One second plus what Δ would be if this network were synchronous.
        parameters: { heartbeatTicks: 50, timeoutTicks: 85 },
        expect: { verdict: 'violated', property: 'strong accuracy' },
      },
      seeds: 3,
    },
  ],
  swarmSettings: perfectDetectorSwarmSettings,
  presentation: perfectDetectorPresentation,
})
