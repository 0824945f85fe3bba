import type { Random } from '@quorate/primitives/random'
import type { SettledSettings } from '@quorate/protocol-api/contract/protocol'

/**
 * Swarm settings for one chaos run. Timeouts are short relative to the network's delays, so that a run of a
 * few seconds has many views. Some runs have frequent checkpoints and narrow windows, because the interesting
 * states arise where these interact.
 */
export function pbftSwarmSettings(
  random: Random,
  settled?: SettledSettings,
): { readonly [setting: string]: unknown } {
  const { network } = { network: random.pick(['lan', 'zones', 'wan']), ...settled }
  const isWan = network === 'wan'
  const checkpointInterval = random.pick([2, 8, 128])
  return {
    nodes: random.pick([4, 4, 4, 5, 7]),
    network,
    for: isWan ? '16s' : '6s',
    clients: random.pick([2, 3, 5]),
    thinkTime: isWan ? '1ms' : random.pick(['2ms', '20ms', '50ms']),
    parameters: {
      viewChangeTimeoutMs: isWan ? 1_000 : 150,
      longestTimeoutMs: isWan ? 8_000 : 2_000,
      statusMs: isWan ? 200 : 30,
      maxBatch: random.pick([1, 2, 64]),
      maxInFlight: random.pick([1, 2, 8]),
      checkpointInterval,
      logWindow: checkpointInterval * random.pick([1, 2, 4]),
      statePartBytes: random.pick([64, 1_024, 65_536]),
    },
  }
}

/** In a chaos run with triggered faults, checkpoints are frequent, so that view changes overlap with them. */
export function pbftTriggerSwarmSettings(random: Random): { readonly [setting: string]: unknown } {
  const checkpointInterval = random.pick([1, 2, 4, 16])
  return {
    // Clients without think time fill the run with routine messages, and add no view changes.
    thinkTime: random.pick(['10ms', '30ms']),
    parameters: { checkpointInterval, logWindow: checkpointInterval * random.pick([1, 2, 4]) },
  }
}
