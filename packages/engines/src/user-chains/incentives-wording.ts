import { percentText } from '@quorate/core/base/quantity'
import { formatInteger } from '@quorate/core/experiments'
import type { Metric } from '@quorate/core/user-chains/incentives/revenue'
import { settlingProbeBlocks } from '@quorate/core/user-chains/pace/settling'
import type { BestRevenue, IncentivesReport } from './incentives-report.ts'

// The sentences about cheating that the terminal and the page share.

export const metricNames = { share: 'share of the rewards', income: 'income per time' } as const

/** What the search assumed about the network. */
export function gammaText({ gamma }: IncentivesReport): string {
  return `In a tie, ${percentText(gamma, { maxDecimals: 2 })} of the honest miners hear the attacker’s block first (γ = ${gamma}).`
}

export function thresholdText(report: IncentivesReport, metric: Metric): string {
  const { thresholds, settlingBlocks, curve } = report
  const found = thresholds[metric]
  const isComplete = curve.every(({ share }) => share)
  const nothing = isComplete ? 'nothing found' : 'nothing found that leaves the chain intact'
  const result = found === null ? nothing : `pays from ${percentText(found, { maxDecimals: 2 })}`
  if (metric === 'share') return result
  if (settlingBlocks === null)
    return `not measured: the difficulty does not settle within ${formatInteger(settlingProbeBlocks)} blocks`
  if (settlingBlocks === 0)
    return `${result}; the difficulty does not react to the time between blocks`
  const time = settlingBlocks === 1 ? 'one block' : `about ${formatInteger(settlingBlocks)} blocks`
  return `${result}, once the difficulty has settled (${time})`
}

export const upperBound =
  'A threshold is an upper bound: a strategy that was not tried may pay with less.'

export const curveCaption =
  'What the best attack earns, and how much more that is than honest mining. Income is a share of what all miners would earn if they were honest:'

/** How much more than honest mining a revenue is, as a share of that. */
export const gainOf = (revenue: number, honest: number) => revenue / honest - 1

export function curveRows({ curve }: IncentivesReport): string[][] {
  const cell = (best: BestRevenue | null, honest: number) => {
    if (!best) return '–'
    if (!best.pays) return 'no gain'
    const gain =
      honest > 0 ? ` (+${percentText(gainOf(best.value, honest), { significantDigits: 2 })})` : ''
    return `${percentText(best.value, { decimals: 2 })}${gain}`
  }
  return [
    ['hash power', 'honest', metricNames.share, metricNames.income],
    ...curve.map(({ hashShare, honest, share, income }) => [
      percentText(hashShare, { maxDecimals: 2 }),
      percentText(honest, { maxDecimals: 1 }),
      cell(share, honest),
      cell(income, honest),
    ]),
  ]
}
