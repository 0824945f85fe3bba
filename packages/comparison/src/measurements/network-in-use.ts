import { parseRegions } from '@quorate/simulator/simulation/network/regions'
import type { ComparisonSettings } from './comparison-settings.ts'

type Network = ComparisonSettings['network']

const matrices = ['roundTripMs', 'oneWayLatencyMs']
const lists = ['regions', 'uploadBitsPerSecond', 'downloadBitsPerSecond']

/**
 * Cuts a valid table down to the regions in use. Every plan parses its network again, which with hundreds of regions takes
 * far longer than the run.
 * @param regions the setting of a scenario, with the table's own names
 */
export function networkInUse(network: Network, regions: string): Network {
  if (typeof network === 'string') return network
  const names = network.regions as readonly string[]
  const kept = parseRegions(regions).map(({ region }) => names.indexOf(region))
  // Parsing drops the spaces around a name, which a table may have.
  if (kept.includes(-1)) return network
  const ofKept = (list: unknown) => kept.map((region) => (list as readonly unknown[])[region])
  const entries = Object.entries(network)
    // The shares would no longer add up to 1, and `regions` replaces them.
    .filter(([key, value]) => key !== 'nodeShare' && value !== undefined)
    .map(([key, value]) => {
      if (matrices.includes(key)) return [key, ofKept(value).map(ofKept)]
      return [key, lists.includes(key) ? ofKept(value) : value]
    })
  return Object.fromEntries(entries)
}
