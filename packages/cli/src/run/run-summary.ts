import { formatNumber, pluralize } from '@quorate/primitives/quantity'
import { unexercisedText } from '@quorate/properties/specification/declared-checks'
import { examined, statusOf } from '@quorate/protocol-api/contract/verdict'
import { type SummaryItem, type SummaryOf, shortList } from '@quorate/reports/output/summary'
import { cutAtWord } from '@quorate/reports/output/text-layout'
import type { Experiment, PropertyReport, RunReport } from '@quorate/simulator/experiments'
import { outcomeOf } from '@quorate/simulator/experiments/verdict/verdict'
import { transactionNotes } from '@quorate/simulator/run/transaction-notes'
import { notTriedRows } from './not-tried.ts'
import {
  answerOf,
  answerRows,
  chainRows,
  type Figure,
  faultTexts,
  latencyRows,
  rateRows,
  settingsText,
} from './run-figures.ts'

/** A row gets about one line for each item that a list may have, and at least two lines. */
const lengthPerItem = 62

/** A run that held, on one screen. */
export function runSummary(report: RunReport, experiment: Experiment): SummaryOf {
  const { plan } = experiment
  const { unexercised, chain, scenario, metrics } = report
  const cause = chain?.state?.appliedTransactions === 0 ? ': no transaction was applied' : ''
  const doubt = unexercised ? `, but ${unexercisedText(unexercised)}${cause}` : ''
  const title = scenario.title === undefined ? [] : [scenario.title]
  return (maxItems) => {
    const clipped = (text: string) => cutAtWord(text, Math.max(maxItems, 2) * lengthPerItem)
    const rows = [
      ...figuresOf(report, experiment),
      ...listRow('faults', faultTexts(experiment), Math.max(maxItems, 3)),
      ...listRow('outside', report.outside, maxItems),
      ...listRow('missed', report.missed, maxItems),
      ...listRow('requests', report.requests, maxItems),
      ...listRow('note', report.note === undefined ? [] : [report.note], maxItems),
    ].map(
      ([label, text]): Figure => [label.charAt(0).toUpperCase() + label.slice(1), clipped(text)],
    )
    return {
      verdict: report.verdict,
      headline: `${report.protocol} passed one run (${settingsText(report, experiment)})${doubt}`,
      notes: [...title, ...transactionNotes(chain?.state)].map(clipped),
      groups: [{ items: propertyItems(report.properties, maxItems) }],
      rows: [...rows, ...notTriedRows([plan], metrics.faults > 0)],
      footer: [
        'One run is a sample, not a proof. To try many seeds, use quorate sweep.',
        'Add --details for every property and figure, or --open to watch the run.',
      ],
    }
  }
}

function listRow(label: string, items: readonly string[] = [], maxItems: number): Figure[] {
  return items.length === 0 ? [] : [[label, shortList(items, maxItems)]]
}

/** The figures that are left to `--details`. */
const minorFigures = ['propagation', 'difficulty']

/** The figures that share a row with the one before them, each with the words that introduce it there. */
const joinedFigures: { readonly [label: string]: string } = {
  '': '; ',
  ran: ' in ',
  unanswered: '; ',
  reorg: '; reorg: ',
}

function figuresOf(report: RunReport, experiment: Experiment): Figure[] {
  const { chain, metrics } = report
  const { messagesPerDecision: messages } = metrics
  const isCounted = messages !== null && ['log', 'chain'].includes(experiment.plan.protocol.shape)
  const cost: Figure[] = isCounted
    ? [['', `${formatNumber(messages)} messages per ${answerOf(experiment).each}`]]
    : []
  const all = [
    ...answerRows(report, experiment),
    ...cost,
    ...rateRows(report),
    ...latencyRows(report),
    ...(chain ? chainRows(chain, experiment) : []),
  ]
  const rows: [string, string][] = []
  for (const [label, text] of all.filter(([label]) => !minorFigures.includes(label))) {
    const [last, joint] = [rows.at(-1), joinedFigures[label]]
    if (last && joint !== undefined) last[1] += joint + text
    else rows.push([label, text])
  }
  return rows
}

/** One item for the properties that the run has exercised, and one for each reason why it has not exercised others. */
function propertyItems(properties: readonly PropertyReport[], maxItems: number): SummaryItem[] {
  const held: string[] = []
  const others = new Map<string, string[]>()
  for (const property of properties) {
    const { status, detail } = outcomeOf(property)
    const how = status === 'held' ? property.examined?.isWeak && 'barely exercised' : status
    const why = `${how} (${detail})`
    if (how) others.set(why, [...(others.get(why) ?? []), property.name])
    else held.push(property.name)
  }
  const reasons = [...others].map(([why, names]) => `${shortList(names, maxItems)}: ${why}`)
  const shown = reasons.slice(0, maxItems + 1)
  const rest = [...others.values()].slice(shown.length).flat()
  if (rest.length > 0) shown.push(`${pluralize(rest.length, 'other')}: not or barely exercised`)
  const passed = examined(held.length, 'property', 'properties')
  const text = `${passed.text}: ${shortList(held, maxItems)}`
  return [
    ...(held.length > 0 ? [{ status: statusOf({ examined: passed }), text }] : []),
    ...shown.map((reason) => ({ status: 'not exercised', text: reason }) as const),
  ]
}
