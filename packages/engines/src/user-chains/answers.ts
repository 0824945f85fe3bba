import { percentText } from '@quorate/core/base/quantity'
import { pluralize } from '@quorate/core/experiments'
import type { IncentivesReport } from './incentives-report.ts'
import { cheatingAnswer } from './incentives-wording.ts'
import { paceAnswer } from './pace-report.ts'
import { paymentsAnswer } from './payments-report.ts'
import type { ChainViolation, Question } from './violations.ts'

/** One of the three questions with which the report begins. */
export interface Answer {
  readonly question: string
  readonly answer: string
  /** Undefined unless the search broke the chain, or its budget was too small for an answer. */
  readonly verdict: 'violated' | 'inconclusive' | undefined
}

export const questionTexts: { readonly [question in Question]: string } = {
  pace: 'Does it keep its pace?',
  cheating: 'When does cheating pay?',
  payments: 'Can a payment be undone?',
}

const failureTexts: { readonly [failure in ChainViolation['failure']]: string } = {
  split: 'splits the honest miners for good',
  stopped: 'stops the chain',
  slow: 'makes the chain over ten times too slow',
  fast: 'makes the chain over ten times too fast',
  'failed rule': 'makes a rule fail',
}

const lostPace = 'This was not measured, because the chain does not keep its pace.'
const overBudget =
  'The rules are too costly to answer this within the budget: raise --budget-factor.'

export function answersOf(report: IncentivesReport): Answer[] {
  return (Object.keys(questionTexts) as Question[]).map((question) => answerTo(question, report))
}

/** An answer depends only on the steps up to its own, so it can be printed before the report is complete. */
export function answerTo(question: Question, report: IncentivesReport): Answer {
  const isMeant = (one: ChainViolation) => one.question === question
  const [violations, doubt] = [report.violations.filter(isMeant), report.unconfirmed.find(isMeant)]
  const finding = violations.map(violationText).join(' ') || (doubt && unconfirmedText(doubt))
  const isUnanswered = report.unanswered.includes(question)
  const sentences =
    question === 'pace'
      ? paceSentences(report, finding, isUnanswered)
      : [finding, isUnanswered ? overBudget : measuredText(question, report)]
  return {
    question: questionTexts[question],
    answer: sentences.filter(Boolean).join(' '),
    verdict:
      violations.length > 0 ? 'violated' : doubt || isUnanswered ? 'inconclusive' : undefined,
  }
}

function paceSentences(
  report: IncentivesReport,
  finding: string | undefined,
  isUnanswered: boolean,
) {
  const { pace } = report
  const honest = paceAnswer(pace)
  // Without an attacker, the answer itself says what went wrong.
  if (pace.steady.lost) return [honest]
  if (!finding) return [honest, isUnanswered ? overBudget : paceAttacksText(report)]
  // If honest miners are already far off, the rule is more to blame than the attacker.
  return pace.steady.outcome === 'kept' ? [finding] : [honest, finding]
}

/** What the attacks on the pace have achieved, if none has broken it. */
function paceAttacksText({ paceAttacks, policy }: IncentivesReport): string {
  const { tried = 0, fastest } = paceAttacks ?? {}
  const only = policy === null ? '' : ` Only the policy ${policy} was tried, and no time warp.`
  if (fastest)
    return `The best attack that we found makes blocks come ${fastest.speed.toFixed(1)} times too fast, with ${percentText(fastest.hashShare)} of the hash power.${only}`
  if (tried === 0) return 'The rules did not react to false timestamps.'
  if (policy !== null)
    return `The policy ${policy} did not break the pace. The time warp was not tried.`
  const attacks =
    tried === 1
      ? 'The one attack that we tried did not break'
      : `None of the ${pluralize(tried, 'attack')} that we tried broke`
  return `${attacks} the pace, except that a majority can slow any chain down.`
}

function measuredText(question: Question, report: IncentivesReport): string {
  if (report.pace.steady.lost) return lostPace
  if (question === 'cheating') return cheatingAnswer(report)
  const ties = report.gamma > 0 ? ' These chances are for γ = 0.' : ''
  return report.payments ? paymentsAnswer(report.payments) + ties : ''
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
