import type { SettledSettings } from '../../../model/protocol.ts'
import type { Random } from '../../../model/random.ts'

/**
 * Swarm settings for one chaos run. Timeouts are short for the network, so that a run of a few seconds has
 * many views. Some runs have frequent checkpoints and narrow windows, because the interesting states arise
 * where these interact.
 */
export function pbftSwarmSettings(
  draw: Random,
  settled?: SettledSettings,
): { readonly [setting: string]: unknown } {
  const { network } = { network: draw.pick(['lan', 'zones', 'wan']), ...settled }
  const far = network === 'wan'
  const checkpointInterval = draw.pick([2, 8, 128])
  return {
    nodes: draw.pick([4, 4, 4, 5, 7]),
    network,
    for: far ? '16s' : '6s',
    clients: draw.pick([2, 3, 5]),
    thinkTime: far ? '1ms' : draw.pick(['2ms', '20ms', '50ms']),
    parameters: {
      viewChangeTimeoutMs: far ? 1_000 : 150,
      longestTimeoutMs: far ? 8_000 : 2_000,
      statusMs: far ? 200 : 30,
      maxBatch: draw.pick([1, 2, 64]),
      maxInFlight: draw.pick([1, 2, 8]),
      checkpointInterval,
      logWindow: checkpointInterval * draw.pick([1, 2, 4]),
      statePartBytes: draw.pick([64, 1_024, 65_536]),
    },
  }
}

/** In a chaos run with triggered faults, checkpoints are frequent, so that view changes overlap with them. */
export function pbftTriggerSwarmSettings(draw: Random): { readonly [setting: string]: unknown } {
  const checkpointInterval = draw.pick([1, 2, 4, 16])
  return {
    // Clients without a pause fill the run with routine messages, and add no view changes.
    thinkTime: draw.pick(['10ms', '30ms']),
    parameters: { checkpointInterval, logWindow: checkpointInterval * draw.pick([1, 2, 4]) },
  }
}
