import { styleText } from 'node:util'
import { formatInteger, pluralize } from '@quorate/primitives/quantity'
import { unexercisedText } from '@quorate/properties/specification/declared-checks'
import { maxOf } from '@quorate/protocol-api'
import { labelled, labelledCommand, wrapped } from '@quorate/reports/output/text-layout'
import { styledAs, verdictWords } from '@quorate/reports/output/verdict-style'
import { sizeText } from '@quorate/simulator/experiments'
import type { SweepResult } from '@quorate/simulator/sweep/sweep'
import {
  columnsOfSweep,
  coverageTitle,
  evidenceRows,
  figureText,
  intervalsText,
  missedRateRows,
  missedRateText,
  missedRateTitle,
  rateSentences,
  shareText,
} from '@quorate/simulator/sweep/sweep-columns'
import { placementRows } from '@quorate/simulator/sweep/sweep-placements'
import { outOfMemory } from '@quorate/simulator/sweep/task'
import {
  type CrashedRun,
  type FailureReport,
  type PointReport,
  SweepPlan,
  type SweepReport,
  seedsText,
} from '@quorate/simulator/sweep-rows'
import { linesNeverRunText } from '@quorate/user-code/loader/lines-never-run'
import { withNpx } from '../output/with-npx.ts'
import { drawnRanges } from '../run/drawn-text.ts'
import { explanationText } from '../run/explanation-text.ts'
import { libraryCall } from '../run/library-call.ts'
import { maxCommandLength } from '../run/shrunk-text.ts'

const widest = 120
const labelWidth = 9

/** A sweep in full: a line for each point, then the failures. */
export function sweepText(report: SweepResult, columns: number): string {
  const width = Math.min(columns, widest)
  const drawn = drawnRanges(report.sweep)
  const blocks = [
    ...(report.explanation ? [explanationText(report.explanation, { columns }).trimEnd()] : []),
    [head(report), ...verdictLines(report), ...doubtLines(report, width)].join('\n'),
    ...(report.note ? [wrapped(`Note that ${report.note}.`, width).join('\n')] : []),
    ...evidenceBlocks(report),
    ...coverageBlocks(report, width),
    ...(drawn === '' ? [] : [wrapped(`Each seed draws: ${drawn}.`, width).join('\n')]),
    ...(report.faultKinds
      ? [wrapped(`Injected faults: ${report.faultKinds.join(', ')}.`, width).join('\n')]
      : []),
    pointLines(report, columns).join('\n'),
    ...missedRateBlocks(report, width),
    ...placementBlocks(report, width),
    ...rateBlocks(report, width),
    wrapped(intervalsText(report), width).join('\n'),
    ...failureBlocks(report, width),
    ...crashBlocks(report, width),
  ]
  return `${blocks.join('\n\n')}\n`
}

function head({ sweep, points, plannedRuns, doneRuns, complete, hash }: SweepReport): string {
  const runs = complete
    ? pluralize(doneRuns, 'run')
    : `${formatInteger(doneRuns)} of ${formatInteger(plannedRuns)} runs so far`
  const what =
    points.length === 1
      ? seedsText(sweep.seeds)
      : `${formatInteger(points.length)} points, each with ${seedsText(sweep.seeds)}`
  const { protocol } = sweep.scenario
  return `${styleText('bold', protocol)}: ${runs}, ${what} (sweep ${hash})`
}

function verdictLines({ verdicts, failed, doneRuns, sweep, unexercised }: SweepReport): string[] {
  const lines = (['held', 'violated', 'inconclusive'] as const)
    .filter((verdict) => verdicts[verdict] > 0)
    .map((verdict) => {
      const word = styledAs(verdict, verdictWords[verdict])
      return `  ${word}  ${formatInteger(verdicts[verdict])}${verdict === 'held' && unexercised ? `, but ${unexercisedText(unexercised)}` : ''}`
    })
  const expected = sweep.scenario.expect
  if (expected)
    lines.push(
      `  as expected (${expected.verdict})  ${formatInteger(doneRuns - failed)} of ${formatInteger(doneRuns)}`,
    )
  return lines
}

/** Says why a complete sweep is inconclusive. */
function doubtLines({ because, complete }: SweepReport, width: number): string[] {
  if (because === undefined || !complete) return []
  return [
    labelled(
      `  ${styledAs('inconclusive', verdictWords.inconclusive)}  `,
      4,
      `as a whole: ${because}`,
      width,
    ),
  ]
}

function evidenceBlocks(report: SweepReport): string[] {
  const rows = evidenceRows(report)
  if (rows.length === 0) return []
  const nameWidth = maxOf(rows.map(([name]) => name.length))
  const lines = rows.map(([name, runs]) => `  ${name.padEnd(nameWidth)}   ${runs}`)
  return [[styleText('bold', 'Reached'), ...lines].join('\n')]
}

function coverageBlocks(report: SweepReport, width: number): string[] {
  const lines = linesNeverRunText(report.linesNeverRun ?? {}).map((text) =>
    labelled('  ', 4, text, width),
  )
  return lines.length === 0 ? [] : [[styleText('bold', coverageTitle(report)), ...lines].join('\n')]
}

