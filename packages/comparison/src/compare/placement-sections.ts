import { durationText } from '@quorate/primitives/quantity'
import { element, escaped } from '@quorate/reports/diagram/markup'
import { noBreakSpace } from '@quorate/reports/output/text-layout'
import { figures, type Section, table } from '@quorate/reports/pages/page'
import type { Compared } from '../measurements/compared.ts'
import type { Comparison } from '../measurements/comparison.ts'
import { doubtsOf } from './conclusions.ts'
import { lossLegend, lossTable, runnerUpLegend, runnerUpTable, type Table } from './loss-rows.ts'
import { placementPicture } from './placement-picture.ts'
import {
  latencySentences,
  leaderSentence,
  regionWarnings,
  searchSentence,
  survivalSentence,
} from './region-sentences.ts'

/** A wider table of round trips cannot be read. */
const maxLocations = 12

/** The beginning of a page about one log's placement: its picture, what each loss costs, and the alternatives. */
export function placementSections(comparison: Comparison): Section[] {
  const column = comparison.protocols[0] as Compared
  const sentences = [
    ...regionWarnings(comparison),
    ...doubtsOf(comparison),
    ...survivalSentence(comparison, column),
    ...leaderSentence(comparison, column),
    ...latencySentences(comparison, column),
    ...searchSentence(comparison),
  ]
  const summary = element(
    'div',
    {},
    sentences
      .map((sentence) =>
        element('p', {}, escaped(sentence.replace(/(?<=\d) (?=m?s\b)/g, noBreakSpace))),
      )
      .join(''),
  )
  const others = runnerUpTable(comparison)
  return [
    { title: 'The placement', text: '', content: figures([placementPicture(comparison), summary]) },
    {
      title: 'What a loss costs',
      text: lossLegend(column),
      content: tableOf('Losses', lossTable(column)),
    },
    ...(others
      ? [
          {
            title: 'Other placements',
            text: runnerUpLegend,
            content: tableOf('Other placements', others),
          },
        ]
      : []),
    ...roundTripSection(comparison),
  ]
}

const tableOf = (label: string, [head, ...rows]: Table) => table(label, head, rows)

function roundTripSection({ assumptions: { roundTripsMs } }: Comparison): Section[] {
  const locations = Object.keys(roundTripsMs)
  if (locations.length > maxLocations) return []
  const rows = locations.map((from) => [
    from,
    ...locations.map((to) => durationText(roundTripsMs[from]?.[to] ?? Number.NaN)),
  ])
  return [
    {
      title: 'Round trips',
      text: 'The network’s round trips between these locations.',
      content: table('Round trips', ['', ...locations], rows),
    },
  ]
}
