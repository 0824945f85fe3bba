import { didYouMean } from '@quorate/primitives/nearest-name'
import { networkProfiles } from './profiles.ts'

const maxRegionsShown = 12

const ownTableHint =
  '. For your own cloud, give --network a table of its round trips, from ping or from the provider: see “A table of your own cloud” in docs/reference/files.md'

/**
 * The index of a region. Case, accents and spacing may differ from the network's name, and some of its words are enough if
 * no other region has them: `eu-central-1` or `Frankfurt` for `EU (Frankfurt) eu-central-1`.
 * @throws RangeError that lists the regions
 */
export function regionNamed(regions: readonly string[], name: string): number {
  const index = findRegion(regions, name)
  if (index !== undefined) return index
  const isBuiltIn = networkProfiles.some((profile) => profile.regions === regions)
  const hint = similarRegion(regions, name) || (isBuiltIn ? ownTableHint : '')
  throw new RangeError(`unknown region '${name}': the regions are ${regionList(regions)}${hint}`)
}

/**
 * Like `regionNamed`, but undefined for an unknown name.
 * @throws RangeError for an ambiguous name
 */
export function findRegion(regions: readonly string[], name: string): number | undefined {
  const exact = regions.indexOf(name)
  if (exact >= 0) return exact
  const whole = regions.map(plainRegion).indexOf(plainRegion(name))
  if (whole >= 0) return whole
  const part = wordsOfRegion(name).join('')
  const matching = regions.filter((region) => hasPart(wordsOfRegion(region), part))
  if (matching.length > 1)
    throw new RangeError(
      `the region '${name}' is ambiguous: write one of ${regionList(matching.map((one) => `'${one}'`))}`,
    )
  return matching[0] === undefined ? undefined : regions.indexOf(matching[0])
}

export function regionList(regions: readonly string[]): string {
  const more = regions.length > maxRegionsShown ? ', ...' : ''
  return regions.slice(0, maxRegionsShown).join(', ') + more
}

/** The hint after an unknown name: a similar region, or else a similar word of one. */
export function similarRegion(regions: readonly string[], name: string): string {
  // A word can be refused although a region has it, since a number stays with its name.
  const words = regions
    .flatMap((region) => region.split(separators))
    .filter((word) => folded(word) !== folded(name))
  return didYouMean(name, regions) || didYouMean(name, words)
}

/** In lower case and without accents, which people rarely type. */
function folded(name: string): string {
  return name
    .normalize('NFKD')
    .replace(/[\u0300-\u036f]/g, '')
    .toLowerCase()
}

function plainRegion(name: string): string {
  return folded(name).replace(/\s+/g, '')
}

/** A hyphen separates nothing, so that a code is one word. */
const separators = /[\s()[\],/:@|>=]+/

export function wordsOfRegion(name: string): string[] {
  return folded(name)
    .split(separators)
    .filter((word) => word !== '')
}

/** Whether consecutive words spell `part`. A number stays with its name, since `East US 2` is not `East US`. */
function hasPart(words: readonly string[], part: string): boolean {
  const isNumber = (word = '') => /^\d+$/.test(word)
  return words.some((first, start) => {
    let [end, length] = [start, 0]
    while (end < words.length && part.startsWith(words[end] as string, length))
      length += (words[end++] as string).length
    return end > start && length === part.length && !isNumber(first) && !isNumber(words[end])
  })
}
