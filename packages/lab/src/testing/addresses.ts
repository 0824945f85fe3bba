import { readFileSync } from 'node:fs'
import { Experiment, planOf } from '@quorate/core/experiments'
import { scenarioOf, settingsOf } from '../scenario-address.ts'

/** The scene that earlier releases opened on. */
export const twoLeaders = '#at=3.79s'
/** A planted bug that this seed triggers. */
export const broken = '#protocol=raft+vote-not-persisted&chaos&seed=2'

/** Addresses that version 0.2.0 opened, at the root of its site. */
export const releasedAddresses = readFileSync(
  new URL('released-addresses.txt', import.meta.url),
  'utf8',
)
  .trim()
  .split('\n')

/** Those whose runs take the page 10 s or more to record. */
export const longAddresses = new Set([
  '#protocol=raft',
  '#protocol=pbft&nodes=7&fault=crash:0@1s&at=2s',
  '#protocol=pbft&nodes=4&byzantine=0=twins&synchrony=partial:5s&param=checkpointInterval=8',
  '#protocol=raft&chaos&seed=7&exact',
])

/** The trace hash of this address in this process, as on the command line. */
export function hashHere(fragment: string): string {
  const settings = settingsOf(fragment).filter(([name]) => name !== 'at')
  return new Experiment(planOf(scenarioOf(settings))).complete().world.trace.hash
}
