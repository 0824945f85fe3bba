import { styleText } from 'node:util'
import { assumptionRows, throughputRows } from '@quorate/comparison/compare/assumption-rows'
import {
  comparisonRows,
  loadRows,
  mainRows,
  type RowGroup,
} from '@quorate/comparison/compare/comparison-rows'
import { conclusions, leftOutSentences } from '@quorate/comparison/compare/conclusions'
import { nodesText, placedNodesOf } from '@quorate/comparison/compare/placed-nodes'
import { placementAdvice } from '@quorate/comparison/compare/placement-hints'
import { isAboutPlacement, regionWarnings } from '@quorate/comparison/compare/region-sentences'
import { systemDefaultsSentences } from '@quorate/comparison/compare/system-sentences'
import type { Comparison } from '@quorate/comparison/measurements/comparison'
import {
  byteCount,
  durationText,
  percentText,
  pluralize,
  wallTime,
} from '@quorate/primitives/quantity'
import { visibleText } from '@quorate/primitives/visible-text'
import { maxOf } from '@quorate/protocol-api'
import { labelled, wrapped } from '@quorate/reports/output/text-layout'
import { styledAs } from '@quorate/reports/output/verdict-style'
import { placementParagraphs } from './placement-text.ts'

const minNameWidth = 14
const maxNameWidth = 24
const minCellWidth = 16
const maxCellWidth = 24
const maxBriefLines = 40
const maxNamedLocations = 6
const maxBriefLosses = 10
/** A report about a placement is meant to be pasted into a message. */
const placementWidth = 80

/** The conclusions, and then the main rows. To fit, it shows only the worst region, and then drops the last conclusions. */
export function briefText(comparison: Comparison, columns: number): string {
  if (isAboutPlacement(comparison))
    return briefPlacementText(comparison, Math.min(columns, placementWidth))
  const width = Math.min(columns, 100)
  const sentences = conclusions(comparison)
  const textOf = (maxRegions: number, count: number) =>
    joined([
      openingOf(comparison, sentences.slice(0, count), width),
      ...tables(comparison, mainRows(comparison, maxRegions), width),
      footerOf(comparison, width),
    ])
  const fits = (text: string) => text.split('\n').length - 1 <= maxBriefLines
  const shorter = sentences.map((_, dropped) => textOf(0, sentences.length - dropped))
  return [textOf(7, sentences.length), textOf(5, 4), ...shorter].find(fits) ?? textOf(0, 1)
}

/** The placement of the first protocol. Any others follow in a short table. */
function briefPlacementText(comparison: Comparison, width: number): string {
  const placement = placementParagraphs(
    comparison,
    warningOf(comparison, width),
    width,
    maxBriefLosses,
  )
  const { protocols } = comparison
  const means = {
    name: 'mean latency',
    cells: protocols.map(({ meanLatencyMs }) => durationText(meanLatencyMs)),
  }
  const rows = [...(protocols.length > 1 ? [means] : []), ...loadRows(comparison)]
  const load =
    protocols.length > 1
      ? tables(comparison, [{ title: '', rows }], width)
      : [
          rows
            .map(({ name, cells }) => labelled(name, maxNameWidth, cells.join(), width))
            .join('\n'),
        ]
  return joined([
    ...placement,
    ...load,
    ...leftOutSentences(comparison).map((text) => wrapped(text, width).join('\n')),
    footerOf(comparison, width),
  ])
}

function footerOf(comparison: Comparison, width: number): string {
  const { assumptions, seed } = comparison
  const { requestBytes, readShare, readFrom, cores } = assumptions
  const reads =
    readShare > 0 ? `, ${percentText(readShare)} ${readNames[readFrom ?? 'quorum']}` : ''
  const load = `writes of ${byteCount(requestBytes)}${reads}, ${pluralize(cores, 'core')}`
  const sentences = [
    `Simulated with ${load} and seed ${seed}.`,
    ...systemDefaultsSentences(comparison),
    '--details has all figures and assumptions, such as the timeouts.',
  ]
  return wrapped(sentences.join(' '), width).join('\n')
}

