import { pluralize } from '@quorate/primitives/quantity'
import { listText } from '@quorate/protocol-api/text/caption-text'
import type { Comparison } from '../measurements/comparison.ts'

/** The nodes in one location of the network, by their role. */
export interface PlacedNodes {
  readonly location: string
  readonly voters: number
  readonly witnesses: number
  readonly nonVoters: number
}

/** One entry for each location that has nodes. */
export function placedNodesOf({ placement, assumptions }: Comparison): PlacedNodes[] {
  return [...new Set(placement)].map((location) => {
    const witnesses = countIn(assumptions.witnesses, location)
    const nonVoters = countIn(assumptions.nonVoters, location)
    const all = placement.filter((one) => one === location).length
    return { location, voters: all - witnesses - nonVoters, witnesses, nonVoters }
  })
}

/** A location may have a name such as `constructor`. */
function countIn(
  counts: { readonly [location: string]: number } | undefined,
  location: string,
): number {
  return counts && Object.hasOwn(counts, location) ? (counts[location] as number) : 0
}

/** `2 nodes and a witness`. */
export function rolesText({ voters, witnesses, nonVoters }: Omit<PlacedNodes, 'location'>): string {
  return listText([
    ...(voters > 0 ? [pluralize(voters, 'node')] : []),
    ...(witnesses > 0 ? [witnesses === 1 ? '1 witness' : `${witnesses} witnesses`] : []),
    ...(nonVoters > 0 ? [pluralize(nonVoters, 'non-voter')] : []),
  ])
}

/** `2 in Frankfurt, 2 in Washington and 1 witness in Tokyo`. */
export function nodesText(
  all: readonly PlacedNodes[],
  maxNamed = Number.POSITIVE_INFINITY,
): string {
  if (all.length > maxNamed) return `spread over ${all.length} locations`
  const countText = (one: PlacedNodes) =>
    one.witnesses + one.nonVoters === 0 ? String(one.voters) : rolesText(one)
  return listText(all.map((one) => `${countText(one)} in ${one.location}`))
}

/** Likewise for the nodes of a placement that the search has found. */
export function countsText(counts: { readonly [location: string]: number }): string {
  return nodesText(
    Object.entries(counts).map(([location, voters]) => ({
      location,
      voters,
      witnesses: 0,
      nonVoters: 0,
    })),
  )
}
