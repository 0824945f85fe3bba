import type { Micros, ParameterValues } from '@quorate/protocol-api'
import { chainParameters } from '../chains/chain-node.ts'

/** The defaults are those of avalanchego. */
const pollParameters = {
  k: {
    what: 'sample size of a poll',
    unit: 'votes',
    initial: 20,
    minimum: 1,
    maximum: 1_000,
    valuesToTry: [],
  },
  alphaPreference: {
    what: 'a choice with this many votes becomes the preference',
    unit: 'votes',
    initial: 15,
    minimum: 1,
    maximum: 1_000,
    valuesToTry: [],
  },
  alphaConfidence: {
    what: 'a choice with this many votes gains confidence',
    unit: 'votes',
    initial: 15,
    minimum: 1,
    maximum: 1_000,
    valuesToTry: [],
  },
  beta: {
    what: 'a node decides after this many such polls in a row',
    unit: 'polls',
    initial: 20,
    minimum: 1,
    maximum: 1_000_000,
    valuesToTry: [],
  },
  pollTimeoutMs: {
    what: 'a node that has not answered a poll in this time casts no vote',
    unit: 'ms',
    initial: 1_000,
    minimum: 1,
    maximum: 3_600_000,
  },
} as const

export type PollParameters = ParameterValues<typeof pollParameters>

/** The values of the parameter `rule`. */
export const rules = { slush: 0, snowflake: 1, snowball: 2 } as const

export const snowballParameters = {
  ...pollParameters,
  rule: {
    what: '0 for Slush, which decides after beta polls of any outcome; 1 for Snowflake; 2 for Snowball',
    unit: 'choice',
    initial: rules.snowball,
    minimum: 0,
    maximum: 2,
  },
} as const

/** How far a clock of Snowman may be from true time. */
export const maxClockOffsetMicros: Micros = 50_000

export const snowmanParameters = {
  ...pollParameters,
  slotMs: {
    what: 'length of a slot, in which one node may propose a block',
    unit: 'ms',
    initial: 2_000,
    minimum: 1,
    maximum: 3_600_000,
  },
  ...chainParameters,
} as const

export type SnowmanParameters = ParameterValues<typeof snowmanParameters>

/** A poll takes a round trip. Unless they are given, both quorums are three quarters of the sample. */
export function defaultPollParameters(boundMicros: Micros, given: Partial<PollParameters>) {
  const threeQuarters = Math.max(1, Math.min(1_000, Math.ceil(0.75 * (given.k ?? 20)) || 1))
  const alphaPreference = Math.min(threeQuarters, given.alphaConfidence ?? threeQuarters)
  return {
    pollTimeoutMs: Math.ceil((2 * boundMicros) / 1_000) + 10,
    alphaPreference,
    alphaConfidence: Math.max(threeQuarters, given.alphaPreference ?? threeQuarters),
  }
}

/** @throws RangeError unless k/2 < alphaPreference ≤ alphaConfidence ≤ k */
export function checkPollParameters(parameters: ParameterValues): void {
  const { k, alphaPreference, alphaConfidence } = parameters as PollParameters
  if (2 * alphaPreference > k && alphaPreference <= alphaConfidence && alphaConfidence <= k) return
  throw new RangeError(
    `k is ${k}, alphaPreference ${alphaPreference} and alphaConfidence ${alphaConfidence}: they must satisfy k/2 < alphaPreference ≤ alphaConfidence ≤ k`,
  )
}
