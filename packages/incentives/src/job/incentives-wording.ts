import { formatInteger, percentText } from '@quorate/primitives/quantity'
import type { Metric } from '../attacks/revenue.ts'
import { maxHashShare, minHashShare } from '../attacks/thresholds.ts'
import type { BestRevenue, IncentivesReport } from './incentives-report.ts'
import { hasConstantDifficulty } from './pace-report.ts'

// The sentences about cheating that the terminal and the page share.

export const metricNames = { share: 'share of the rewards', income: 'income per time' } as const

const shareText = (hashShare: number) => percentText(hashShare, { maxDecimals: 2 })

/** Thresholds that are closer than this differ only by the noise of the search. */
const minThresholdGap = 0.02

export function cheatingAnswer(report: IncentivesReport): string {
  const only = report.policy === null ? '' : ` Only the policy ${report.policy} was tried.`
  return thresholdsText(report) + only
}

function thresholdsText(report: IncentivesReport): string {
  const { share, income } = report.thresholds
  const from = (metric: Metric) =>
    `from ${shareText(report.thresholds[metric] as number)} of the hash power${precisionText(report, metric)}`
  if (income !== null && income + minThresholdGap < (share ?? 1)) {
    const later =
      share === null
        ? 'No attack that we tried raises its share of the rewards.'
        : `Its share of the rewards grows from ${shareText(share)}.`
    return `The best attack that we found raises a miner’s income ${from('income')}, because the whole chain pays more. ${later}`
  }
  if (share !== null)
    return `The best attack that we found pays ${from(income !== null && income < share ? 'income' : 'share')}.`
  if (isChainIntact(report))
    return `No attack that we tried pays, with up to ${shareText(maxHashShare)} of the hash power.`
  return 'No attack that we tried pays and leaves the chain intact.'
}

const isChainIntact = ({ violations, unconfirmed }: IncentivesReport) =>
  [...violations, ...unconfirmed].every(({ fromHashShare }) => fromHashShare > maxHashShare)

/** How far below the threshold the attack's true threshold may lie. */
function precisionText({ thresholds, attacks }: IncentivesReport, metric: Metric): string {
  if (thresholds[metric] === minHashShare) return ' (the least that was tried)'
  const losesAt = attacks[metric]?.losesAt
  return losesAt ? ` (and loses at ${shareText(losesAt)})` : ' (and perhaps with less)'
}

/** What the search assumed about the network. */
export function gammaText({ gamma }: IncentivesReport): string {
  return `In a tie, ${percentText(gamma, { maxDecimals: 2 })} of the honest miners hear the attacker’s block first (γ = ${gamma}).`
}

export function thresholdText(report: IncentivesReport, metric: Metric): string {
  const { thresholds, settlingBlocks } = report
  const found = thresholds[metric]
  const nothing = isChainIntact(report)
    ? 'nothing found'
    : 'nothing found that leaves the chain intact'
  const result =
    found === null ? nothing : `pays from ${shareText(found)}${precisionText(report, metric)}`
  if (metric === 'share') return result
  if (settlingBlocks === null)
    return 'not measured, because the difficulty did not settle within the budget'
  if (settlingBlocks === 0)
    return hasConstantDifficulty(report.pace)
      ? `${result}; the difficulty does not react to the time between blocks`
      : result
  const time = settlingBlocks === 1 ? 'one block' : `about ${formatInteger(settlingBlocks)} blocks`
  return `${result}, once the difficulty has settled (${time})`
}

export const upperBound =
  'Each answer is about the attacks that were tried. Another attack may succeed more often, or with less hash power.'

const budgetTopics = { pace: 'the pace', cheating: 'cheating', payments: 'payments' } as const

/** Undefined if every search has ended by itself. */
export function cutShortText({ cutShort, budgetFactor }: IncentivesReport): string | undefined {
  if (cutShort.length === 0) return undefined
  const topics = new Intl.ListFormat('en-GB').format(cutShort.map((one) => budgetTopics[one]))
  return `The budget limited the answer${cutShort.length > 1 ? 's' : ''} about ${topics}. --budget-factor ${4 * budgetFactor} tries more attacks, and measures them more precisely.`
}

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
