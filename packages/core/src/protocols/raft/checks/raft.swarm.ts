import type { SettledSettings } from '../../../model/protocol.ts'
import type { Random } from '../../../model/random.ts'

/**
 * Swarm settings for one chaos run. Timeouts are short for the network, so that a run of a few seconds has
 * many elections. Some runs take frequent snapshots and some have small inflight windows, because the
 * interesting states arise where these interact.
 */
export function raftSwarmSettings(
  draw: Random,
  settled?: SettledSettings,
): { readonly [setting: string]: unknown } {
  const { network } = { network: draw.pick(['lan', 'zones', 'wan']), ...settled }
  const far = network === 'wan'
  return {
    nodes: draw.pick([3, 3, 4, 5, 5]),
    network,
    for: far ? '16s' : '6s',
    clients: draw.pick([2, 3, 5]),
    thinkTime: far ? '1ms' : draw.pick(['2ms', '20ms', '50ms']),
    membershipChanges: draw.bernoulli(0.3),
    parameters: {
      electionTimeoutMs: far ? 600 : 150,
      electionSpreadMs: far ? 600 : 150,
      heartbeatMs: far ? 150 : 30,
      maxEntriesPerAppend: draw.pick([1, 2, 256]),
      maxAppendsInFlight: draw.pick([1, 2, 16]),
      snapshotEntries: draw.pick([10, 100, 10_000]),
      trailingEntries: draw.pick([0, 5, 1000]),
      snapshotChunkBytes: draw.pick([64, 1024, 65_536]),
    },
    // Some runs only write: a client that also reads is served even by a leader that takes no more writes.
    reads: draw.pick([0, 0.5, 0.5, 0.9]),
  }
}

/**
 * What changes in a chaos run with triggered faults. Membership changes and snapshots are frequent,
 * and a snapshot may take time to write. Clusters of four are common, because only an even number of
 * voters can split into two halves.
 */
export function raftTriggerSwarmSettings(draw: Random): { readonly [setting: string]: unknown } {
  return {
    nodes: draw.pick([3, 4, 4, 5]),
    membershipChanges: draw.bernoulli(0.65),
    reads: draw.pick([0.1, 0.5, 0.5]),
    parameters: {
      snapshotEntries: draw.pick([1, 3, 10, 100]),
      snapshotMs: draw.pick([0, 0, 5, 100]),
      maxAppliedAtOnce: draw.pick([1, 1_000, 1_000]),
      batchWrites: draw.pick([0, 0, 1]),
    },
  }
}
