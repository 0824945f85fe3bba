import { percentText } from '@quorate/core/base/quantity'
import { minOf } from '@quorate/core/model'
import { maxHashShare, minHashShare } from '@quorate/core/user-chains/incentives/search'
import type { IncentivesReport } from './incentives-report.ts'
import { paceAnswer } from './pace-report.ts'
import { paymentsAnswer } from './payments-report.ts'
import type { ChainViolation } from './violations.ts'

/** One of the three questions with which the report begins. */
export interface Answer {
  readonly question: string
  readonly answer: string
  /** Undefined unless the search broke the chain in a way that concerns this question. */
  readonly verdict: 'violated' | 'inconclusive' | undefined
}

type Failure = ChainViolation['failure']

const failureTexts: { readonly [failure in Failure]: string } = {
  split: 'splits the honest miners for good',
  stopped: 'stops the chain',
  slow: 'makes the chain over ten times too slow',
  fast: 'makes the chain over ten times too fast',
  'failed rule': 'makes a rule fail',
}

const notMeasured = 'This was not measured, because the chain does not keep its pace.'

export function answersOf(report: IncentivesReport): Answer[] {
  const { pace, payments } = report
  const about = (question: string, failures: readonly Failure[], answer: string): Answer => {
    const isMeant = ({ failure }: ChainViolation) => failures.includes(failure)
    const [violation, doubt] = [report.violations.find(isMeant), report.unconfirmed.find(isMeant)]
    const finding = violation ?? doubt
    if (!finding) return { question, answer, verdict: undefined }
    const verdict = violation ? 'violated' : 'inconclusive'
    // Without an attacker, the answer itself says what went wrong.
    if (finding.hashShare === 0) return { question, answer, verdict }
    const text = violation ? violationText(violation) : unconfirmedText(finding)
    if (!failures.includes('slow')) return { question, answer: `${text} ${answer}`, verdict }
    // If honest miners are already far off, the rule is more to blame than the attacker.
    return {
      question,
      answer: pace.steady.outcome === 'kept' ? text : `${answer} ${text}`,
      verdict,
    }
  }
  const untried = report.policy === null || !payments ? '' : ' The time warp was not tried.'
  return [
    about('Does it keep its pace?', ['slow', 'fast', 'stopped'], paceAnswer(pace) + untried),
    about(
      'When does cheating pay?',
      ['failed rule'],
      payments ? cheatingAnswer(report) : notMeasured,
    ),
    about('When is a payment safe?', ['split'], payments ? paymentsAnswer(payments) : notMeasured),
  ]
}

/** Thresholds that are closer than this differ only by the noise of the search. */
const minThresholdGap = 0.02

function cheatingAnswer(report: IncentivesReport): string {
  const only = report.policy === null ? '' : ` Only the policy ${report.policy} was tried.`
  return thresholdsText(report) + only
}

function thresholdsText({ thresholds: { share, income }, curve }: IncentivesReport): string {
  const withShare = (hashShare: number) =>
    `a miner with ${percentText(hashShare, { maxDecimals: 2 })} of the hash power${hashShare === minHashShare ? ', the least that was tried' : ''}`
  if (income !== null && income + minThresholdGap < (share ?? 1)) {
    const later =
      share === null ? 'does not grow' : `grows only from ${percentText(share, { maxDecimals: 2 })}`
    return `Cheating raises the income of ${withShare(income)}, because the whole chain pays more. Its share of the rewards ${later}.`
  }
  const found = [share, income].filter((one) => one !== null)
  if (found.length > 0) return `Cheating pays for ${withShare(minOf(found))}.`
  if (curve.every((point) => point.share))
    return `No attack that was tried pays, with up to ${percentText(maxHashShare, { maxDecimals: 2 })} of the hash power.`
  return 'No attack was found that pays and leaves the chain intact.'
}

/** The violation in one sentence. */
export function violationText({ failure, hashShare }: ChainViolation): string {
  if (hashShare === 0) return 'Honest miners alone lose the pace.'
  return `An attacker with ${percentText(hashShare, { maxDecimals: 2 })} of the hash power ${failureTexts[failure]}.`
}

export function unconfirmedText({ failure, fromHashShare }: ChainViolation): string {
  const seen =
    fromHashShare === 0
      ? 'honest miners alone lose the pace'
      : `an attacker with ${percentText(fromHashShare, { maxDecimals: 2 })} of the hash power ${failureTexts[failure]}`
  return `In the search, ${seen}, but the simulator did not confirm that.`
}
