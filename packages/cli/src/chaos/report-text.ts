import type { ChaosReport } from '@quorate/cluster/chaos/chaos-report'
import type { RequestCounts } from '@quorate/cluster/chaos/workload'
import { formatInteger } from '@quorate/primitives/quantity'
import { labelled } from '@quorate/reports/output/text-layout'
import { styledAs, verdictWords } from '@quorate/reports/output/verdict-style'

type Report = Pick<ChaosReport, 'protocol' | 'nodes' | 'seed' | 'verdict' | 'properties' | 'faults'>

/** A label and its text. */
export type Row = readonly [string, string]

const minLabelWidth = 21

/** The report on a store or a chain: the verdict, the properties, the faults, and then `moreRows`. */
export function reportText(report: Report, moreRows: readonly Row[], columns: number): string {
  const { protocol, nodes, seed, verdict, properties, faults } = report
  const kinds = [...new Set(faults.map(({ kind }) => kind))].map(
    (kind) => `${faults.filter((fault) => fault.kind === kind).length} ${kind}`,
  )
  const rows: Row[] = [
    ...properties.map(
      ({ name, status, evidence }): Row => [
        `${status === 'not exercised' ? '–' : verdictWords[status][0]} ${name}`,
        evidence,
      ],
    ),
    ['faults', kinds.join(', ') || 'none'],
    ...moreRows,
  ]
  const width = rows.reduce((max, [label]) => Math.max(max, `  ${label}  `.length), minLabelWidth)
  return [
    `${protocol}  ${nodes} ${nodes === 1 ? 'process' : 'processes'}, seed ${seed}`,
    styledAs(verdict, verdictWords[verdict]),
    ...rows.map(([label, text]) => labelled(`  ${label}`, width, text, columns)),
    '',
  ].join('\n')
}

export function countsText({ done, refused, unknown }: RequestCounts): string {
  return `${formatInteger(done)} requests done, ${formatInteger(refused)} refused, ${formatInteger(unknown)} with an unknown outcome`
}
