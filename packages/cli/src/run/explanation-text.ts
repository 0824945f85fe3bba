import type { Verdict } from '@quorate/protocol-api/contract/verdict'
import type { Explanation } from '@quorate/reports/explanation/explanation'
import { explanationReport } from '@quorate/reports/output/explanation-report'
import { columnsOf } from '@quorate/reports/output/text-layout'
import { withNpx } from '../output/with-npx.ts'

/** The explanation of a violation, with which its report begins. */
export function explanationText(
  explanation: Explanation,
  { columns = columnsOf(process.stdout), ascii = false, verdict = 'violated' as Verdict } = {},
): string {
  const lines = explanationReport(explanation, {
    columns,
    ascii,
    isStyled: true,
    typed: withNpx,
    verdict,
  })
  return `${lines.join('\n')}\n`
}