/** A table, if it fits the width; else the figures of each point below each other. */
function pointLines(report: SweepReport, width: number): string[] {
  const columns = columnsOfSweep(report)
  const heads = ['', 'held', ...columns.map(({ title }) => title)]
  const rows = report.points.map((point) => [
    point.label || 'all runs',
    heldText(point),
    ...columns.map((column) => figureText(point, column)),
  ])
  const widths = heads.map((name, i) =>
    maxOf(
      rows.map((row) => row[i]?.length ?? 0),
      name.length,
    ),
  )
  const line = (cells: readonly string[]) =>
    `  ${cells.map((cell, i) => cell.padEnd(widths[i] ?? 0)).join('   ')}`.trimEnd()
  const total = widths.reduce((sum, each) => sum + each + 3, 0)
  if (total <= width) return [styleText('bold', line(heads)), ...rows.map(line)]
  const nameWidth = maxOf(heads.map((name) => name.length)) + 4
  return rows.flatMap(([label = '', ...cells]) => [
    `  ${styleText('bold', label)}`,
    ...cells.map((cell, i) => `    ${(heads[i + 1] ?? '').padEnd(nameWidth)}${cell}`),
  ])
}

function missedRateBlocks(report: SweepReport, width: number): string[] {
  const lines = missedRateRows(report).flatMap(({ text, replay }) => [
    labelled('  ', 2, text, width),
    labelledCommand('    replay', labelWidth + 4, withNpx(replay), width),
  ])
  if (lines.length === 0) return []
  return [
    [styleText('bold', missedRateTitle), ...wrapped(missedRateText, width), ...lines].join('\n'),
  ]
}

function placementBlocks(report: SweepReport, width: number): string[] {
  const lines = placementRows(report).map(([label, nodes]) =>
    labelled('  ', 4, `${label}: ${nodes}`, width),
  )
  return lines.length === 0
    ? []
    : [[styleText('bold', 'Regions of the nodes'), ...lines].join('\n')]
}

function rateBlocks(report: SweepReport, width: number): string[] {
  const lines = rateSentences(report).map((sentence) => labelled('  ', 4, sentence, width))
  return lines.length === 0
    ? []
    : [[styleText('bold', 'Judged by their rate'), ...lines].join('\n')]
}

function heldText({ verdicts }: PointReport): string {
  return verdicts ? shareText(verdicts.held) : '–'
}

function failureBlocks(report: SweepReport, width: number): string[] {
  const { failures, failed } = report
  if (failed === 0) return []
  const listed = failed === failures.length ? '' : '; the first of each kind at each point'
  const plan = new SweepPlan(report.sweep)
  return [
    `${styleText('bold', pluralize(failed, 'failure'))}${listed}`,
    ...failures.map((failure) => failureLines(plan, failure, width).join('\n')),
  ]
}

function failureLines(plan: SweepPlan, failure: FailureReport, width: number): string[] {
  const { point, run, seed, because, replay, shrunk } = failure
  const at = plan.points[point]?.label
  const call = libraryCall(plan.givenOf(run), plan.sweep.drawSettings === true)
  const lines = [
    labelled(`  × seed ${seed}${at ? `, ${at}` : ''}: `, 4, because, width),
    labelledCommand('    replay', labelWidth + 4, withNpx(replay), width),
    ...(call.length <= maxCommandLength ? ['    library'.padEnd(labelWidth + 4) + call] : []),
  ]
  if (!shrunk) return lines
  const how = shrunk.smallest ? '' : ', not yet minimal'
  return [
    ...lines,
    labelled(
      '    shrunk',
      labelWidth + 4,
      `${sizeText(shrunk.from)} → ${sizeText(shrunk.to)}${how}`,
      width,
    ),
    shrunk.replay.length <= maxCommandLength
      ? labelledCommand('    replay', labelWidth + 4, withNpx(shrunk.replay), width)
      : labelled(
          '',
          labelWidth + 4,
          'its scenario is long: run it again as above with --shrunk smallest.yaml',
          width,
        ),
  ]
}

/** At most this many crashed runs are shown; the JSON document has all. */
const crashesTold = 5

function crashBlocks({ crashed }: SweepReport, width: number): string[] {
  const told = crashed
    .slice(0, crashesTold)
    .map((crash) =>
      [
        crashText(crash),
        labelledCommand('    replay', labelWidth + 4, withNpx(crash.replay), width),
      ].join('\n'),
    )
  if (crashed.length <= crashesTold) return told
  return [...told, `${pluralize(crashed.length, 'run')} without a result in all; --json has each`]
}

function crashText({ message, inProtocol }: CrashedRun): string {
  if (inProtocol) return `${styledAs('violated', 'error in the protocol')}: ${message}`
  if (message === outOfMemory) return `${styledAs('inconclusive', 'a run did not end')}: ${message}`
  return `${styledAs('violated', 'internal error')}, please report it: ${message.trim()}`
}
