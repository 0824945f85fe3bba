import { formatInteger, percentText, pluralize } from '@quorate/primitives/quantity'
import type { IncentivesReport } from './incentives-report.ts'
import { cheatingAnswer } from './incentives-wording.ts'
import { paceAnswer } from './pace-report.ts'
import { paymentsAnswer } from './payments-report.ts'
import type { ChainViolation, Question } from './violations.ts'

/** One of the questions with which the report begins. */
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

/** The later blocks of a run may cost more than the first. */
const spareBudget = 1.25

const lostPace = 'This was not measured, because the chain does not keep its pace.'
const overBudget =
  'The rules are too costly to answer this within the budget: raise --budget-factor.'

export function answersOf(report: IncentivesReport): Answer[] {
  const questions = Object.keys(questionTexts) as Question[]
  return [...forkChoiceAnswers(report), ...questions.map((question) => answerTo(question, report))]
}

/** If a branch with less work can win, the report says so before its three answers. */
export function forkChoiceAnswers({ lessWork }: IncentivesReport): Answer[] {
  if (!lessWork) return []
  const { blocks, undoneBlocks, workShare } = lessWork
  const share = Math.min(99, Math.round(100 * workShare))
  const answer = `No: a branch with less work can win. The rule head left a branch of ${pluralize(undoneBlocks, 'block')} for a branch of ${pluralize(blocks, 'block')} that had ${share < 1 ? 'under 1' : share}% as much work.`
  return [{ question: 'Does the most work win?', answer, verdict: undefined }]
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
      : [
          finding,
          isUnanswered && question === 'cheating' ? overBudget : measuredText(question, report),
        ]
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
  if (!finding) return [honest, isUnanswered ? unansweredPaceText(report) : paceAttacksText(report)]
  // If honest miners are already far off, the rule is more to blame than the attacker.
  return pace.steady.outcome === 'kept' ? [finding] : [honest, finding]
}

function unansweredPaceText({ paceAttacks, budgetFactor }: IncentivesReport): string {
  const { periodBlocks = 0, periods = 0, neededPeriods = 0 } = paceAttacks?.horizon ?? {}
  if (periods >= neededPeriods) return overBudget
  const missing = periods > 0 ? neededPeriods / periods : 2
  const factor = Number(
    (budgetFactor * 2 ** Math.ceil(Math.log2(spareBudget * missing))).toPrecision(3),
  )
  const covered =
    periods < 1 ? 'less than one period' : `only ${pluralize(Math.floor(periods), 'period')}`
  return `The budget covered ${covered} of the difficulty rule (${formatInteger(periodBlocks)} blocks each), and an attack on the pace may take ${neededPeriods}: try --budget-factor ${factor}.`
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
  return report.payments ? paymentsAnswer(report.payments, report.budgetFactor) + ties : ''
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
