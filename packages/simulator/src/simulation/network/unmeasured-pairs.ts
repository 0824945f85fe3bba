import { type LatencyModel, meanLatency } from './latency.ts'
import type { NetworkProfile } from './profile.ts'

const maxPairsNamed = 3

/**
 * The network with a latency for every pair of regions. Clients send nothing to each other, so two regions
 * without nodes need no measurement. They get the latency within a region, which lengthens no timeout.
 * @throws RangeError that counts the unmeasured pairs in use, and names the first few
 */
export function withoutUnmeasuredPairs(profile: NetworkProfile): NetworkProfile {
  const { regions, latency, placement } = profile
  const isUnmeasured = (model: LatencyModel) => Number.isNaN(meanLatency(model))
  if (!latency.some((row) => row.some(isUnmeasured))) return profile
  const withNodes = new Set(placement.kind === 'listed' ? placement.regionOfNode : regions.keys())
  const named: string[] = []
  let missing = 0
  for (const [from, row] of latency.entries()) {
    for (let to = from + 1; to < row.length; to++) {
      const isInUse = withNodes.has(from) || withNodes.has(to)
      if (isInUse && isUnmeasured(row[to] as LatencyModel) && ++missing <= maxPairsNamed)
        named.push(`'${regions[from]}' and '${regions[to]}'`)
    }
  }
  if (missing > 0) {
    const more = missing > named.length ? `, and for ${missing - named.length} more` : ''
    throw new RangeError(
      `no latency is measured between ${named.join(', between ')}${more}: replace each gap or 0 by a measurement, or choose other regions`,
    )
  }
  const filled = latency.map((row, from) =>
    row.map((model) => (isUnmeasured(model) ? (row[from] as LatencyModel) : model)),
  )
  return { ...profile, latency: filled }
}
