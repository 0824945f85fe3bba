import { styleText } from 'node:util'
import { byteCount, formatInteger, formatNumber, wallTime } from '@quorate/primitives/quantity'
import { blockText } from '@quorate/properties/chain/block-text'
import { unexercisedText } from '@quorate/properties/specification/declared-checks'
import { columnsOf, labelled, labelledCommand, wrapped } from '@quorate/reports/output/text-layout'
import { styledAs, verdictWords } from '@quorate/reports/output/verdict-style'
import type {
  ChainReport,
  Experiment,
  PropertyReport,
  RunReport,
} from '@quorate/simulator/experiments'
import { outcomeOf } from '@quorate/simulator/experiments/verdict/verdict'
import { placementText } from '@quorate/simulator/run/placement-text'
import { transactionNotes } from '@quorate/simulator/run/transaction-notes'
import { histogramLines } from '../output/histogram.ts'
import { withNpx } from '../output/with-npx.ts'
import {
  answerOf,
  answerRows,
  chainRows,
  type Figure,
  faultTexts,
  latencyRows,
  listed,
  rateRows,
  settingsText,
} from './run-figures.ts'

const labelWidth = 15

/** A run in full: the verdict, the evidence, the figures, and the command that repeats it. */
export function runText(
  report: RunReport,
  experiment: Experiment,
  columns = columnsOf(process.stdout),
): string {
  const paragraphs = [
    heading(report, experiment, columns),
    report.properties.map((property) => propertyText(property, columns)),
    figures(report, experiment, columns),
  ]
  const shown = paragraphs.filter((lines) => lines.length > 0)
  return `${shown.map((lines) => lines.join('\n')).join('\n\n')}\n`
}

/** What follows the explanation of a violation: the run in which it was found, without the properties that held. */
export function violatedRunText(
  report: RunReport,
  experiment: Experiment,
  columns = columnsOf(process.stdout),
): string {
  const namesOf = (status: string) =>
    report.properties
      .filter((property) => outcomeOf(property).status === status)
      .map(({ name }) => name)
  const lists = (['violated', 'held'] as const).flatMap((status) => {
    const names = namesOf(status).join(', ')
    return names === '' ? [] : [labelled(`  ${verdictWords[status]}`, labelWidth, names, columns)]
  })
  const lines = [
    ...scenarioLines(report, experiment, columns),
    ...lists,
    ...figures(report, experiment, columns, false),
  ]
  return `${lines.join('\n')}\n`
}

/** The scenario's title, and a line with its protocol and its settings. */
function scenarioLines(report: RunReport, experiment: Experiment, columns: number): string[] {
  const { scenario } = report
  const name = report.protocol
  const world = labelled(name, name.length + 2, settingsText(report, experiment), columns)
  const title = scenario.title === undefined ? [] : wrapped(scenario.title, columns)
  return [...title, styleText('bold', name) + world.slice(name.length)]
}

function heading(report: RunReport, experiment: Experiment, columns: number): string[] {
  const { plan } = experiment
  const because = becauseOf(report)
  const isOutside = report.verdict !== 'held' && report.outside !== undefined
  const where = isOutside ? `, outside the assumptions of ${plan.protocol.title}` : ''
  const { unexercised, chain } = report
  const cause = chain?.state?.appliedTransactions === 0 ? ': no transaction was applied' : ''
  const doubt =
    report.verdict === 'held' && unexercised ? `, but ${unexercisedText(unexercised)}${cause}` : ''
  const [verdict = '', ...more] = wrapped(
    `${verdictWords[report.verdict]}${where}${doubt}${because === undefined ? '' : `: ${because}`}`,
    columns,
  )
  const word = verdictWords[report.verdict]
  return [
    ...scenarioLines(report, experiment, columns),
    styledAs(report.verdict, word) + verdict.slice(word.length),
    ...more.map((line) => `  ${line}`),
    ...transactionNotes(chain?.state).map((note) => labelled('', 2, note, columns)),
  ]
}

/** Why the verdict is not `held`. Only the property's name, if the line of that property says the rest. */
function becauseOf({ because, properties }: RunReport): string | undefined {
  const names = properties.filter(({ held }) => !held).map(({ name }) => name)
  // oxlint-disable-next-line error-text/no-matching -- finds a property's name, whatever the reason says
  return names.find((name) => because?.startsWith(`${name}: `)) ?? because
}