const readNames = {
  quorum: 'reads',
  lease: 'lease reads',
  nearest: 'reads from the nearest replica',
} as const

/** All conclusions, rows and assumptions. */
export function detailedText(comparison: Comparison, columns: number): string {
  const width = Math.min(columns, 100)
  const list = (title: string, rows: readonly (readonly [string, string])[]) => {
    const labelWidth = Math.max(minNameWidth, maxOf(rows.map(([label]) => label.length + 2)))
    const lines = rows.map(([label, text]) => labelled(visibleText(label), labelWidth, text, width))
    return [styleText('bold', title), ...lines].join('\n')
  }
  const sentences = conclusions(comparison)
  const opening = isAboutPlacement(comparison)
    ? [
        ...placementParagraphs(
          comparison,
          warningOf(comparison, width),
          width,
          Number.POSITIVE_INFINITY,
        ),
        ...(sentences.length > 0 ? [bulletsOf(sentences, width).join('\n')] : []),
      ]
    : [openingOf(comparison, sentences, width)]
  return joined([
    ...opening,
    ...tables(comparison, comparisonRows(comparison), width),
    list('At the maximum throughput', throughputRows(comparison)),
    list('Assumptions', assumptionRows(comparison)),
    `Seed ${comparison.seed}; ${wallTime(comparison.wallSeconds)} of wall time.`,
  ])
}

const joined = (blocks: readonly string[]) => `${blocks.join('\n\n')}\n`

function openingOf(comparison: Comparison, sentences: readonly string[], width: number): string {
  const placed = placedNodesOf(comparison)
  const title = `${comparison.nodes} nodes on ${comparison.network}${placed.length > 1 ? `: ${nodesText(placed, maxNamedLocations)}` : ''}`
  return [
    ...wrapped(title, width).map((line) => styleText('bold', line)),
    ...warningOf(comparison, width),
    ...bulletsOf(sentences, width),
  ].join('\n')
}

const bulletsOf = (sentences: readonly string[], width: number) =>
  sentences.map((sentence) => labelled('-', 2, sentence, width))

function warningOf(comparison: Comparison, width: number): string[] {
  const warnings = regionWarnings(comparison)
  if (warnings.length === 0) return []
  const sentences = [...warnings, ...placementAdvice(comparison)]
  return [styledAs('violated', labelled('!', 2, sentences.join(' '), width))]
}

/** As many tables as it takes to fit all protocols into the width. */
function tables({ protocols }: Comparison, groups: readonly RowGroup[], width: number): string[] {
  const longest = maxOf(groups.flatMap(({ rows }) => rows.map(({ name }) => name.length + 2)))
  const nameWidth = Math.min(maxNameWidth, Math.max(minNameWidth, longest))
  const across = Math.max(1, Math.floor((width - nameWidth) / minCellWidth))
  return Array.from({ length: Math.ceil(protocols.length / across) }, (_, table) => {
    const shown = <T>(all: readonly T[]) => all.slice(table * across, (table + 1) * across)
    const names = shown(protocols).map(({ protocol, name = protocol }) => name)
    const cellWidth = Math.min(maxCellWidth, Math.floor((width - nameWidth) / names.length))
    const widths = [nameWidth, ...names.map(() => cellWidth)]
    const groupLines = ({ title, rows }: RowGroup) => [
      ...(title === '' ? [] : [styleText('bold', title)]),
      ...rows.flatMap(({ name, cells }) => rowLines([name, ...shown(cells)], widths)),
    ]
    const heads = rowLines(['', ...names], widths).map((line) => styleText('bold', line))
    return [...heads, groups.map((group) => groupLines(group).join('\n')).join('\n\n')].join('\n')
  })
}

function rowLines(cells: readonly string[], widths: readonly number[]): string[] {
  const broken = cells.map((cell, column) => wrapped(cell, (widths[column] as number) - 2))
  return Array.from({ length: maxOf(broken.map((lines) => lines.length)) }, (_, line) =>
    broken
      .map((lines, column) => `${lines[line] ?? ''} `.padEnd(widths[column] as number))
      .join('')
      .trimEnd(),
  )
}
