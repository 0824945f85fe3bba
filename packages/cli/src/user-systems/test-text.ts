import { join } from 'node:path'
import { pluralize } from '@quorate/core/experiments'
import type { Explanation } from '@quorate/core/explanation/explanation'
import { type CheckedRun, firstViolation } from '@quorate/core/user-systems/index'
import { HostNames } from '@quorate/core/user-systems/results/host-names'
import { logExcerpt } from '@quorate/core/user-systems/results/log-excerpt'
import { columnsOf, labelled, labelledCommand } from '@quorate/engines/output/text-layout'
import { styledAs, verdictWords } from '@quorate/engines/output/verdict-style'
import { exitRows } from '@quorate/engines/user-systems/exit-tally'
import {
  exitsOf,
  type Finding,
  figureRows,
  headline,
  notReplayable,
  propertiesOf,
  propertyRow,
  seedsText,
  sizeText,
  warnings,
} from '@quorate/engines/user-systems/test-summary'
import { withNpx } from '../output/with-npx.ts'
import { explanationText } from '../run/explanation-text.ts'

const labelWidth = 18

/** A test, for a person to read: the explanation of its violation, or else its properties and its figures. */
export function testText(finding: Finding): string {
  const columns = columnsOf(process.stdout)
  const { explanation, storePath } = finding
  const lines = explanation
    ? violationLines(finding, explanation, columns)
    : verdictLines(finding, columns)
  if (storePath) lines.push(row('report', join(storePath, 'report.html'), columns))
  return `${lines.join('\n')}\n`
}

function row(label: string, text: string, columns: number): string {
  return labelled(`  ${label}`, labelWidth, text, columns)
}

function verdictLines(finding: Finding, columns: number): string[] {
  const { shown } = finding
  const { verdict } = shown.report
  return [
    styledAs(verdict, `${verdictWords[verdict]}: ${headline(finding)}`),
    ...propertyLines(shown, propertiesOf(finding), columns),
    ...warnings(finding).map((sentence) => labelled('  !', 4, sentence, columns)),
    ...logLines(shown, columns),
    '',
    ...figureRows(finding).map(([label, text]) => row(label, text, columns)),
  ]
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
    `Found in ${headline(finding)}${isVirtual && isReplayable !== false ? `, trace hash ${shown.run.trace.hash}` : ''}`,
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
