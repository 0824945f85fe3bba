import { durationText, percentText } from '@quorate/primitives/quantity'
import { listText } from '@quorate/protocol-api/text/caption-text'
import type { Compared, Loss } from '../measurements/compared.ts'
import type { Comparison } from '../measurements/comparison.ts'
import { hasClients, isChain } from './comparison-rows.ts'
import { lossName, ofKind, worstLossOf } from './loss-rows.ts'
import { countsText, nodesText, placedNodesOf } from './placed-nodes.ts'

/** Whether the report is mainly about where the nodes of the first protocol are. */
export function isAboutPlacement(comparison: Comparison): boolean {
  const { protocols, placements, placement } = comparison
  const [first] = protocols
  if (!first || isChain(first) || !hasClients(first) || first.losses.length === 0) return false
  return placements !== undefined || (protocols.length === 1 && new Set(placement).size > 1)
}

/** One sentence for each set of zones and regions that some protocols cannot do without. A local network has none to lose. */
export function regionWarnings(comparison: Comparison): string[] {
  if (comparison.network === 'lan') return []
  const byRegions = new Map<string, string[]>()
  for (const { losses, title } of comparison.protocols.filter(hasClients)) {
    const halting = losses.filter(({ kind, continues }) => kind !== 'node' && !continues)
    const vital = [...new Set(halting.map(({ name }) => name))]
    const key = vital.length > 4 ? `any of ${vital.length} locations` : vital.join(' or ')
    if (vital.length > 0) byRegions.set(key, [...(byRegions.get(key) ?? []), title])
  }
  return [...byRegions].map(
    ([regions, titles]) => `The loss of ${regions} halts ${listText(titles)}.`,
  )
}

const maxNamedLocations = 12

/** Where the first protocol's nodes are, or where they should go. */
export function placementHeadline(comparison: Comparison): string {
  const { nodes, placements, protocols } = comparison
  const title = protocols[0]?.title
  return placements?.[0]
    ? `Place ${title}’s ${nodes} nodes like this: ${countsText(placements[0].regions)}.`
    : `${title} has ${nodes} nodes: ${nodesText(placedNodesOf(comparison), maxNamedLocations)}.`
}

/** Says so if the search for a placement could not rule out a better one. */
export function searchSentence({ placements }: Comparison): string[] {
  return placements?.[0]?.isOptimal === false
    ? ['This is the best placement that was found, and a better one may exist.']
    : []
}

/** The built-in networks whose locations are known to be separate regions. */
const networksOfRegions = ['wan', 'bitcoin']

/** The kinds of loss that a protocol survived in every case. */
export function survivalSentence(comparison: Comparison, { title, losses }: Compared): string[] {
  const survives = (kind: Loss['kind']) =>
    ofKind(losses, kind).length > 0 && ofKind(losses, kind).every(({ continues }) => continues)
  const kinds = (['node', 'zone', 'region'] as const).filter(survives)
  if (kinds.length === 0) return []
  const knowsRegions =
    comparison.zones !== undefined || networksOfRegions.includes(comparison.network)
  if (knowsRegions || !survives('region'))
    return [
      `${title} survives the loss of any one ${kinds.join(', ').replace(/, (?=\w+$)/, ' or ')}.`,
      ...(survives('region') ? ungroupedSentence(comparison) : []),
    ]
  // A table does not say which of its locations can fail together.
  return [
    `${title} survives the loss of any one of these ${ofKind(losses, 'region').length} locations${survives('node') ? ', or of any one node' : ''}. If some locations are zones of one region, say so with --zones.`,
  ]
}

/** A zone that was left out of `zones` by mistake would make its region seem safe to lose. */
function ungroupedSentence({ zones, placement }: Comparison): string[] {
  if (zones === undefined) return []
  const grouped = new Set(Object.values(zones).flat())
  const alone = [...new Set(placement)].filter((location) => !grouped.has(location))
  if (alone.length === 0) return []
  const what = alone.length === 1 ? 'is a region of its own' : 'are regions of their own'
  return [`That assumes that ${listText(alone)} ${what}, since --zones does not say otherwise.`]
}

