import { join } from 'node:path'
import { pluralize } from '@quorate/primitives/quantity'
import type { Explanation } from '@quorate/reports/explanation/explanation'
import { detailsText } from '@quorate/reports/output/details'
import { fullSummaryText, summaryText } from '@quorate/reports/output/summary-text'
import { columnsOf, labelled, labelledCommand } from '@quorate/reports/output/text-layout'
import { type CheckedRun, firstViolation } from '@quorate/system-tester'
import { exitRows } from '@quorate/system-tester/job/exit-tally'
import { testDetails } from '@quorate/system-tester/job/test-details'
import {
  exitsOf,
  type Finding,
  notReplayable,
  propertyRow,
  seedsText,
  sizeText,
  subjectText,
  warnings,
} from '@quorate/system-tester/job/test-finding'
import { testSummary } from '@quorate/system-tester/job/test-summary'
import { HostNames } from '@quorate/system-tester/results/host-names'
import { logExcerpt } from '@quorate/system-tester/results/log-excerpt'
import { withNpx } from '../output/with-npx.ts'
import { explanationText } from '../run/explanation-text.ts'

const labelWidth = 18

/** A test, for a person to read: the explanation of its violation, or else its summary. */
export function testText(finding: Finding, hasDetails: boolean): string {
  const columns = columnsOf(process.stdout)
  const { explanation, storePath, shown } = finding
  const page = storePath && join(storePath, 'report.html')
  const details = hasDetails ? detailsText(testDetails(finding), columns) : ''
  if (explanation) {
    const lines = violationLines(finding, explanation, columns)
    return `${[...lines, ...(page ? [row('report', page, columns)] : [])].join('\n')}\n${details}`
  }
  const more = [
    page && `Report: ${page}`,
    !hasDetails && `${page ? 'or add' : 'Add'} --details`,
  ].filter(Boolean)
  const summary = (hasDetails ? fullSummaryText : summaryText)((maxItems) => {
    const { footer, ...rest } = testSummary(finding, maxItems)
    return { ...rest, footer: more.length > 0 ? [...footer, more.join(', ')] : footer }
  })
  const log = shown.report.verdict === 'held' && !hasDetails ? [] : logLines(shown, columns)
  return summary + (log.length > 0 ? `\n${log.join('\n')}\n` : '') + details
}

function row(label: string, text: string, columns: number): string {
  return labelled(`  ${label}`, labelWidth, text, columns)
}

/** The figures of a violated run say little about its bug, and are left to the HTML report and the JSON. */
function violationLines(finding: Finding, explanation: Explanation, columns: number): string[] {
  const { shown, shrunk, seeds, isVirtual, isReplayable } = finding
  const first = firstViolation(shown.report)
  const others = shown.report.properties.filter(
    (one) => one.verdict === 'violated' && one !== first,
  )
  // The explanation already has the half-open connections, and the log of a node that has failed.
  const told = warnings(finding, shown.run.failure ? 'exceptions' : 'half-open')
  const why = finding.interrupted ? 'since it was interrupted' : 'see --shrink-seconds'
  const unfinished = shrunk?.isMinimal ? '' : `; not yet minimal, ${why}`
  return [
    explanationText(explanation, { columns }),
    `Found in ${subjectText(finding)}${isVirtual && isReplayable !== false ? `, trace hash ${shown.run.trace.hash}` : ''}`,
    ...propertyLines(shown, others, columns),
    ...told.map((sentence) => labelled('  !', 4, sentence, columns)),
    ...(finding.services.length > 0 ? [row('services', finding.services.join(' '), columns)] : []),
    ...exitRows(exitsOf(finding)).map(([label, text]) => row(label, text, columns)),
    ...(seeds.length > 1 ? [row('seeds', seedsText(finding), columns)] : []),
    ...(shrunk
      ? [
          row(
            'shrunk',
            `${sizeText(shown)} → ${sizeText(shrunk)}, in ${pluralize(shrunk.runs, 'run')}${unfinished}`,
            columns,
          ),
        ]
      : []),
    ...(!isVirtual || isReplayable === false
      ? [row('replay', notReplayable(finding), columns)]
      : []),
    ...(isReplayable && explanation.command !== finding.replay
      ? [labelledCommand('  whole run', labelWidth, withNpx(finding.replay), columns)]
      : []),
  ]
}

function propertyLines(
  { run }: CheckedRun,
  properties: CheckedRun['report']['properties'],
  columns: number,
): string[] {
  return properties.map((property) => {
    const [name, status, why] = propertyRow(property, run)
    const gap = status.startsWith('–') ? '  not exercised: ' : property.detail ? ': ' : '  '
    return labelled(`  ${status[0]}`, 4, name + gap + why, columns)
  })
}

function logLines({ run, report }: CheckedRun, columns: number): string[] {
  const [silent] = report.silentNodes
  const node = run.nodes.get(silent?.node ?? report.properties.find((one) => one.node)?.node ?? '')
  if (!node) return []
  return logExcerpt(new HostNames(run).of(node.name), node.log, run.connections !== undefined).map(
    (line) => labelled('', 4, line, columns),
  )
}
