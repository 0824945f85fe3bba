import { styleText } from 'node:util'
import { placedNodesOf } from '@quorate/comparison/compare/placed-nodes'
import type { Compared } from '@quorate/comparison/measurements/compared'
import type { Comparison } from '@quorate/comparison/measurements/comparison'
import { pluralize } from '@quorate/primitives/quantity'
import { capitalize, numberInWords } from '@quorate/protocol-api/text/caption-text'
import { cutAtWord, inColumns, labelled, wrapped } from '@quorate/reports/output/text-layout'
import { styledAs, verdictWords } from '@quorate/reports/output/verdict-style'
import { withNpx } from '../output/with-npx.ts'
import { overviewSentences } from './overview-sentences.ts'
import { overviewTable } from './overview-table.ts'

const maxColumns = 80

/** The default comparison on one screen, for a reader who knows no consensus protocol. */
export function overviewText(comparison: Comparison, columns: number): string {
  const width = Math.min(columns, maxColumns)
  const { nodes, protocols } = comparison
  const ways = capitalize(numberInWords(protocols.length))
  const regions = pluralize(placedNodesOf(comparison).length, 'region')
  const title = `${ways} ways for ${nodes} simulated computers (nodes) in ${regions} to agree on payments`
  const { rows, notes } = overviewTable(comparison)
  const [head = '', ...body] = inColumns([['', ...protocols.map(headOf)], ...rows]).split('\n')
  const paragraphs = [
    [
      ...wrapped(title, width).map((line) => styleText('bold', line)),
      ...protocols.flatMap((column) => failureLine(column, width)),
    ],
    [styleText('bold', head), ...body],
    notes.map((note, index) => labelled(`(${index + 1})`, 4, note, width)),
    overviewSentences(comparison).flatMap((sentence) => wrapped(sentence, width)),
    [nextSteps()],
  ]
  const printed = paragraphs.filter((lines) => lines.length > 0)
  return `${printed.map((lines) => lines.join('\n')).join('\n\n')}\n`
}

/** Marks the column of a protocol whose figures cannot be trusted. */
function headOf({ title, verdict }: Compared): string {
  return verdict === 'held' ? title : `${verdictWords[verdict].slice(0, 1)} ${title}`
}

/** One line, so that the overview fits a screen. `--details` has the whole reason. */
function failureLine({ title, verdict, because }: Compared, width: number): string[] {
  if (verdict === 'held') return []
  return [styledAs(verdict, cutAtWord(`${verdictWords[verdict]}: ${title}: ${because}`, width))]
}

function nextSteps(): string {
  return inColumns([
    ['Learn how they work, in 15 minutes:', withNpx('quorate lab')],
    ['Then start a currency of your own:', withNpx('quorate up bitcoin')],
    ['See all figures and assumptions:', withNpx('quorate compare --details')],
  ])
}
