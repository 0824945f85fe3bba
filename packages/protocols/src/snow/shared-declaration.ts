import type { Micros, ParameterValues, Protocol } from '@quorate/protocol-api'
import {
  checkPollParameters,
  defaultPollParameters,
  type PollParameters,
} from './snow.parameters.ts'

/** The members that the declarations of Snowball and Snowman share. */
export const snowDeclaration = {
  family: 'proof-of-stake',
  faults:
    'progress slows steeply as the silent stake nears a fifth; far less stake stalls an even split if it knows how the others vote',
  synchrony: 'synchronous',
  channels: 'lossy',
  crashes: 'recover',
  resilience: {
    bound: 'faulty stake < 1/5',
    note: 'no sharp bound',
    maximumFaulty: (nodes: number) => Math.ceil(nodes / 5) - 1,
    faultyStakeBelow: 1 / 5,
  },
  finality: 'probabilistic',
  leader: undefined,
  checkParameters: checkPollParameters,
  defaultParameters: (_nodes: number, boundMicros: Micros, given: Partial<PollParameters>) =>
    defaultPollParameters(boundMicros, given),
  // With a fifth of the stake silent, a decision takes about 20β polls, many of which time out.
  recoveryMicros: (parameters: ParameterValues) => {
    const { beta, pollTimeoutMs } = parameters as PollParameters
    return Math.round(100 * beta * pollTimeoutMs * 1_000)
  },
} as const satisfies Partial<Protocol>