/** What the worst loss of a node, and that of a region, do to the mean latency. */
export function worstLossSentence({ losses, meanLatencyMs }: Compared): string[] {
  return (['node', 'region'] as const).flatMap((kind) => {
    const worst = worstLossOf(ofKind(losses, kind))
    if (!worst?.meanLatencyMs) return []
    const leader = worst.leaders ? `, if the new leader is in ${worst.leaders.worst}` : ''
    return `The worst ${kind} to lose is ${kind === 'node' ? lossName(worst, losses) : worst.name}: the mean latency goes from ${durationText(meanLatencyMs)} to ${durationText(worst.meanLatencyMs.worst)}${leader}.`
  })
}

/** Below this factor, the location of the leader matters no more than the noise of its short trials. */
const minLeaderFactor = 1.03

/** Every figure assumes that the leader is where the report has put it. */
export function leaderSentence(
  { placement, systems }: Comparison,
  { protocol, name, title, leader }: Compared,
): string[] {
  if (!leader) return []
  const tried = Object.entries(leader.meanLatencyByRegionMs).filter(([, meanMs]) =>
    Number.isFinite(meanMs),
  )
  const preference = systems?.find((system) =>
    name === undefined ? system.protocol === protocol : system.name === name,
  )?.leaderPreference
  const how = preference
    ? `To do that, ${preference}.`
    : `${title} does not do that by itself, so move it back after each election.`
  const keep = `Keep the leader${name === undefined ? '' : ` of ${title}`} in ${leader.region}. ${how}`
  if (tried.length < 2 && new Set(placement).size < 2) return []
  if (tried.length < 2)
    return [
      `These figures assume that ${title}’s leader stays in ${leader.region}. No other location was tried.`,
    ]
  const [region, worstMs] = tried.reduce((worst, one) => (one[1] > worst[1] ? one : worst))
  if (worstMs < minLeaderFactor * (leader.meanLatencyByRegionMs[leader.region] as number))
    return [
      `${title}’s leader is in ${leader.region}, but the other locations that can lead are about as good.`,
    ]
  return [
    `${keep} With the worst leader, in ${region}, the mean latency is ${durationText(worstMs)}.`,
  ]
}

/** How long the clients of a log wait while nothing is lost. */
export function latencySentences({ assumptions }: Comparison, column: Compared): string[] {
  const { clientRegions } = assumptions
  const byRegion = (medians: Compared['latencyByRegionMs']) => {
    const all = clientRegions.map((region) => ({
      region,
      timeMs: medians[region]?.p50 ?? Number.NaN,
    }))
    const text = ({ region, timeMs }: (typeof all)[number]) =>
      `${durationText(timeMs)} in ${region}`
    if (all.length <= 4) return listText(all.map(text))
    const sorted = all.toSorted((left, right) => left.timeMs - right.timeMs).map(text)
    return `at least ${sorted[0]}, and at most ${sorted.at(-1)}`
  }
  const {
    meanLatencyMs,
    latencyByRegionMs,
    readLatencyByRegionMs: reads,
    writeLatencyByRegionMs: writes,
  } = column
  const stale =
    assumptions.readFrom === 'nearest'
      ? ' It may be stale, and a real server adds a few milliseconds.'
      : ''
  if (reads && writes)
    return [
      `A write takes ${byRegion(writes)}.`,
      `A read takes ${byRegion(reads)}.${stale}`,
      `With ${percentText(assumptions.readShare)} reads, the clients’ mean latency is ${durationText(meanLatencyMs)}.`,
    ]
  const request = `A ${assumptions.readShare === 1 ? 'read' : 'write'} takes ${byRegion(latencyByRegionMs)}.${stale}`
  return clientRegions.length > 1
    ? [`${request} The clients’ mean latency is ${durationText(meanLatencyMs)}.`]
    : [request]
}
