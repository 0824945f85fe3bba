import type { Measured } from '@quorate/user-chains/measured'
import type { Settling } from '@quorate/user-chains/pace/settling'
import type { Probe } from './probe.ts'

/** What is measured once, before any attack. */
export interface Calibration extends Probe, Settling {
  /** The rewards per millisecond of all miners, if they are honest. */
  readonly honestRate: Measured
  /** Whether an honest miner's share of the rewards is its share of the hash power. */
  readonly isFair: boolean
  /** Whether some honest blocks pay more than others, as with fees. */
  readonly rewardsVary: boolean
  /** Whether false timestamps may change the outcome of a run. */
  readonly readsTimestamps: boolean
  /** Whether the difficulty depends on who mines. */
  readonly readsMaker: boolean
}

/** The calibration of a chain with a constant difficulty and reward, for a search that makes up no lies of its own. */
export function plainCalibration(intervalMs: number): Calibration {
  return {
    settlingBlocks: 0,
    followedBlocks: 0,
    startUpBlocks: 0,
    retargets: null,
    honestRate: { value: 1 / intervalMs, margin: 0 },
    isFair: true,
    rewardsVary: false,
    readsTimestamps: false,
    readsMaker: false,
    accepted: [],
    maxAheadIntervals: 0,
    dependsOnDelays: false,
  }
}
