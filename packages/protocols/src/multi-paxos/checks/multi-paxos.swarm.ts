import type { Random } from '@quorate/primitives/random'
import type { SettledSettings } from '@quorate/protocol-api/contract/protocol'

/**
 * Swarm settings for one chaos run. Timeouts are short relative to the network's delays, so that a run of a
 * few seconds has many leaders. Some runs take frequent snapshots and some use small batches, because the
 * interesting states arise where these interact.
 */
export function multiPaxosSwarmSettings(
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
    parameters: {
      leaderTimeoutMs: isWan ? 600 : 150,
      leaderSpreadMs: isWan ? 600 : 150,
      heartbeatMs: isWan ? 150 : 30,
      catchUpMs: isWan ? 400 : 50,
      maxSlotsPerAccept: random.pick([1, 2, 256]),
      maxAcceptsInFlight: random.pick([1, 2, 16]),
      maxSlotsAsked: random.pick([1, 16, 4_096]),
      snapshotSlots: random.pick([10, 100, 10_000]),
      trailingSlots: random.pick([0, 5, 1_000]),
      snapshotPieceBytes: random.pick([64, 1_024, 65_536]),
      maxSnapshotBytesAsked: random.pick([64, 4_096, 1_048_576]),
    },
    // Reads test for stale results from a deposed leader, which can no longer commit writes.
    reads: random.pick([0, 0.5, 0.5, 0.9]),
  }
}

/** In a chaos run with triggered faults, snapshots are frequent and may take time to write. */
export function multiPaxosTriggerSwarmSettings(random: Random): {
  readonly [setting: string]: unknown
} {
  return {
    parameters: {
      snapshotSlots: random.pick([1, 3, 10, 100]),
      snapshotMs: random.pick([0, 0, 5, 100]),
    },
  }
}
