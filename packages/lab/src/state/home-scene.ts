import type { Setting } from '../setting-texts.ts'

/**
 * The opening scene: the leader and one follower are partitioned from the rest, and for half a second there
 * are two leaders. It is recorded at build time, so it plays before the simulator has loaded.
 */
export const homeScene: readonly Setting[] = [
  ['protocol', 'raft'],
  ['nodes', '5'],
  ['network', 'wan'],
  ['seed', '39'],
  ['clients', '2'],
  ['reads', '0'],
  ['think-time', '250ms'],
  ['for', '7s'],
  ['fault', 'partition:0,1|2,3,4@2.2s+3s'],
]

/** There are two leaders. The page plays up to this moment, from shortly before the second is elected. */
export const homeMicros = 3_790_000
export const homeStartMicros = 3_590_000
