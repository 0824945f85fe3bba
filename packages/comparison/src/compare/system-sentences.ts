import { durationText } from '@quorate/primitives/quantity'
import { listText } from '@quorate/protocol-api/text/caption-text'
import type { Comparison } from '../measurements/comparison.ts'

/** What the name of each system has set, in the form of the flags that would set the same. */
export function systemDefaultsSentences({ systems = [] }: Comparison): string[] {
  return systems.flatMap(({ name, defaults: { parameters, readFrom } }) => {
    const settings = [
      ...Object.entries(parameters).map(([parameter, value]) => `${parameter}=${value}`),
      ...(readFrom ? [`${readFrom} reads`] : []),
    ]
    return settings.length === 0 ? [] : `The name ${name} sets ${listText(settings)}.`
  })
}

/** A warning for each system whose nodes are further apart than its vendor allows. */
export function roundTripWarnings({ systems = [], placement, assumptions }: Comparison): string[] {
  const locations = [...new Set(placement)]
  const pairs = locations.flatMap((from, i) =>
    locations
      .slice(i)
      .map((to) => ({ from, to, timeMs: assumptions.roundTripsMs[from]?.[to] ?? 0 })),
  )
  const { from, to, timeMs } = pairs.reduce((worst, one) =>
    one.timeMs > worst.timeMs ? one : worst,
  )
  const where = from === to ? `within ${from}` : `between ${from} and ${to}`
  return systems.flatMap(({ name, maxRoundTripMs }) =>
    maxRoundTripMs === undefined || timeMs < maxRoundTripMs
      ? []
      : `The vendor of ${name} does not support this placement. It requires round trips below ${durationText(maxRoundTripMs)} between the nodes, but the round trip ${where} takes ${durationText(timeMs)}.`,
  )
}
