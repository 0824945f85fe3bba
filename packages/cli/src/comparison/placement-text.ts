import { styleText } from 'node:util'
import { doubtsOf } from '@quorate/comparison/compare/conclusions'
import {
  lossLegend,
  lossTable,
  runnerUpLegend,
  runnerUpTable,
  type Table,
} from '@quorate/comparison/compare/loss-rows'
import {
  latencySentences,
  leaderSentence,
  placementHeadline,
  searchSentence,
  survivalSentence,
} from '@quorate/comparison/compare/region-sentences'
import type { Compared } from '@quorate/comparison/measurements/compared'
import type { Comparison } from '@quorate/comparison/measurements/comparison'
import { columnWidths } from '@quorate/primitives/column-widths'
import { wrapped } from '@quorate/reports/output/text-layout'

/**
 * The paragraphs about where the first protocol's nodes are, and what each loss costs.
 * @param warning the lines that say which losses halt it
 * @param maxLosses with more losses than this, only the worst of each kind is shown
 */
export function placementParagraphs(
  comparison: Comparison,
  warning: readonly string[],
  width: number,
  maxLosses: number,
): string[] {
  const column = comparison.protocols[0] as Compared
  const linesOf = (sentences: readonly string[]) => sentences.flatMap((one) => wrapped(one, width))
  const others = runnerUpTable(comparison)
  return [
    [
      ...linesOf([placementHeadline(comparison)]).map((line) => styleText('bold', line)),
      ...warning,
      ...linesOf([
        ...doubtsOf(comparison),
        ...survivalSentence(comparison, column),
        ...leaderSentence(comparison, column),
        ...searchSentence(comparison),
      ]),
    ],
    linesOf(latencySentences(comparison, column)),
    [...placementTable(lossTable(column, maxLosses), width), ...linesOf([lossLegend(column)])],
    ...(others ? [[...placementTable(others, width), ...linesOf([runnerUpLegend])]] : []),
  ].map((lines) => lines.join('\n'))
}

const minNameWidth = 16

/** Only the first column wraps, so that a figure stays with its unit. */
function placementTable(table: Table, width: number): string[] {
  const [nameWidth = 0, ...widths] = columnWidths(table).map((longest) => 2 + longest)
  const room = Math.max(minNameWidth, width + 2 - widths.reduce((sum, one) => sum + one, 0))
  const firstWidth = Math.min(nameWidth, room)
  return table.flatMap(([name = '', ...cells], index) => {
    const [first = '', ...more] = wrapped(name, firstWidth - 2)
    const line =
      `${first} `.padEnd(firstWidth) +
      cells.map((cell, i) => cell.padEnd(widths[i] as number)).join('')
    return [
      index === 0 ? styleText('bold', line.trimEnd()) : line.trimEnd(),
      ...more.map((rest) => `  ${rest}`),
    ]
  })
}
