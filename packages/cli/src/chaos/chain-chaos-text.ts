import type { ChainChaosReport } from '@quorate/cluster/chaos/chain-report'
import { durationText, formatInteger, pluralize } from '@quorate/primitives/quantity'
import { countsText, type Row, reportText } from './report-text.ts'

export function chainChaosText(report: ChainChaosReport, columns: number): string {
  const { requests, chain } = report
  const { height, finalisedHeight, intervalMs } = chain
  const final =
    finalisedHeight > 0 ? `final up to ${formatInteger(finalisedHeight)}` : 'no final block'
  const interval = `target interval ${durationText(intervalMs)}`
  const rows: Row[] = [['chain', `height ${formatInteger(height)}, ${final}, ${interval}`]]
  if (finalisedHeight > 0) rows.push(['undone final blocks', reversalsText(chain)])
  if (requests.done + requests.refused + requests.unknown > 0)
    rows.push(['transactions', countsText(requests)])
  return reportText(report, rows, columns)
}

function reversalsText(chain: ChainChaosReport['chain']): string {
  const { reversals, finalTransactions, finalityNotCheckedBecause: because } = chain
  if (reversals.length === 0)
    return because ? `none, but this is not guaranteed, because ${because}` : 'none'
  const counts = reversals.map(({ undoneFinalBlocks }) => undoneFinalBlocks)
  const total = counts.reduce((sum, count) => sum + count)
  const { count, undone } = finalTransactions
  return [
    `${formatInteger(total)} in ${pluralize(counts.length, 'reorg')}, summed over the nodes.`,
    count > 0 &&
      `The undone blocks had ${formatInteger(undone)} of the ${pluralize(count, 'transaction')} that clients saw become final.`,
    because && `This is not a violation, because ${because}.`,
  ]
    .filter(Boolean)
    .join(' ')
}
