import { variantNamed } from '@quorate/protocols/catalogue'
import { wholeNetworkOf } from '@quorate/simulator/experiments/plan/plan-network'
import { within } from '@quorate/simulator/experiments/scenario/scenario'
import { findRegion, regionNamed } from '@quorate/simulator/simulation/network/region-name'
import type { ComparisonSettings } from './comparison-settings.ts'

/** For each location of the network that is a zone of some region, the name of that region. */
export type Zones = ReadonlyMap<string, string>

type Group = readonly [region: string, zones: readonly string[]]

const example = 'such as Seattle=az1+az2,Oregon=az3+az4'

/**
 * @returns undefined if the settings have no zones
 * @throws ScenarioError with a one-line message that says how to fix the setting
 */
export function zonesOf(settings: ComparisonSettings): Zones | undefined {
  const { zones } = settings
  if (zones === undefined) return undefined
  const locations = locationsOf(settings)
  return within('zones: ', () => parseZones(zones, locations))
}

/** The number of regions in the whole network. */
export function regionCountOf(settings: ComparisonSettings): number {
  const zones = zonesOf(settings)
  return new Set(locationsOf(settings).map((location) => regionOfLocation(zones, location))).size
}

function locationsOf({ protocols, network }: ComparisonSettings): readonly string[] {
  const { protocol } = within('', () => variantNamed(protocols[0] ?? ''))
  return wholeNetworkOf({ protocol: protocol.name, network }, protocol).regions
}

/** A location that is no zone of any region is a region of its own. */
export function regionOfLocation(zones: Zones | undefined, location: string): string {
  return zones?.get(location) ?? location
}

/** For each region that has a zone among these locations, those zones. */
export function zonesAmong(zones: Zones, locations: readonly string[]) {
  const byRegion = new Map<string, string[]>()
  for (const [zone, region] of zones)
    if (locations.includes(zone)) byRegion.set(region, [...(byRegion.get(region) ?? []), zone])
  return Object.fromEntries(byRegion)
}

/** @throws RangeError with a one-line message that says how to fix the input */
export function parseZones(
  given: NonNullable<ComparisonSettings['zones']>,
  locations: readonly string[],
): Zones {
  const groups = typeof given === 'string' ? groupsIn(given, locations) : Object.entries(given)
  if (groups.length === 0) throw new RangeError(`name a region and its zones, ${example}`)
  const zones = new Map<string, string>()
  for (const [i, [region, members]] of groups.entries()) {
    if (region.trim() === '') throw new RangeError(`a region has no name: give it one, ${example}`)
    if (!isListOfNames(members))
      throw new RangeError(`the region '${region}' needs a list of one or more zones, ${example}`)
    if (groups.slice(0, i).some(([other]) => isSameName(other, region)))
      throw new RangeError(`the region '${region}' is named twice: join all its zones with +`)
    for (const member of members) {
      const zone = locations[regionNamed(locations, member)] as string
      if (zones.has(zone))
        throw new RangeError(`the zone '${zone}' is named twice: name it once, in its region`)
      zones.set(zone, region)
    }
    const clash = locations.find(
      (location) => isSameName(location, region) && zones.get(location) !== region,
    )
    if (clash !== undefined)
      throw new RangeError(
        `the region '${region}' has the name of a location that is not among its zones: add '${clash}' to them, or choose another name`,
      )
  }
  return zones
}

function isListOfNames(members: unknown): boolean {
  return (
    Array.isArray(members) &&
    members.length > 0 &&
    members.every((member) => typeof member === 'string' && member.trim() !== '')
  )
}

function isSameName(one: string, other: string): boolean {
  return one.trim().toLowerCase() === other.trim().toLowerCase()
}

/** Names may contain `=` and `,`, as in `region=us-east1,zone=b`. So the network's locations decide where a name ends. */
function groupsIn(text: string, locations: readonly string[]): Group[] {
  const groups: Group[] = []
  for (let rest = text; rest.trim() !== ''; ) {
    const equals = endOfRegionName(rest, locations)
    if (equals === undefined)
      throw new RangeError(`'${rest.trim()}' is not a region with its zones: give both, ${example}`)
    const members: string[] = []
    let end = equals
    do {
      const start = end + 1
      const following = rest.slice(start)
      end = start + (knownLocationAt(following, locations)?.length ?? following.search(/[+,]|$/))
      members.push(rest.slice(start, end).trim())
    } while (rest[end] === '+')
    groups.push([rest.slice(0, equals).trim(), members])
    rest = rest.slice(end + 1)
  }
  return groups
}

/** The first `=` that a known location follows, or else the first of all. */
function endOfRegionName(text: string, locations: readonly string[]): number | undefined {
  // Without this limit, a misspelt zone would become part of the next region's name.
  const head = /^[^=+]*=[^+,]*/.exec(text)?.[0] ?? ''
  const signs = [...head.matchAll(/=/g)].map(({ index }) => index)
  return (
    signs.find((at) => knownLocationAt(text.slice(at + 1), locations) !== undefined) ?? signs[0]
  )
}

/** The longest start of the text that names a location, and ends at a `+`, at a comma or with the text. */
function knownLocationAt(text: string, locations: readonly string[]): string | undefined {
  const pieces = (text.split('+', 1)[0] as string).split(',')
  return pieces
    .map((_, i) => pieces.slice(0, i + 1).join(','))
    .findLast((name) => /[^,\s]\s*$/.test(name) && findRegion(locations, name) !== undefined)
}
