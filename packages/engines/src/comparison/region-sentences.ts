import type { Compared, Comparison } from '@quorate/core/experiments'
import { listText } from '@quorate/core/model/caption-text'
import { hasBlockLottery, hasClients, lostRegions, time } from './comparison-rows.ts'

/** `2 in Frankfurt, 2 in Washington and 1 in Tokyo`. */
export function countsText(counts: Iterable<readonly [region: string, nodes: number]>): string {
  const parts = Array.from(counts, ([region, nodes]) => `${nodes} in ${region}`)
  return parts.length > 6 ? `spread over ${parts.length} regions` : listText(parts)
}

/** One sentence for each set of regions that some protocols cannot do without. A local network has no region to lose. */
export function regionWarnings(comparison: Comparison): string[] {
  if (comparison.network === 'lan') return []
  const byRegions = new Map<string, string[]>()
  for (const column of comparison.protocols.filter(hasClients)) {
    const vital = lostRegions(comparison).filter(
      (region) => column.regionLoss[region]?.continues === false,
    )
    const key = vital.length > 4 ? `any of ${vital.length} regions` : vital.join(' or ')
    if (vital.length > 0) byRegions.set(key, [...(byRegions.get(key) ?? []), column.title])
  }
  return [...byRegions].map(
    ([regions, titles]) => `The loss of ${regions} halts ${listText(titles)}.`,
  )
}

/** The choice of `place`, and the runners-up. The choice has the mean latency of the table, which is from a longer run. */
export function placementSentences({ placements = [], protocols: [first] }: Comparison): string[] {
  return placements.map(({ regions, leader, meanLatencyMs, worstCase }, rank) => {
    const where = `${countsText(Object.entries(regions))}${leader ? `, led from ${leader}` : ''}`
    const worst = `at worst ${time(worstCase.meanLatencyMs)}, without ${worstCase.lostRegion}`
    return rank === 0
      ? `For ${first?.title}, place ${where}. That survives the loss of any one region. Clients wait ${time(first?.meanLatencyMs ?? meanLatencyMs)} on average, and ${worst}${leader ? ' and with the worst leader' : ''}.`
      : `Runner-up: ${where}: ${time(meanLatencyMs)}; ${worst}.`
  })
}

/** If a protocol survives the loss of any one region, says so, and what the worst such loss costs. */
export function survivalSentence(column: Compared): string[] {
  const { title, regionLoss, meanLatencyMs } = column
  const losses = Object.entries(regionLoss)
  if (losses.length < 2 || losses.some(([, { continues }]) => !continues)) return []
  const worstBy = (figure: 'gapMs' | 'meanLatencyMs') => {
    const [region, loss] = losses.reduce((worst, one) =>
      (one[1][figure] ?? 0) > (worst[1][figure] ?? 0) ? one : worst,
    )
    return `${time(loss[figure] ?? Number.NaN)}, without ${region}`
  }
  const gap = hasBlockLottery(column) ? '' : ` The longest gap is ${worstBy('gapMs')}.`
  return [
    `${title} survives the loss of any one region.${gap} The mean latency goes from ${time(meanLatencyMs)} to at most ${worstBy('meanLatencyMs')}.`,
  ]
}
