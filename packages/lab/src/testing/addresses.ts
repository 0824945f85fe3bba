import { Experiment, planOf } from '@quorate/simulator/experiments'
import { scenarioOf, settingsOf } from '../scenario-address.ts'

/** The scene that earlier releases opened on. */
export const twoLeaders = '#at=3.79s'
/** A planted bug that this seed triggers. */
export const broken = '#protocol=raft+vote-not-persisted&chaos&seed=2'

/** An address of each kind, with the settings that a shared link can have. */
export const shortAddresses = [
  '#protocol=raft&nodes=5&think-time=20ms&fault=partition:0,1%7C2,3,4@2s+2s&fault=crash:leader@5s+1s&for=9s&seed=3',
  '#protocol=raft&chaos&seed=7',
  broken,
  '#protocol=raft&workload=store&intervene=crash:1@3.79s&membership-changes&disk=2ms',
  '#protocol=nakamoto&nodes=3&network=bitcoin&until=12&hash-power=3,1,1',
  '#protocol=paxos&network=wan',
  '#compare=raft,pbft&nodes=7',
  '#challenge=undecided',
  // oxlint-disable-next-line vocabulary/no-retired-words -- an address
  '#challenge=liars',
  '#challenge=double-spend',
]

/** Addresses whose runs take the page 10 s or more to record. */
export const longAddresses = [
  '#protocol=raft',
  '#protocol=pbft&nodes=7&fault=crash:0@1s&at=2s',
  '#protocol=pbft&nodes=4&byzantine=0=twins&synchrony=partial:5s&param=checkpointInterval=8',
  '#protocol=raft&chaos&seed=7&exact',
]

/** The trace hash of this address in this process, as on the command line. */
export function hashHere(fragment: string): string {
  const settings = settingsOf(fragment).filter(([name]) => name !== 'at')
  return new Experiment(planOf(scenarioOf(settings))).complete().world.trace.hash
}
