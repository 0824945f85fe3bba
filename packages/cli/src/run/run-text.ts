import { styleText } from 'node:util'
import { percentText, secondsText } from '@quorate/core/base/quantity'
import { blockText } from '@quorate/core/checkers/chain/block-text'
import { unexercisedText } from '@quorate/core/checkers/specification/declared-checks'
import type { ChainReport, Experiment, PropertyReport, RunReport } from '@quorate/core/experiments'
import {
  byteCount,
  formatInteger,
  formatNumber,
  pluralize,
  timeSpan,
  wallTime,
} from '@quorate/core/experiments'
import { outcomeOf } from '@quorate/core/experiments/verdict/verdict'
import { addAll } from '@quorate/core/model'
import { defaultDelayBound } from '@quorate/core/simulator/network/synchrony'
import { difficultyRangeText } from '@quorate/core/user-chains/pace/pace-text'
import { entriesText } from '@quorate/core/user-chains/state/state-words'
import { columnsOf, labelled, labelledCommand, wrapped } from '@quorate/engines/output/text-layout'
import { transactionNotes } from '@quorate/engines/output/transaction-notes'
import { styledAs, verdictWords } from '@quorate/engines/output/verdict-style'
import { placementText } from '@quorate/engines/run/placement-text'
import { histogramLines } from '../output/histogram.ts'
import { withNpx } from '../output/with-npx.ts'

const labelWidth = 15