function propertyText(property: PropertyReport, columns: number): string {
  const { name, kind, witness } = property
  const { status, detail } = outcomeOf(property)
  const mark = status === 'not exercised' ? '–' : verdictWords[status].slice(0, 1)
  const label = `  ${mark} ${kind}`
  const { nodes = [], events = [] } = witness ?? {}
  const where = [
    ...(nodes.length > 0 ? [`${named(nodes, 'node')}`] : []),
    ...(events.length > 0 ? [`${named(events, 'event')}`] : []),
  ].join('; ')
  const why = status === 'not exercised' ? `${status}: ${detail}` : detail
  const text = `${name}${why && `: ${why}`}${where === '' ? '' : ` [${where}]`}`
  const lines = labelled(label, labelWidth, text, columns)
  return witness ? styleText('red', label) + lines.slice(label.length) : lines
}

/** `node 1`, `nodes 1 and 2`; without separators of thousands, so that an event can be given to replay. */
function named(numbers: readonly number[], what: string): string {
  const distinct = [...new Set(numbers)]
  return `${what}${distinct.length === 1 ? '' : 's'} ${listed(distinct)}`
}

function figures(
  report: RunReport,
  experiment: Experiment,
  columns: number,
  withLatency = true,
): string[] {
  const { metrics, chain } = report
  const row = (label: string, text: string) => labelled(`  ${label}`, labelWidth, text, columns)
  const rows = (all: readonly Figure[]) => all.map(([label, text]) => row(label, text))
  const { messagesPerDecision } = metrics
  const each =
    messagesPerDecision === null
      ? ''
      : `, ${formatNumber(messagesPerDecision)} per ${answerOf(experiment).each}`
  const speed =
    metrics.eventsPerSecond > 0 ? `, ${formatInteger(metrics.eventsPerSecond)} per second` : ''
  const kinds = faultTexts(experiment).join(', ')
  return [
    ...(report.placement ? [row('nodes', placementText(report.placement))] : []),
    ...rows([...answerRows(report, experiment), ...rateRows(report)]),
    row('messages', `${formatInteger(metrics.messages)}${each}, ${byteCount(metrics.bytes)}`),
    ...(metrics.faults > 0 ? [row('faults', `${formatInteger(metrics.faults)}: ${kinds}`)] : []),
    ...(report.outside ?? []).map((what, i) => row(i === 0 ? 'outside' : '', what)),
    ...requestLines(report).map((line, i) => row(i === 0 ? 'requests' : '', line)),
    ...(report.missed ?? []).map((what, i) => row(i === 0 ? 'missed' : '', what)),
    ...(report.note ? [row('note', report.note)] : []),
    ...(withLatency ? [...rows(latencyRows(report)), ...latencyBars(experiment)] : []),
    ...(chain ? rows(chainRows(chain, experiment)) : []),
    ...(chain?.lastForks.length
      ? [row('forks', 'the latest, with the node that made each block'), ...forkLines(chain)]
      : []),
    row('events', `${formatInteger(metrics.events)} in ${wallTime(metrics.wallSeconds)}${speed}`),
    row('trace hash', report.traceHash),
    labelledCommand('  replay', labelWidth, withNpx(report.replay), columns),
  ]
}

/** With fewer responses than this, each bar would stand for one or two. */
const minForHistogram = 20

function latencyBars({ latency }: Experiment): string[] {
  if (latency.count < minForHistogram) return []
  return histogramLines(latency.ranges()).map((line) => ' '.repeat(labelWidth) + line)
}

/** The last forks as a drawing: the chain runs down on the left, stale blocks hang to the right. */
function forkLines(chain: ChainReport): string[] {
  const indent = ' '.repeat(labelWidth)
  const name = (block: { block: string; miner: number }) =>
    `${blockText(block.block)} of ${block.miner}`
  const heightWidth = formatInteger(chain.height).length
  const lines: string[] = []
  let previous: number | undefined
  for (const { height, chain: winner, stale } of chain.lastForks) {
    const margin = indent + ' '.repeat(heightWidth)
    if (previous !== undefined && height > previous + 1) lines.push(`${margin}  ┊`)
    previous = height
    const kept = winner ? `■ ${name(winner)}` : '? still open'
    const [first, ...rest] = stale
    const hanging = first ? `──□ ${name(first)}` : ''
    lines.push(
      `${indent}${formatInteger(height).padStart(heightWidth)}  ${kept.padEnd(19)}${hanging}`,
    )
    for (const block of rest) lines.push(`${margin}  │${''.padEnd(18)}└─□ ${name(block)}`)
  }
  return lines
}

/** The row with the library's call. It is not wrapped, since a line end within a string would break it. */
export function libraryText(call: string): string {
  return `${'  library'.padEnd(labelWidth)}${call}\n`
}

const maxRequestRows = 10

/** The outcomes of the scripted requests. A repeating one may have been sent hundreds of times. */
function requestLines({ requests = [] }: RunReport): string[] {
  const more = requests.length - maxRequestRows
  return [...requests.slice(0, maxRequestRows), ...(more > 0 ? [`and ${more} more`] : [])]
}
