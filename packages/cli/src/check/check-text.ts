import type { FoundCounterexample } from '@quorate/protocol-checker/check-counterexample'
import type { CheckReport } from '@quorate/protocol-checker/check-report'
import type { CheckSubject } from '@quorate/protocol-checker/check-subject'
import { checkDetails } from '@quorate/protocol-checker/presentation/check-details'
import { checkSummary } from '@quorate/protocol-checker/presentation/check-summary'
import { detailsText } from '@quorate/reports/output/details'
import { fullSummaryText, summaryText } from '@quorate/reports/output/summary-text'
import { columnsOf, wrapped } from '@quorate/reports/output/text-layout'
import { explanationText } from '../run/explanation-text.ts'
import { foundText } from './found-text.ts'
import { stallLines } from './stall-text.ts'

const fairRunText =
  'A fair run has no further faults: messages arrive, timers fire in turn, and clients retry. Crashed nodes restart, except those that the protocol must do without.'

const detailsHint = 'Add --details to see each configuration, property and parameter.'

/**
 * A check, for a person to read: the explanation of a violation, or else the summary.
 * @param typed the words of the command that was run
 */
export function checkText(
  report: CheckReport,
  subject: CheckSubject,
  found: FoundCounterexample | undefined,
  typed: readonly string[],
  hasDetails: boolean,
): string {
  const columns = columnsOf(process.stdout)
  if (!found?.explanation) {
    const summary = (hasDetails ? fullSummaryText : summaryText)((maxItems) => {
      const { footer, ...rest } = checkSummary(report, subject, maxItems)
      const hasHint = !hasDetails && report.verdict !== 'violated'
      return { ...rest, footer: hasHint ? [...footer, detailsHint] : footer }
    })
    return summary + (hasDetails ? detailsText(checkDetails(report, subject), columns) : '')
  }
  const isStall = report.properties.some(
    ({ kind, held, undecided }) => kind === 'liveness' && !held && !undecided,
  )
  // After a violation, what the other searches had seen until then is of no interest.
  const paragraphs = [
    [explanationText(found.explanation, { columns, verdict: report.verdict }).trimEnd()],
    [
      ...wrapped(foundText(report, subject), columns),
      ...(isStall && found.replay.kind === 'counterexample' ? wrapped(fairRunText, columns) : []),
    ],
    stallLines(report, subject, typed, columns),
  ]
  const printed = paragraphs.filter((lines) => lines.length > 0)
  return `${printed.map((lines) => lines.join('\n')).join('\n\n')}\n`
}
