import type { Random } from '@quorate/primitives/random'
import type { SettledSettings } from '@quorate/protocol-api/contract/protocol'

/**
 * Swarm settings for one chaos run. Epochs are short, so that a run has dozens. With 2 s slots, the clocks'
 * offsets and a wide-area network make some blocks late.
 */
export function gasperSwarmSettings(
  random: Random,
  settled?: SettledSettings,
): { readonly [setting: string]: unknown } {
  const { nodes } = { nodes: random.pick([4, 4, 4, 5, 7]), ...settled }
  const slotSeconds = random.pick([2, 12])
  const slots = nodes > 5 ? 120 : 200
  return {
    nodes,
    network: random.pick(['lan', 'zones', 'wan']),
    for: `${slots * slotSeconds}s`,
    clients: 1,
    thinkTime: `${4 * slotSeconds}s`,
    parameters: {
      validators: nodes * random.pick([2, 3, 8]),
      slotMs: 1_000 * slotSeconds,
      slotsPerEpoch: random.pick([2, 3, 4, 4]),
      shuffleSeed: 1 + random.below(1_000_000),
      maxBlocksPerReply: random.pick([2, 128]),
    },
  }
}
