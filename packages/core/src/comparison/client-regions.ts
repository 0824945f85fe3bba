import { regionNamed } from '../simulator/network/region-name.ts'

/** Regions by name, as in `Frankfurt,Tokyo`, or with weights, as in `Frankfurt=3,Tokyo=1`. */
export type RegionList = string | readonly string[] | { readonly [region: string]: number }

/** A region's index in some list of regions, and its share of the clients. */
export interface ClientShare {
  readonly region: number
  readonly share: number
}

/**
 * @returns the shares, which add up to 1, in the order in which they were written
 * @throws RangeError with a one-line message that says how to fix the input
 */
export function parseRegionList(list: RegionList, regions: readonly string[]): ClientShare[] {
  const parts = typeof list === 'string' ? splitNames(list, regions) : list
  const entries = Array.isArray(parts) ? parts.map(weighted) : Object.entries(parts)
  if (entries.length === 0) throw new RangeError('name at least one region')
  const total = entries.reduce((sum, [, weight]) => sum + weight, 0)
  const shares = entries.map(([name, weight]) => {
    if (!(weight > 0 && Number.isFinite(weight)))
      throw new RangeError(`the weight of '${name}' must be a number above 0, as in ${name}=3`)
    return { region: regionNamed(regions, name), share: weight / total }
  })
  const twice = shares.find(
    ({ region }, i) => shares.findIndex((one) => one.region === region) !== i,
  )
  if (twice) throw new RangeError(`'${regions[twice.region]}' is named twice: name it once`)
  return shares
}

function weighted(text: string): [name: string, weight: number] {
  const [name = '', weight = '1'] = text.split(/=(?=[^=]*$)/)
  return [name.trim(), Number(weight.replace(/%\s*$/, ''))]
}

/** A name may contain a comma, as in `Paris, France`. */
function splitNames(text: string, regions: readonly string[]): string[] {
  const plain = (name: string) => weighted(name)[0].toLowerCase().replace(/\s+/g, '')
  const known = new Set(regions.map(plain))
  const pieces = text.split(',').filter((piece) => piece.trim() !== '')
  const names: string[] = []
  for (let from = 0, to = 0; from < pieces.length; from = to) {
    const isOneName = (count: number) => {
      const joined = pieces.slice(from, from + count).join(',')
      return !/=.*,/.test(joined) && known.has(plain(joined))
    }
    to = from + ([3, 2].find(isOneName) ?? 1)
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
