import { detailSections, summaryPage } from '@quorate/reports/pages/summary-page'
import { version } from '@quorate/user-code/version'
import type { CheckReport } from '../check-report.ts'
import type { CheckSubject } from '../check-subject.ts'
import { checkDetails } from './check-details.ts'
import { checkSummary } from './check-summary.ts'

/** The HTML report of a check that has no counterexample. */
export function checkPage(report: CheckReport, subject: CheckSubject, command: string): string {
  return summaryPage(
    (maxItems) => checkSummary(report, subject, maxItems),
    detailSections(checkDetails(report, subject)),
    `Quorate ${version}; ${command}`,
  )
}
