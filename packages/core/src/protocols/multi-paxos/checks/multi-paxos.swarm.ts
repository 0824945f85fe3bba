import type { SettledSettings } from '../../../model/protocol.ts'
import type { Random } from '../../../model/random.ts'

/**
 * Swarm settings for one chaos run. Timeouts are short for the network, so that a run of a few seconds has
 * many leaders. Some runs take frequent snapshots and some use small batches, because the interesting states
 * arise where these interact.
 */
export function multiPaxosSwarmSettings(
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
    parameters: {
      leaderTimeoutMs: far ? 600 : 150,
      leaderSpreadMs: far ? 600 : 150,
      heartbeatMs: far ? 150 : 30,
      catchUpMs: far ? 400 : 50,
      maxSlotsPerAccept: draw.pick([1, 2, 256]),
      maxAcceptsInFlight: draw.pick([1, 2, 16]),
      maxSlotsAsked: draw.pick([1, 16, 4_096]),
      snapshotSlots: draw.pick([10, 100, 10_000]),
      trailingSlots: draw.pick([0, 5, 1_000]),
      snapshotPieceBytes: draw.pick([64, 1_024, 65_536]),
      maxSnapshotBytesAsked: draw.pick([64, 4_096, 1_048_576]),
    },
    // A read may reach an old leader, which gets no more writes chosen.
    reads: draw.pick([0, 0.5, 0.5, 0.9]),
  }
}

/** In a chaos run with triggered faults, snapshots are frequent and may take time to write. */
export function multiPaxosTriggerSwarmSettings(draw: Random): {
  readonly [setting: string]: unknown
} {
  return {
    parameters: {
      snapshotSlots: draw.pick([1, 3, 10, 100]),
      snapshotMs: draw.pick([0, 0, 5, 100]),
    },
  }
}
