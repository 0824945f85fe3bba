import { didYouMean } from '@quorate/primitives/nearest-name'
import { fitted } from '@quorate/primitives/shortened-text'
import { halved, measuredLatencies } from './latency.ts'
import type { NetworkProfile, Placement, Topology } from './profile.ts'

/** The default share of a mean latency that varies. */
const defaultJitter = 0.05

/** The keys that a network file may contain. docs/reference/files.md describes them. */
const keys = [
  'name',
  'what',
  'source',
  'unit',
  'regions',
  'roundTripMs',
  'oneWayLatencyMs',
  'jitter',
  'uploadBitsPerSecond',
  'downloadBitsPerSecond',
  'nodeShare',
  'outboundDegreeCumulative',
  'ordered',
] as const

/** More regions would hardly matter in a run of 10,000 nodes, and each pair of them has a separate latency. */
export const maxRegions = 1_000

/** The keys whose values are strings, and are never converted to numbers. */
const texts: readonly string[] = ['name', 'what', 'source', 'unit', 'regions']

type NetworkFile = { readonly [key in (typeof keys)[number]]?: unknown }

/**
 * Parses a network file: `regions`, either `roundTripMs` or `oneWayLatencyMs`, and any other of `keys`. The
 * mean latency of an unmeasured pair is NaN.
 * @throws RangeError with a one-line message that says what is wrong, where, and how to fix it
 */
export function parseNetwork(json: unknown): NetworkProfile {
  if (typeof json !== 'object' || json === null || Array.isArray(json)) {
    throw new RangeError(`the network file must be an object with 'regions' and 'roundTripMs'`)
  }
  for (const key of Object.keys(json)) {
    if (!keys.some((known) => known === key)) {
      throw new RangeError(
        `unknown key '${key}' in the network file: the keys are ${keys.join(', ')}${didYouMean(key, keys)}`,
      )
    }
  }
  const file = json as NetworkFile
  const regions = namesOf(file.regions)
  const { jitter = defaultJitter, ordered = true, name = 'file' } = file
  check(isNumber(jitter, 0, 1), 'jitter', jitter, 'a number from 0 to 1')
  check(typeof ordered === 'boolean', 'ordered', ordered, 'true or false')
  check(typeof name === 'string' && name.trim() !== '', 'name', name, 'a non-empty string')
  checkUnit(file.unit, file.oneWayLatencyMs === undefined ? 'roundTripMs' : 'oneWayLatencyMs')
  return {
    name,
    summary: `${regions.length} regions, from a file`,
    regions,
    latency: measuredLatencies(oneWayMs(file, regions.length), jitter),
    uploadBitsPerSecond: bandwidths(file, 'uploadBitsPerSecond', regions.length),
    downloadBitsPerSecond: bandwidths(file, 'downloadBitsPerSecond', regions.length),
    placement: placementOf(file, regions.length),
    topology: topologyOf(file),
    ordered,
  }
}

/**
 * A file's `unit` is only a description, and converts nothing.
 * @param matrix the key that holds the latencies
 * @throws RangeError if the unit contradicts the way in which the latencies are read
 */
export function checkUnit(unit: unknown, matrix: 'roundTripMs' | 'oneWayLatencyMs' | 'data'): void {
  if (unit === undefined) return
  const isOneWay = matrix === 'oneWayLatencyMs'
  const otherWay = isOneWay ? /\bround[ -]?trip|\brtt\b/i : /\bone[ -]?way\b/i
  const fits =
    typeof unit === 'string' && /\b(?:ms|msecs?|milli\w*)\b/i.test(unit) && !otherWay.test(unit)
  const wanted = `milliseconds, ${isOneWay ? 'one way' : 'round trip'}, as '${matrix}' is read`
  check(fits, 'unit', unit, wanted)
}

/** Whether a key of a network file changes the network, and is not only a description. */
export function isNetworkSetting(typed: string): boolean {
  const key = normalizeKey(typed)
  return keys.some((known) => known === key) && !['what', 'source', 'unit'].includes(key)
}

function normalizeKey(typed: string): string {
  const plain = typed.trim().toLowerCase()
  return keys.find((known) => known.toLowerCase() === plain) ?? typed
}

/**
 * Normalizes a hand-written network: `Regions` becomes `regions`, and quoted numbers become numbers. Keys
 * without a value are dropped.
 * @throws RangeError for a key that appears in two spellings
 */
export function normalizeNetwork(data: object): { readonly [key: string]: unknown } {
  const meant = new Map<string, unknown>()
  for (const [typed, value] of Object.entries(data)) {
    if (value === null) continue
    const key = normalizeKey(typed)
    if (meant.has(key))
      throw new RangeError(`'${typed}' appears twice, also as '${key}': give it once`)
    meant.set(key, texts.includes(key) ? value : normalizeNumbers(value))
  }
  return Object.fromEntries(meant)
}

