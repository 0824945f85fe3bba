import { styleText } from 'node:util'
import {
  doubtsOf,
  type HistoryReport,
  type Located,
  recordedOf,
  type Verdict,
  whyUnplaced,
} from '@quorate/histories/linearizable/history-report'
import {
  certaintyText,
  contentText,
  shortReason,
  verdictNames,
} from '@quorate/histories/linearizable/report-wording'
import { partName } from '@quorate/histories/readers/history-text'
import { pluralize, secondsText } from '@quorate/primitives/quantity'
import { oneLine } from '@quorate/primitives/usage-error'
import { labelled } from '@quorate/reports/output/text-layout'
import { styledAs } from '@quorate/reports/output/verdict-style'

const labelWidth = 19

function styled(verdict: Verdict): string {
  const name = verdictNames[verdict]
  return verdict === 'linearizable' ? styledAs('held', name) : styledAs(verdict, name)
}

/** One history, for a person to read: the verdict first, then the evidence. */
export function linearizableText(report: HistoryReport, columns: number): string {
  const { file, outcome } = report
  const row = (label: string, text: string) => labelled(`  ${label}`, labelWidth, text, columns)
  const heading = labelled(file, file.length + 2, contentText(report), columns)
  const lines = [
    styleText('bold', file) + heading.slice(file.length),
    `${styled(outcome.verdict)}${shortReason(report)}`,
    ...(outcome.verdict === 'violated' && outcome.unplaced !== undefined
      ? evidence(report, outcome).map(([label, text]) => row(label, text))
      : []),
    ...doubtsOf(report).map((doubt) => row('unless', oneLine(doubt))),
    row('examined', report.examined.text),
    row('searched', searchedText(report)),
    row('certainty', certaintyText(report)),
  ]
  return `${lines.join('\n')}\n`
}

/** Several histories, a line each. */
export function overviewLine(report: HistoryReport, width: number): string {
  const { outcome, file, recorded } = report
  const figures = `${pluralize(recorded.operations.length, 'operation')}, ${pluralize(outcome.states, 'state')}`
  const name = verdictNames[outcome.verdict]
  const padding = ' '.repeat(verdictNames.violated.length - name.length)
  return `${styled(outcome.verdict)}${padding}  ${file.padEnd(width)}  ${figures}${shortReason(report)}\n`
}

function evidence(report: HistoryReport, violated: Located): [string, string][] {
  const { returnLine } = recordedOf(report, violated.unplaced)
  const known = violated.isFirst
    ? 'with it there is none'
    : 'with it, or with a later one, there is none: the limits were reached before it was known which'
  return [
    ['why', oneLine(whyUnplaced(report, violated))],
    [
      'longest prefix',
      `up to the response in line ${returnLine}, which is left out, ${partName(violated.part)} has a linearization of ${pluralize(violated.longestOrder.length, 'operation')}; ${known}`,
    ],
  ]
}

function searchedText({ outcome, seconds }: HistoryReport): string {
  return `${pluralize(outcome.states, 'state')} in ${secondsText(seconds * 1e6, { decimals: seconds < 10 ? 2 : 0 })}`
}
