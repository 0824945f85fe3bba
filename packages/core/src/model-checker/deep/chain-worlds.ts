import type { CheckWorld, Protocol } from '../../model/index.ts'
import type { Random } from '../../model/random.ts'
import { positionsFor } from '../../model/world-positions.ts'

/**
 * The worlds of the deep search for a chain, smallest first.
 * @param growth 1 for the default bounds, and more for larger ones
 */
export function chainWorlds(
  protocol: Protocol,
  growth: number,
  _random: Random,
  _parameters?: CheckWorld['parameters'],
): CheckWorld[] {
  const { shape, synchrony, longestOutageMicros, rateBounds, resilience } = protocol
  if (shape !== 'chain' || synchrony === 'synchronous' || longestOutageMicros || rateBounds)
    return []
  return [3, 4, 5]
    .filter((nodes) => resilience.maximumFaulty(nodes) > 0)
    .map((nodes) => ({
      name: `${nodes} nodes`,
      nodes,
      clock: 'global',
      bounds: { timeouts: 10 * nodes * growth },
      ...positionsFor(protocol.node),
    }))
}
