import { formatInteger } from '@quorate/core/experiments'
import type { ChaosReport } from '@quorate/engines/chaos/chaos-report'
import type { RequestCounts } from '@quorate/engines/chaos/workload'
import type { HistoryReport } from '@quorate/engines/linearizable/history-report'
import { displayNameIn } from '@quorate/engines/output/display-names'
import { labelled } from '@quorate/engines/output/text-layout'
import { styledAs, verdictWords } from '@quorate/engines/output/verdict-style'
import { linearizableText } from '../linearizable/linearizable-text.ts'

export function chaosText(report: ChaosReport, history: HistoryReport, columns: number): string {
  const { protocol, nodes, seed, verdict, properties, faults, requests, pinnedRequests } = report
  const row = (label: string, text: string) => labelled(`  ${label}`, 21, text, columns)
  const kinds = [...new Set(faults.map(({ kind }) => kind))].map(
    (kind) => `${faults.filter((fault) => fault.kind === kind).length} ${kind}`,
  )
  return [
    `${displayNameIn(protocol, protocol)}  ${nodes} ${nodes === 1 ? 'process' : 'processes'}, seed ${seed}`,
    styledAs(verdict, verdictWords[verdict]),
    ...properties.map(({ name, status, evidence }) =>
      row(
        `${status === 'not exercised' ? '–' : verdictWords[status][0]} ${displayNameIn(protocol, name)}`,
        evidence,
      ),
    ),
    row('faults', kinds.join(', ') || 'none'),
    row('to any node', countsText(requests)),
    ...(pinnedRequests.done > 0 ? [row('to a fixed node', countsText(pinnedRequests))] : []),
    report.history ? `\n${linearizableText(history, columns)}` : '',
  ].join('\n')
}

function countsText({ done, refused, unknown }: RequestCounts): string {
  return `${formatInteger(done)} requests done, ${formatInteger(refused)} refused, ${formatInteger(unknown)} with an unknown outcome`
}
