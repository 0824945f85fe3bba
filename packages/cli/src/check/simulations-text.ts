import { styleText } from 'node:util'
import { formatInteger, pluralize } from '@quorate/core/experiments'
import type { CheckReport } from '@quorate/engines/check/check-report'
import { labelled } from '@quorate/engines/output/text-layout'

/** What a check's simulations have done, if none failed. */
export function simulationLines({ simulations }: CheckReport, columns: number): string[] {
  if (!simulations) return []
  const { runs, cutShort, undecided, events, neededNodes, refused, transactions } = simulations
  const applied = transactions ? `, ${pluralize(transactions.applied, 'applied transaction')}` : ''
  const onPurpose = refused?.onPurpose
    ? `, of which checkParameters refused ${formatInteger(refused.onPurpose)}`
    : ''
  const exempt = `no progress was demanded while node ${neededNodes.join(', or ')} was down or Byzantine, since the others do not try to take over`
  const unfinished = `${pluralize(cutShort, 'run')} took too much work, so ${cutShort === 1 ? 'it was' : 'they were'} cut short and checked only for safety`
  return [
    `${styleText('bold', 'Simulations')} (they find bugs, but prove nothing)`,
    labelled('', 2, `${pluralize(runs, 'run')}, ${pluralize(events, 'event')}${applied}`, columns),
    ...(refused
      ? [
          labelled(
            '',
            2,
            `${pluralize(refused.runs, 'more run')} could not start${onPurpose}. One reason: ${refused.because}`,
            columns,
          ),
        ]
      : []),
    ...(cutShort === 0 ? [] : [labelled('', 2, unfinished, columns)]),
    ...(undecided === 0
      ? []
      : [
          labelled(
            '',
            2,
            `the history of ${pluralize(undecided, 'run')} was too hard to check for linearizability`,
            columns,
          ),
        ]),
    ...(neededNodes.length === 0 ? [] : [labelled('', 2, exempt, columns)]),
  ]
}