/** A run, for a person to read: the verdict, the evidence, the figures, and the command that repeats it. */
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
function scenarioLines(report: RunReport, { plan }: Experiment, columns: number): string[] {
  const { scenario } = report
  const parts = [
    `${pluralize(report.nodes, 'node')} on ${plan.network.name === 'file' ? 'a custom network' : plan.network.name}`,
    ...synchronyWords(plan),
    ...(scenario.chaos ? ['chaos'] : []),
    ...(report.byzantine ? [`Byzantine ${report.byzantine.join(' ')}`] : []),
    `seed ${report.seed}`,
  ]
  const name = report.protocol
  const world = labelled(name, name.length + 2, parts.join(', '), columns)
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

/** The network's timing in words, if the scenario sets it. */
function synchronyWords({ scenario, synchrony, network }: Experiment['plan']): string[] {
  if (scenario.synchrony === undefined) return []
  switch (synchrony.kind) {
    case 'partial':
      return [`timely after ${timeSpan(synchrony.gstMicros)}`]
    case 'synchronous': {
      const { delays } = synchrony
      const bound = `Δ = ${timeSpan(defaultDelayBound(network))}`
      const range = delays === 'slow' ? bound : delays === 'fast' ? '0' : `0 or ${bound}`
      return [delays ? `synchronous with delays of ${range}` : synchrony.kind]
    }
    case 'asynchronous':
      return [synchrony.kind]
    case 'measured':
      return []
  }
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

/** `1`, `1 and 2`, `1, 2 and 3`. */
function listed(numbers: readonly number[]): string {
  const last = numbers.at(-1)
  return numbers.length === 1 ? `${last}` : `${numbers.slice(0, -1).join(', ')} and ${last}`
}

function figures(
  report: RunReport,
  experiment: Experiment,
  columns: number,
  withLatency = true,
): string[] {
  const { metrics, chain } = report
  const row = (label: string, text: string) => labelled(`  ${label}`, labelWidth, text, columns)
  const { messagesPerDecision } = metrics
  const each =
    messagesPerDecision === null
      ? ''
      : `, ${formatNumber(messagesPerDecision)} per ${answerOf(experiment).each}`
  const speed =
    metrics.eventsPerSecond > 0 ? `, ${formatInteger(metrics.eventsPerSecond)} per second` : ''
  return [
    ...(report.placement ? [row('nodes', placementText(report.placement))] : []),
    ...answerRows(report, experiment, row),
    ...rateRows(report, row),
    row('messages', `${formatInteger(metrics.messages)}${each}, ${byteCount(metrics.bytes)}`),
    ...(metrics.faults > 0 ? [row('faults', formatInteger(metrics.faults))] : []),
    ...(report.outside ?? []).map((what, i) => row(i === 0 ? 'outside' : '', what)),
    ...requestLines(report).map((line, i) => row(i === 0 ? 'requests' : '', line)),
    ...(report.missed ?? []).map((what, i) => row(i === 0 ? 'missed' : '', what)),
    ...(report.note ? [row('note', report.note)] : []),
    ...(withLatency ? latencyLines(report, experiment, row) : []),
    ...(chain ? [...attackerRows(chain, experiment, row), ...chainLines(chain, row)] : []),
    row('events', `${formatInteger(metrics.events)} in ${wallTime(metrics.wallSeconds)}${speed}`),
    row('trace hash', report.traceHash),
    labelledCommand('  replay', labelWidth, withNpx(report.replay), columns),
  ]
}

type Row = (label: string, text: string) => string

/** The label of the outcome row, and the unit by which messages are divided. */
function answerOf({ plan }: Experiment): { readonly label: string; readonly each: string } {
  switch (plan.protocol.shape) {
    case 'chain':
      return { label: 'blocks', each: 'block' }
    case 'log':
      return { label: 'decisions', each: 'decision' }
    case 'decision':
      return { label: 'decided', each: 'node that decided' }
    case 'none':
      return { label: 'ran', each: 'step' }
  }
}

/** The outcome of the run: how much was decided, or which value, and in what time. */
function answerRows(report: RunReport, experiment: Experiment, row: Row): string[] {
  const { decided, metrics, virtualSeconds, byzantine } = report
  const { label } = answerOf(experiment)
  const time = virtualTime(virtualSeconds)
  switch (experiment.plan.protocol.shape) {
    case 'chain':
    case 'log':
      return [row(label, `${formatInteger(metrics.decisions)} in ${time}`)]
    case 'decision': {
      const all = report.nodes - (byzantine?.length ?? 0)
      const kind = byzantine ? 'correct node' : 'node'
      const values = (decided ?? []).map(({ value, nodes }, i, { length }) => {
        const who = length === 1 ? '' : `: ${listed(nodes)}`
        const by = `${nodes.length} of ${pluralize(all, kind)}${who}`
        return row(i === 0 ? label : '', `'${value}' by ${by}`)
      })
      return [...(values.length > 0 ? values : [row(label, 'nothing')]), row('ran', time)]
    }
    case 'none':
      return [row(label, time)]
  }
}

function rateRows({ rate }: RunReport, row: Row): string[] {
  if (!rate) return []
  const { offeredPerSecond, completedPerSecond, clients, reached, remark } = rate
  const figures = `${formatNumber(offeredPerSecond)} requests per second offered, ${formatNumber(completedPerSecond)} completed, with ${pluralize(clients, 'client')}`
  return [
    row('rate', reached ? figures : `not reached: ${figures}`),
    ...(remark ? [row('', remark)] : []),
  ]
}

function virtualTime(seconds: number): string {
  return `${timeSpan(Math.round(seconds * 1_000_000))} of virtual time`
}

/** With fewer responses than this, each bar would stand for one or two. */
const minForHistogram = 20

function latencyLines({ metrics }: RunReport, { latency }: Experiment, row: Row): string[] {
  const { latencyMs, givenUp, stillWaiting, longestOutageMs } = metrics
  if (!latencyMs) return []
  const { p50, p99, max } = latencyMs
  const figures = `p50 ${formatNumber(p50)} ms, p99 ${formatNumber(p99)} ms, at most ${formatNumber(max)} ms`
  const without = [
    ...(givenUp > 0 ? [`${formatInteger(givenUp)} timed out`] : []),
    ...(stillWaiting > 0
      ? [`at least ${formatInteger(stillWaiting)} still waiting at the end`]
      : []),
  ].join(', ')
  const outage = timeSpan(Math.round((longestOutageMs ?? 0) * 1000))
  const rows = [
    row('outage', `${outage}, the longest time without any answer`),
    row('latency', figures),
    ...(without === '' ? [] : [row('unanswered', without)]),
  ]
  if (latency.count < minForHistogram) return rows
  const indent = ' '.repeat(labelWidth)
  return [...rows, ...histogramLines(latency.ranges()).map((line) => indent + line)]
}

/** What Byzantine miners have gained, next to what honest mining would have given them. */
function attackerRows(chain: ChainReport, { plan, world }: Experiment, row: Row): string[] {
  const miners = [...plan.byzantine.keys()].filter((node) => world.mining.hasMined[node])
  if (miners.length === 0 || chain.height === 0) return []
  const theirShare = (shares: readonly number[]) =>
    percentText(miners.reduce((sum, node) => sum + (shares[node] ?? 0), 0))
  const rewards = chain.rewardShares ? `${theirShare(chain.rewardShares)} of the rewards and ` : ''
  const text = `${rewards}${theirShare(chain.minerShares)} of the chain, with ${theirShare(plan.hashShares)} of the hash power`
  return [row('attacker', text)]
}

function paceRows({ intervalSeconds, difficulty, paceRemark }: ChainReport, row: Row): string[] {
  if (!intervalSeconds) return []
  const { mean, target } = intervalSeconds
  const interval = `${timeSpan(mean * 1_000_000)} on average, and the target is ${timeSpan(target * 1_000_000)}`
  return [
    row('interval', interval),
    ...(difficulty ? [row('difficulty', difficultyRangeText(difficulty))] : []),
    ...(paceRemark ? [row('remark', paceRemark)] : []),
  ]
}

function stateRows({ state }: ChainReport, row: Row): string[] {
  if (!state?.entries) return []
  const { entries, hasMoreKeys } = state
  return [row('state', entriesText(entries, entries.length) + (hasMoreKeys ? ', …' : ''))]
}

function chainLines(chain: ChainReport, row: Row): string[] {
  const { p50, p90, p100 } = chain.propagationSeconds
  const stale = `${percentText(chain.staleRate)} of ${pluralize(chain.blocks, 'block')}`
  const depth = chain.maxReorgDepth
  const lines = [
    ...stateRows(chain, row),
    ...paceRows(chain, row),
    row('stale', stale),
    row('reorg', depth === 0 ? 'none' : `at most ${pluralize(depth, 'block')} deep`),
  ]
  if (p100 > 0) {
    const times = `50% of nodes in ${secondsText(p50 * 1e6)}, 90% in ${secondsText(p90 * 1e6)}, all in ${secondsText(p100 * 1e6)}`
    lines.push(row('propagation', times))
  }
  if (chain.finalised) {
    const { height, afterSeconds } = chain.finalised
    const after = timeSpan(Math.round(afterSeconds.p50 * 1_000_000))
    lines.push(
      row('finalised', `${pluralize(height, 'block')}, a median of ${after} after their proposal`),
    )
  }
  if (chain.lastForks.length > 0)
    addAll(lines, [
      row('forks', 'the latest, with the node that made each block'),
      ...forkLines(chain),
    ])
  return lines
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

const maxRequestRows = 10

/** The row with the library's call. It is not wrapped, since a line end within a string would break it. */
export function libraryText(call: string): string {
  return `${'  library'.padEnd(labelWidth)}${call}\n`
}

/** The outcomes of the scripted requests. A repeating one may have been sent hundreds of times. */
function requestLines({ requests = [] }: RunReport): string[] {
  const more = requests.length - maxRequestRows
  return [...requests.slice(0, maxRequestRows), ...(more > 0 ? [`and ${more} more`] : [])]
}
