import {
  findRegion,
  regionList,
  regionNamed,
} from '@quorate/simulator/simulation/network/region-name'

/** Regions by name, as in `Frankfurt,Tokyo`, or with weights, as in `Frankfurt=3,Tokyo=1`. */
export type RegionList = string | readonly string[] | { readonly [region: string]: number }

/** A region's index in some list of regions, and its share of the clients. */
export interface ClientShare {
  readonly region: number
  readonly share: number
}

/**
 * @param zones the region of each location that is a zone, for the error if the list names such a region
 * @returns the shares, which add up to 1, in the order in which they were written
 * @throws RangeError with a one-line message that says how to fix the input
 */
export function parseRegionList(
  list: RegionList,
  regions: readonly string[],
  zones?: ReadonlyMap<string, string>,
): ClientShare[] {
  const known = new Set(regions.map(plain))
  const parts = typeof list === 'string' ? splitNames(list, known) : list
  const entries = Array.isArray(parts)
    ? parts.map((part: string) => weighted(part, known))
    : Object.entries(parts)
  if (entries.length === 0) throw new RangeError('name at least one region')
  const total = entries.reduce((sum, [, weight]) => sum + weight, 0)
  const shares = entries.map(([name, weight]) => {
    if (!(weight > 0 && Number.isFinite(weight)))
      throw new RangeError(`the weight of '${name}' must be a number above 0, as in ${name}=3`)
    return { region: locationNamed(regions, name, zones), share: weight / total }
  })
  const twice = shares.find(
    ({ region }, i) => shares.findIndex((one) => one.region === region) !== i,
  )
  if (twice) throw new RangeError(`'${regions[twice.region]}' is named twice: name it once`)
  return shares
}

function locationNamed(
  locations: readonly string[],
  name: string,
  zones: ReadonlyMap<string, string> = new Map(),
): number {
  const itsZones = [...zones].flatMap(([zone, region]) =>
    plain(region) === plain(name) ? [zone] : [],
  )
  if (itsZones.length > 0 && findRegion(locations, name) === undefined)
    throw new RangeError(
      `'${name}' is a region with zones: name one or more of ${regionList(itsZones)}`,
    )
  return regionNamed(locations, name)
}

function plain(name: string): string {
  return name.toLowerCase().replace(/\s+/g, '')
}

/** A name may contain an equals sign, as in `region=us-east1`. */
function weighted(text: string, known: ReadonlySet<string>): [name: string, weight: number] {
  const [name = '', typed = '1'] = text.split(/=(?=[^=]*$)/)
  const weight = Number(typed.replace(/%\s*$/, ''))
  const isAllName =
    known.has(plain(text)) ||
    (Number.isNaN(weight) && !known.has(plain(name)) && [...known].some((one) => one.includes('=')))
  return isAllName ? [text.trim(), 1] : [name.trim(), weight]
}

/** A name may contain commas, as in `Paris, France` and `region=us-east1,zone=b`. */
function splitNames(text: string, known: ReadonlySet<string>): string[] {
  const pieces = text.split(',').filter((piece) => piece.trim() !== '')
  const names: string[] = []
  for (let from = 0, to = 0; from < pieces.length; from = to) {
    const isOneName = (count: number) => {
      const [name] = weighted(pieces.slice(from, from + count).join(','), known)
      return name.split(',').length === count && known.has(plain(name))
    }
    to = from + ([4, 3, 2].find(isOneName) ?? 1)
    names.push(pieces.slice(from, to).join(','))
  }
  return names
}

/** A smaller run has 256 clients, so a longer cycle would not be used up. */
const cycleClients = 256

/** The region of each client in turn, so that any number of them is spread as the shares say. */
export function cycleOf(shares: readonly ClientShare[]): number[] {
  if (shares.every(({ share }) => share === shares[0]?.share))
    return shares.map(({ region }) => region)
  const owed = shares.map(() => 0)
  return Array.from({ length: cycleClients }, () => {
    let next = 0
    for (const [i, { share }] of shares.entries()) {
      owed[i] = (owed[i] as number) + share
      if ((owed[i] as number) > (owed[next] as number)) next = i
    }
    owed[next] = (owed[next] as number) - 1
    return (shares[next] as ClientShare).region
  })
}
