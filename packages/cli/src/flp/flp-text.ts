import { styleText } from 'node:util'
import { describeStep, type Step } from '@quorate/model-checker'
import { formatInteger, formatNumber, pluralize, wallTime } from '@quorate/primitives/quantity'
import { shortened } from '@quorate/primitives/shortened-text'
import { addAll, maxOf } from '@quorate/protocol-api'
import { columnsOf, labelled, labelledCommand, wrapped } from '@quorate/reports/output/text-layout'
import { styledAs, verdictWords } from '@quorate/reports/output/verdict-style'
import type {
  CoinReport,
  FlpReport,
  InitialReport,
  ScheduleReport,
  StageReport,
  StepsToDecide,
} from '@quorate/teaching/flp'

const labelWidth = 15
/** How many stages are shown at the beginning, and how many at the end. */
const firstStages = 9
const lastStages = 3
/** At most this many characters of a step are shown. */
const maxStepLength = 100

/** Explains the theorem's result for one protocol as text. */
export function flpText(report: FlpReport, columns = columnsOf(process.stdout)): string {
  const paragraphs = [
    heading(report, columns),
    violationLines(report, columns),
    initialLines(report),
    stageLines(report, columns),
    report.schedule ? scheduleLines(report, report.schedule, columns) : [],
    waysAround(report, columns),
  ]
  const shown = paragraphs.filter((lines) => lines.length > 0)
  return `${shown.map((lines) => lines.join('\n')).join('\n\n')}\n`
}

function heading(report: FlpReport, columns: number): string[] {
  const { protocol, nodes, seed, verdict, schedule, wallSeconds } = report
  const word = verdictWords[verdict]
  const because =
    verdict === 'held' && schedule
      ? `${formatInteger(schedule.steps)} steps in which every message is eventually received, nobody crashes and nobody decides`
      : report.because
  const [first = '', ...more] = wrapped(`${word}: ${because}`, columns)
  return [
    `${styleText('bold', 'flp')}  ${protocol}, ${nodes} processes, seed ${seed}, in ${wallTime(wallSeconds)}`,
    styledAs(verdict, word) + first.slice(word.length),
    ...more.map((line) => `  ${line}`),
  ]
}

function violationLines({ violation }: FlpReport, columns: number): string[] {
  if (!violation) return []
  return [
    title(
      `The steps that lead there, where the processes propose ${violation.proposals.join(', ')}`,
    ),
    ...violation.path.map((step, i) => labelled(numbered(i), 10, stepText(step), columns)),
  ]
}

function initialLines({ initial, start }: FlpReport): string[] {
  if (initial.length === 0) return []
  const width = maxOf(initial.map(({ proposals }) => proposals.join(' ').length))
  return [
    title('Initial configurations (lemma 2): what is proposed, and what can be decided'),
    ...initial.map((one, index) => {
      const proposals = one.proposals.join(' ').padEnd(width)
      const here = index === start ? '   ← the schedule begins here' : ''
      return `  ${proposals}   ${valencyText(one)}${here}`
    }),
  ]
}

function valencyText({ valency, stepsToDecide }: InitialReport): string {
  if (valency === 'unknown') return 'nothing was found'
  return openText(stepsToDecide)
}

/** `0 in 12 steps, 1 in 24`. */
function openText(stepsToDecide: StepsToDecide): string {
  const found = Object.entries(stepsToDecide).filter(([, steps]) => steps !== null)
  return found
    .map(([value, steps], i) => `${value} in ${i === 0 ? pluralize(steps ?? 0, 'step') : steps}`)
    .join(', ')
}

function stageLines({ stages }: FlpReport, columns: number): string[] {
  if (stages.length === 0) return []
  const lines = [
    title(
      'The schedule (theorem 1), with the values that can still be decided and the steps that each needs',
    ),
  ]
  const skipped = stages.length - firstStages - lastStages
  let step = 0
  for (const [index, stage] of stages.entries()) {
    const events = [...stage.before, ...(stage.event ? [stage.event] : [])]
    if (skipped <= 0 || index < firstStages || index >= firstStages + skipped)
      addAll(lines, stageText(stage, step, columns))
    else if (index === firstStages)
      lines.push(`      ┊   ${pluralize(skipped, 'more stage')}: --json has them all`)
    step += events.length
  }
  const legend =
    '* the oldest pending event of the process whose turn it is; the steps before it keep the configuration bivalent'
  return [...lines, ...wrapped(legend, columns - 2).map((line) => `  ${line}`)]
}

