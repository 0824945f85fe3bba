import { join } from 'node:path'
import { textDiagram } from '@quorate/core/diagram'
import { pluralize } from '@quorate/core/experiments'
import { addAll } from '@quorate/core/model'
import { type CheckedRun, diagramOfTest, firstViolation } from '@quorate/core/user-systems/index'
import {
  columnsOf,
  labelled,
  labelledCommand,
  shortened,
} from '@quorate/engines/output/text-layout'
import { styledAs, verdictWords } from '@quorate/engines/output/verdict-style'
import {
  evidenceRows,
  type Finding,
  figureRows,
  headline,
  lastLines,
  modelSentences,
  planRows,
  propertyRow,
  sizeText,
  warnings,
  withoutRuntimeFrames,
} from '@quorate/engines/user-systems/test-summary'
import { diagramColumns } from '../counterexample/counterexample-text.ts'
import { asTyped } from '../run/run-text.ts'

const labelWidth = 18
const maxPlanRows = 24
const maxMoments = 24
/** More lanes do not fit a terminal. The report has the diagram in any case. */
const maxLanes = 7
const maxLogColumns = 300

export function testText(finding: Finding): string {
  const columns = columnsOf(process.stdout)
  const row = (label: string, text: string) => labelled(`  ${label}`, labelWidth, text, columns)
  const command = (label: string, text: string) =>
    labelledCommand(`  ${label}`, labelWidth, asTyped(text), columns)
  const timed = (rows: readonly string[][]) =>
    rows.map(([time = '', text = '']) => row(time.padStart(labelWidth - 4), text))
  const { shown, shrunk } = finding
  const { report } = shown
  const lines = [styledAs(report.verdict, `${verdictWords[report.verdict]}: ${headline(finding)}`)]
  for (const property of report.properties) {
    const [name, status, why] = propertyRow(property)
    const gap = status.startsWith('–') ? '  not exercised: ' : property.detail ? ': ' : '  '
    lines.push(labelled(`  ${status[0]}`, 4, name + gap + why, columns))
  }
  addAll(lines, [
    ...timed(evidenceRows(shown)),
    ...warnings(shown).map((sentence) => labelled('  !', 4, sentence, columns)),
    ...logLines(shown),
    '',
    ...figureRows(finding).map(([label, text]) => row(label, text)),
  ])
  if (finding.isReplayable) lines.push(command('replay', finding.replay))
  if (shrunk) {
    const violation = firstViolation(shrunk.report)
    addAll(lines, [
      '',
      row(
        'shrunk',
        `${sizeText(shown)} → ${sizeText(shrunk)}, in ${pluralize(shrunk.runs, 'run')}${shrunk.isMinimal ? '' : '; not yet minimal, see --shrink-seconds'}`,
      ),
      ...timed(planRows(shrunk.run, maxPlanRows)),
      row('', `× ${violation?.detail ?? violation?.name}`),
      ...modelSentences(shrunk).map((sentence) => row('', `${sentence}.`)),
      ...(finding.shrunkReplay ? [command('replay', finding.shrunkReplay)] : []),
    ])
    const diagram = diagramOfTest(shrunk, maxMoments)
    if (diagram.moments.length > 0 && diagram.lanes.length <= maxLanes)
      addAll(lines, ['', ...textDiagram(diagram, { columns: diagramColumns(process.stdout) }), ''])
  }
  if (finding.storePath) lines.push(row('report', join(finding.storePath, 'report.html')))
  return `${lines.join('\n')}\n`
}

function logLines({ run, report }: CheckedRun): string[] {
  const [silent] = report.silentNodes
  const node = run.nodes.get(silent?.node ?? report.properties.find((one) => one.node)?.node ?? '')
  if (!node) return []
  const lines = lastLines(withoutRuntimeFrames(node.log))
  if (lines.length === 0) return [`    ${node.name} wrote nothing to standard error.`]
  return [
    `    The end of ${node.name}’s standard error:`,
    ...lines.map((line) => `    │ ${shortened(line, maxLogColumns)}`),
  ]
}