function normalizeNumbers(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(normalizeNumbers)
  if (typeof value !== 'string') return value
  return /^\s*\d+(\.\d+)?\s*$/.test(value) ? Number(value) : value
}

function namesOf(regions: unknown): readonly string[] {
  const named = Array.isArray(regions) && regions.every((name) => typeof name === 'string')
  check(named && regions.length > 0, 'regions', regions, 'a list of at least one name')
  if (regions.length > maxRegions)
    throw new RangeError(
      `the network file has ${regions.length} regions: at most ${maxRegions} are possible`,
    )
  return regions
}

function oneWayMs(file: NetworkFile, regions: number): readonly (readonly number[])[] {
  const { roundTripMs, oneWayLatencyMs } = file
  if ((roundTripMs === undefined) === (oneWayLatencyMs === undefined)) {
    const [both, and] = roundTripMs === undefined ? ['neither', 'nor'] : ['both', 'and']
    throw new RangeError(
      `the network file has ${both} 'roundTripMs' ${and} 'oneWayLatencyMs': it needs exactly one`,
    )
  }
  if (roundTripMs !== undefined) return halved(matrix(roundTripMs, 'roundTripMs', regions))
  return matrix(oneWayLatencyMs, 'oneWayLatencyMs', regions)
}

/** A `null` takes the value of the other direction. If that is `null` too, the pair is unmeasured, and gets NaN. */
function matrix(rows: unknown, path: string, regions: number): number[][] {
  check(Array.isArray(rows), path, rows, `a list of ${regions} lists`)
  checkLength(rows, path, regions)
  for (const [from, row] of rows.entries()) {
    const withoutGaps = Array.isArray(row) ? row.map((cell) => (cell === null ? 0 : cell)) : row
    numbers(withoutGaps, `${path}[${from}]`, regions, 0, 'from 0')
  }
  const cells: readonly (readonly (number | null)[])[] = rows
  return cells.map((row, from) =>
    row.map((cell, to) => cell ?? cells[to]?.[from] ?? (from === to ? 0 : Number.NaN)),
  )
}

function bandwidths(
  file: NetworkFile,
  key: 'uploadBitsPerSecond' | 'downloadBitsPerSecond',
  regions: number,
): readonly number[] {
  const given = file[key]
  if (given === undefined) return new Array<number>(regions).fill(Number.POSITIVE_INFINITY)
  return numbers(given, key, regions, 1, 'of at least 1')
}

function placementOf(file: NetworkFile, regions: number): Placement {
  if (file.nodeShare === undefined) return { kind: 'roundRobin' }
  const shares = numbers(file.nodeShare, 'nodeShare', regions, 0, 'from 0')
  const sum = shares.reduce((total, share) => total + share, 0)
  check(Math.abs(sum - 1) < 0.001, 'the sum of nodeShare', sum, '1')
  return { kind: 'shares', shares }
}

function topologyOf(file: NetworkFile): Topology {
  const given = file.outboundDegreeCumulative
  if (given === undefined) return { kind: 'mesh' }
  const path = 'outboundDegreeCumulative'
  check(Array.isArray(given) && given.length > 0, path, given, 'a list of numbers that rise to 1')
  const cumulative = numbers(given, path, given.length, 0, 'from 0')
  const rising = cumulative.every((share, i) => i === 0 || share >= (cumulative[i - 1] as number))
  check(rising && cumulative.at(-1) === 1, path, given, 'a list of numbers that rise to 1')
  return { kind: 'peers', outboundDegreeCumulative: cumulative }
}

function numbers(
  list: unknown,
  path: string,
  length: number,
  least: number,
  range: string,
): number[] {
  check(Array.isArray(list), path, list, `a list of ${length} numbers`)
  checkLength(list, path, length)
  list.forEach((number: unknown, i) => {
    check(isNumber(number, least), `${path}[${i}]`, number, `a number ${range}`)
  })
  return list
}

function isNumber(value: unknown, least: number, most: number = Number.MAX_VALUE): value is number {
  return typeof value === 'number' && value >= least && value <= most
}

function checkLength(list: readonly unknown[], path: string, length: number): void {
  if (list.length === length) return
  throw new RangeError(`'${path}' of the network file has ${list.length} elements: give ${length}`)
}

function check(right: boolean, path: string, value: unknown, wanted: string): asserts right {
  if (right) return
  const shown = JSON.stringify(value) ?? 'missing'
  const short = fitted(shown, 60)
  throw new RangeError(`'${path}' of the network file is ${short}: it must be ${wanted}`)
}