function stageText(stage: StageReport, stepsBefore: number, columns: number): string[] {
  const { process, before, event, stepsToDecide } = stage
  const last = event ? stepText(event) : `nothing waits for process ${process}`
  const open = `${last}   [${openText(stepsToDecide)}]`
  const index = stepsBefore + before.length
  return [
    ...before.map((step, i) => labelled(numbered(stepsBefore + i), 10, stepText(step), columns)),
    labelled(`${numbered(index)} *`, 10, open, columns),
  ]
}

/** The number of the step at this index of a schedule. */
function numbered(index: number): string {
  return `  ${formatInteger(index + 1).padStart(5)}`
}

/** A step in one line; certificates and the like are cut short. */
function stepText(step: Step): string {
  return shortened(describeStep(step), maxStepLength)
}

function scheduleLines(report: FlpReport, schedule: ScheduleReport, columns: number): string[] {
  const row = (label: string, text: string) => labelled(`  ${label}`, labelWidth, text, columns)
  const { steps, received, timeouts, pending, oldestPendingSteps } = schedule
  const { longestWaitSteps, longestTimerSteps } = schedule
  const waiting =
    pending === 0
      ? 'none waits now'
      : `${pluralize(pending, 'message')} wait now, the oldest for ${pluralize(oldestPendingSteps, 'step')}`
  const ends = Object.entries(schedule.witnesses).map(
    ([value, path]) => `${value} after ${pluralize(path.length, 'step')}`,
  )
  return [
    row(
      'steps',
      `${formatInteger(steps)} in ${pluralize(report.stages.length, 'stage')}: ${pluralize(received, 'message')} received, ${pluralize(timeouts, 'timer')} fired`,
    ),
    row(
      'fairness',
      `no message waited more than ${pluralize(longestWaitSteps, 'step')}, and no timer more than ${formatInteger(longestTimerSteps)}; ${waiting}`,
    ),
    row(
      'taken by',
      schedule.stepsOfProcess.map((taken, i) => `${i}: ${formatInteger(taken)}`).join(', '),
    ),
    row('at the end', `some process can still decide ${ends.join(', and ')}`),
  ]
}

function waysAround({ bounded, coins, protocol }: FlpReport, columns: number): string[] {
  const lines: string[] = []
  if (bounded) {
    const { verdict, decisions, virtualSeconds, because, replay } = bounded
    const how =
      verdict === 'held'
        ? `all ${decisions} processes decide within ${formatNumber(virtualSeconds * 1000)} ms`
        : because
    lines.push(
      title('With bounded delays'),
      `  ${verdict === 'held' ? '✓' : '×'} ${protocol}: ${how}`,
      labelledCommand('    replay', labelWidth, replay, columns),
    )
  }
  if (coins) addAll(lines, [...(lines.length > 0 ? [''] : []), ...coinLines(coins, columns)])
  return lines
}

function coinLines(coins: CoinReport, columns: number): string[] {
  const { protocol, nodes, runs, decided, steps, openSteps, rounds } = coins
  const row = (label: string, text: string) => labelled(`  ${label}`, labelWidth, text, columns)
  const span = ({ mean, most }: { mean: number; most: number }) =>
    `${formatNumber(mean)} on average, ${formatInteger(most)} at most`
  return [
    title('With randomisation, against the same adversary'),
    `  ${decided === runs ? '✓' : '×'} ${protocol}, ${nodes} processes: all decide in ${formatInteger(decided)} of ${pluralize(runs, 'run')}`,
    row('  open for', `${span(openSteps)}, in steps`),
    row('  decided by', `${span(steps)}, in steps`),
    row('  rounds', span(rounds)),
  ]
}

function title(text: string): string {
  return styleText('bold', text)
}
