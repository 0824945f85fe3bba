import type { SettingText } from '../setting-texts.ts'

const fiveServers: readonly SettingText[] = [
  ['protocol', 'raft'],
  ['nodes', '5'],
  ['network', 'wan'],
]

/**
 * The opening scene: a healthy cluster. It is recorded at build time, so it shows before the simulator has loaded.
 * With this seed, no election of the tour has a split vote, and all of the tour's commands are puts.
 */
export const homeScene: readonly SettingText[] = [
  ...fiveServers,
  ['seed', '210'],
  ['clients', '2'],
  ['reads', '0'],
  ['think-time', '500ms'],
  ['for', '8s'],
]

/**
 * The leader and one follower are partitioned from the rest, and at 3.79 s there are two leaders. Earlier
 * releases opened on this scene, so an address with only a moment still refers to it.
 */
export const partitionScene: readonly SettingText[] = [
  ...fiveServers,
  ['seed', '39'],
  ['clients', '2'],
  ['reads', '0'],
  ['think-time', '250ms'],
  ['for', '7s'],
  ['fault', 'partition:0,1|2,3,4@2.2s+3s'],
]
