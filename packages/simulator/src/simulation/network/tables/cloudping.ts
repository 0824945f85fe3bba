import { checkUnit, isNetworkSetting } from '../network-file.ts'
import { completed, isMeasured, type MeasuredNetwork } from './measured-network.ts'

/**
 * Parses round-trip times by pair of regions, in the format of cloudping.co: `{"data": {"eu-west-1":
 * {"us-east-1": 67.5}}}`. Returns undefined for any other format.
 * @throws RangeError for a value that is no number, another unit, or a key that would be ignored
 */
export function latencyPairs(content: object): MeasuredNetwork | undefined {
  const { data, metadata, ...others } = content as { readonly [key: string]: unknown }
  if (!isRecord(data) || !Object.values(data as object).every(isRecord)) return undefined
  const pairs = data as { readonly [from: string]: { readonly [to: string]: unknown } }
  const setting = Object.keys(others).find(isNetworkSetting)
  if (setting !== undefined)
    throw new RangeError(
      `'${setting}' has no effect beside 'data': write a network file with regions and roundTripMs`,
    )
  checkUnit((metadata as { readonly unit?: unknown } | undefined)?.unit ?? others.unit, 'data')
  const targets = Object.values(pairs).flatMap((row) => Object.keys(row))
  const regions = [...new Set([...Object.keys(pairs), ...targets])]
  const indexes = new Map(regions.map((name, index) => [name, index]))
  const measured = regions.map(() => new Map<number, number>())
  for (const [from, row] of Object.entries(pairs)) {
    for (const [to, durationMs] of Object.entries(row)) {
      if (durationMs === undefined || durationMs === null) continue
      if (typeof durationMs !== 'number')
        throw new RangeError(
          `the latency from '${from}' to '${to}' is ${JSON.stringify(durationMs)}: write a number of milliseconds`,
        )
      const [source, target] = [indexes.get(from) as number, indexes.get(to) as number]
      if (isMeasured(durationMs, source, target)) measured[source]?.set(target, durationMs)
    }
  }
  return completed(regions, measured)
}

function isRecord(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}
