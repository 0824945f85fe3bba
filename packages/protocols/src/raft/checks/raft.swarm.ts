import type { Random } from '@quorate/primitives/random'
import type { SettledSettings } from '@quorate/protocol-api/contract/protocol'

/**
 * Swarm settings for one chaos run. Timeouts are short relative to the network's delays, so that a run of a
 * few seconds has many elections. Some runs take frequent snapshots and some have small inflight windows,
 * because the interesting states arise where these interact.
 */
export function raftSwarmSettings(
  random: Random,
  settled?: SettledSettings,
): { readonly [setting: string]: unknown } {
  const { network } = { network: random.pick(['lan', 'zones', 'wan']), ...settled }
  const isWan = network === 'wan'
  return {
    nodes: random.pick([3, 3, 4, 5, 5]),
    network,
    for: isWan ? '16s' : '6s',
    clients: random.pick([2, 3, 5]),
    thinkTime: isWan ? '1ms' : random.pick(['2ms', '20ms', '50ms']),
    membershipChanges: random.bernoulli(0.3),
    parameters: {
      electionTimeoutMs: isWan ? 600 : 150,
      electionSpreadMs: isWan ? 600 : 150,
      heartbeatMs: isWan ? 150 : 30,
      maxEntriesPerAppend: random.pick([1, 2, 256]),
      maxAppendsInFlight: random.pick([1, 2, 16]),
      snapshotEntries: random.pick([10, 100, 10_000]),
      trailingEntries: random.pick([0, 5, 1000]),
      snapshotChunkBytes: random.pick([64, 1024, 65_536]),
    },
    // Some runs only write: a client that also reads is served even by a leader that takes no more writes.
    reads: random.pick([0, 0.5, 0.5, 0.9]),
  }
}

/**
 * What changes in a chaos run with triggered faults. Membership changes and snapshots are frequent,
 * and a snapshot may take time to write. Clusters of four are common, because only an even number of
 * voters can split into two halves.
 */
export function raftTriggerSwarmSettings(random: Random): { readonly [setting: string]: unknown } {
  return {
    nodes: random.pick([3, 4, 4, 5]),
    membershipChanges: random.bernoulli(0.65),
    reads: random.pick([0.1, 0.5, 0.5]),
    parameters: {
      snapshotEntries: random.pick([1, 3, 10, 100]),
      snapshotMs: random.pick([0, 0, 5, 100]),
      maxAppliedAtOnce: random.pick([1, 1_000, 1_000]),
      batchWrites: random.pick([0, 0, 1]),
    },
  }
}
