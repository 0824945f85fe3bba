import { formatInteger, pluralize } from '@quorate/primitives/quantity'
import { visibleText } from '@quorate/primitives/visible-text'

/** Beyond these limits, the text only counts nodes, or leaves regions out. */
const maxRanges = 30
const maxRegions = 12

/**
 * Says where the nodes are: `0-1 in Frankfurt; 2 in Virginia`. Many scattered nodes are only counted.
 * @param placement each node's region
 */
export function placementText(placement: readonly string[]): string {
  const byRegion = new Map(placement.map((name): [string, number[]] => [name, []]))
  for (const [node, name] of placement.entries()) byRegion.get(name)?.push(node)
  const regions = [...byRegion].map(([name, nodes]) => ({
    name: visibleText(name),
    nodes,
    ranges: rangesOf(nodes),
  }))
  const ranges = regions.reduce((sum, { ranges }) => sum + ranges.length, 0)
  if (ranges <= maxRanges)
    return regions.map(({ name, ranges }) => `${ranges.join(', ')} in ${name}`).join('; ')
  const counts = regions
    .toSorted((left, right) => right.nodes.length - left.nodes.length)
    .slice(0, maxRegions)
    .map(({ name, nodes }) => `${pluralize(nodes.length, 'node')} in ${name}`)
  const more = regions.length - counts.length
  const rest = more > 0 ? [`the others in ${formatInteger(more)} more`] : []
  return `${[...counts, ...rest].join('; ')} (--json has each node’s region)`
}

/** Ascending numbers as `0-2` and `5`. */
function rangesOf(nodes: readonly number[]): string[] {
  const firsts = nodes.filter((node, i) => nodes[i - 1] !== node - 1)
  const lasts = nodes.filter((node, i) => nodes[i + 1] !== node + 1)
  return firsts.map((first, i) => (first === lasts[i] ? `${first}` : `${first}-${lasts[i]}`))
}
