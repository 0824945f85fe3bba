import type { NetworkProfile } from './profile.ts'
import { regionNamed } from './region-name.ts'

/** How many nodes are in a region. A region with none has only clients. */
export interface RegionCount {
  readonly region: string
  readonly nodes: number
}

/** The setting `regions`: `Frankfurt=2,Virginia=1`, or the same as a map. */
export type Regions = string | { readonly [region: string]: number }

const maxNodes = 10_000
const example = 'such as Frankfurt=2,Virginia=2,Singapore=1'

/**
 * Parses the setting `regions`. A name may contain commas and equals signs, as in `Paris, France=2` and `region=us-east1=2`.
 * @throws RangeError with a one-line message that says how to fix the input
 */
export function parseRegions(regions: Regions): RegionCount[] {
  const counts =
    typeof regions === 'string'
      ? countsIn(regions)
      : Object.entries(regions).map(([region, nodes]) => ({ region, nodes }))
  const total = totalNodes(counts)
  if (total < 1 || total > maxNodes)
    throw new RangeError(`they have ${total} nodes in all: place 1 to ${maxNodes}, ${example}`)
  return counts
}

export function totalNodes(counts: readonly RegionCount[]): number {
  return counts.reduce((sum, { nodes }) => sum + nodes, 0)
}

export function formatRegions(counts: readonly RegionCount[]): string {
  return counts.map(({ region, nodes }) => `${region}=${nodes}`).join(',')
}

/** A name ends at an equals sign that a number follows, and then a comma or the end. */
function countsIn(text: string): RegionCount[] {
  const parts = text.split(/=\s*(\d+)\s*(?:,|$)/)
  const rest = parts.pop() as string
  const counts = Array.from({ length: parts.length / 2 }, (_, i) => ({
    region: (parts[2 * i] as string).trim(),
    nodes: Number(parts[2 * i + 1]),
  }))
  // In `Paris=1.5,Rome=1`, the mistake is the number and not the name.
  const isMalformed = ({ region }: RegionCount) => /^$|^=|=$|=\s*(?:[-+]?[\d.]+\s*)?,/.test(region)
  if (counts.length === 0 || rest.trim() !== '' || counts.some(isMalformed))
    throw new RangeError(`'${text}' is not a list of regions: give each with its nodes, ${example}`)
  return counts
}

/**
 * The part of a network that has these regions, with the nodes numbered in their order. The other regions are
 * left out, so that they have no clients and do not lengthen the timeouts.
 * @throws RangeError for a region that is unknown or named twice
 */
export function inRegions(profile: NetworkProfile, counts: readonly RegionCount[]): NetworkProfile {
  const kept = counts.map(({ region }) => regionNamed(profile.regions, region))
  const twice = kept.find((region, i) => kept.indexOf(region) !== i)
  if (twice !== undefined)
    throw new RangeError(`'${profile.regions[twice]}' is named twice: name it once`)
  const ofKept = <T>(values: readonly T[]) => kept.map((region) => values[region] as T)
  const regionOfNode = counts.flatMap(({ nodes }, region) => new Array<number>(nodes).fill(region))
  return {
    ...profile,
    regions: ofKept(profile.regions),
    latency: ofKept(profile.latency).map(ofKept),
    uploadBitsPerSecond: ofKept(profile.uploadBitsPerSecond),
    downloadBitsPerSecond: ofKept(profile.downloadBitsPerSecond),
    placement: { kind: 'listed', regionOfNode },
  }
}
