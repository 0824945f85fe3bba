import { styleText } from 'node:util'
import { type Answer, answersOf } from '@quorate/incentives/job/answers'
import { type Finding, findingsOf } from '@quorate/incentives/job/findings'
import type { IncentivesReport } from '@quorate/incentives/job/incentives-report'
import { cutShortText } from '@quorate/incentives/job/incentives-wording'
import { pluralize } from '@quorate/primitives/quantity'
import { shortPhrases, shortText } from '@quorate/reports/output/summary'
import { maxSummaryLines } from '@quorate/reports/output/summary-text'
import { labelledCommand, wrapped } from '@quorate/reports/output/text-layout'
import { styledAs } from '@quorate/reports/output/verdict-style'
import { withNpx } from '../output/with-npx.ts'

const marks = { violated: '×', inconclusive: '…' } as const

/** From the fullest form of the text to the shortest: the length of its lists, and whether it has blank lines. */
const forms = [8, 4, 3, 2, 1].flatMap((maxItems) =>
  [true, false].map((hasGaps) => ({ maxItems, hasGaps })),
)

/** A question and its answer, which are printed as soon as the search has the answer. */
export function answerText({ question, answer, verdict }: Answer, columns: number): string {
  const mark = verdict ? `${marks[verdict]} ` : ''
  const text = paragraph(`${question} ${mark}${answer}`, columns).join('\n')
  return verdict
    ? styledAs(verdict, text)
    : styleText('bold', question) + text.slice(question.length)
}

/** What follows the answers, in the fullest form with which the whole report fits on one screen. */
export function limitsText(report: IncentivesReport, columns: number): string {
  const answers = answersOf(report).flatMap((answer) => answerText(answer, columns).split('\n'))
  const candidates = forms.map(({ maxItems, hasGaps }) =>
    paragraphsOf(report, columns, maxItems)
      .filter((lines) => lines.length > 0)
      .flatMap((lines) => (hasGaps ? ['', ...lines] : lines)),
  )
  const fitting = candidates.find((lines) => answers.length + lines.length <= maxSummaryLines)
  return `${(fitting ?? candidates.at(-1) ?? []).join('\n')}\n`
}

/** A command stays on one line, so that it can be copied. */
export function commandLine(command: string, indent: number): string {
  return labelledCommand('', indent, withNpx(command), Number.POSITIVE_INFINITY)
}

function paragraphsOf(report: IncentivesReport, columns: number, maxItems: number): string[][] {
  const [finding, ...others] = findingsOf(report)
  const { notTried } = report
  const limits = [
    cutShortText(report),
    notTried.length > 0 &&
      `Another attack may do better. Not tried: ${shortPhrases(notTried, maxItems)}.`,
  ]
  const more = others.length > 0 ? `${pluralize(others.length, 'more finding')}, ` : ''
  return [
    finding ? findingLines(finding, columns, maxItems) : [],
    limits.flatMap((text) => (text ? paragraph(text, columns) : [])),
    paragraph(`Add --details for ${more}each attack and all figures.`, columns),
  ]
}

function findingLines(
  { title, sentences, commands }: Finding,
  columns: number,
  maxItems: number,
): string[] {
  const explanation = shortText(sentences[0] ?? '', maxItems + 1)
  // If a finding has a run, an answer has already given its title.
  const text = commands.length > 0 ? `${explanation} To see it:` : `${title} ${explanation}`
  return [...paragraph(text, columns), ...commands.map((command) => commandLine(command, 2))]
}

/** Further lines are indented, so that paragraphs stay apart without blank lines. */
function paragraph(text: string, columns: number): string[] {
  return wrapped(text, columns - 2).map((line, i) => (i === 0 ? line : `  ${line}`))
}
