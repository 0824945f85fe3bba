import type { Protocol } from '../contract/protocol.ts'
import { hasDelayBound } from './delay-bound.ts'
import { isDerived } from './derived-members.ts'

/** What a user's protocol tolerates if it declares no clocks, and needs no common time. */
export const looseClocks = { largestJumpMicros: 60_000_000, largestDriftPpm: 100_000 }

/** Any error would soon separate the rounds of different nodes. */
export const exactClocks = { largestJumpMicros: 0, largestDriftPpm: 0, maxOffsetMicros: 0 }

export function hasExactClocksByDefault(protocol: Protocol): boolean {
  return hasDelayBound(protocol) && isDerived(protocol, 'clocks')
}
