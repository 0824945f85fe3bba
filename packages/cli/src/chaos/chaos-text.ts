import type { ChaosReport } from '@quorate/cluster/chaos/chaos-report'
import type { HistoryReport } from '@quorate/histories/linearizable/history-report'
import { linearizableText } from '../linearizable/linearizable-text.ts'
import { countsText, type Row, reportText } from './report-text.ts'

export function chaosText(report: ChaosReport, history: HistoryReport, columns: number): string {
  const { requests, pinnedRequests } = report
  const rows: Row[] = [['to any node', countsText(requests)]]
  if (pinnedRequests.done > 0) rows.push(['to a fixed node', countsText(pinnedRequests)])
  const evidence = report.history ? `\n${linearizableText(history, columns)}` : ''
  return reportText(report, rows, columns) + evidence
}
