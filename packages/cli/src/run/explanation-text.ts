import type { Explanation } from '@quorate/core/explanation/explanation'
import type { Verdict } from '@quorate/core/model/verdict'
import { explanationReport } from '@quorate/engines/output/explanation-report'
import { columnsOf } from '@quorate/engines/output/text-layout'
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
