import { basename } from 'node:path'
import { durationText, percentText } from '@quorate/primitives/quantity'
import { maxOf } from '@quorate/protocol-api'
import { element, escaped } from '@quorate/reports/diagram/markup'
import { barChart } from '@quorate/reports/pages/bar-chart'
import { lineChart } from '@quorate/reports/pages/line-chart'
import { shortNumber } from '@quorate/reports/pages/number-text'
import { figure, figures, page, type Section, table } from '@quorate/reports/pages/page'
import type { Compared } from '../measurements/compared.ts'
import type { Comparison } from '../measurements/comparison.ts'
import { assumptionRows, throughputRows } from './assumption-rows.ts'
import { bytesOrDash, comparisonRows, isChain } from './comparison-rows.ts'
import { conclusions } from './conclusions.ts'
import { placementSections } from './placement-sections.ts'
import { isAboutPlacement, placementHeadline, regionWarnings } from './region-sentences.ts'
import { systemDefaultsSentences } from './system-sentences.ts'

/**
 * The comparison as a page with plots, which opens from a file.
 * @param command the command that repeats it
 */
export function comparisonPage(comparison: Comparison, command: string): string {
  const { nodes, seed, protocols } = comparison
  // A page is forwarded, so it should not show the folders of its author.
  const network = basename(comparison.network)
  const notes = [...(comparison.notes ?? []), ...systemDefaultsSentences(comparison)]
    .map((note) => ` ${note}`)
    .join('')
  const titles = protocols.map(({ title }) => title)
  const isPlacement = isAboutPlacement(comparison)
  const groups = comparisonRows(comparison)
  const sections: Section[] = [
    ...(isPlacement ? placementSections(comparison) : []),
    ...summarySection(comparison),
    ...loadSection(comparison),
    ...regionSection(comparison),
    {
      title: protocols.length > 1 ? 'Side by side' : 'All figures',
      text: '',
      content: groups
        .map(({ title, rows }) =>
          table(
            title,
            [title, ...titles],
            rows.map(({ name, cells }) => [name, ...cells]),
          ),
        )
        .join(''),
    },
    {
      title: 'What a decision costs',
      text: 'This counts every message on the network, and the time until the result is final.',
      content: figures([
        messageBars(comparison),
        inclusionBars(comparison),
        finalityBars(comparison),
        busiestBars(comparison),
      ]),
    },
    {
      title: 'Through a crash and a partition',
      text: 'Replies to clients while a fault is in force (shaded), and after it has healed.',
      content: figures(protocols.flatMap((column, i) => timelines(column, i))),
    },
    {
      title: 'Assumptions',
      text: 'The figures come from a simulation with these settings.',
      content:
        table('Assumptions', ['', 'assumption'], assumptionRows(comparison)) +
        table('Throughput', ['', 'at the maximum throughput'], throughputRows(comparison)),
    },
  ]
  const foot = `To reproduce these figures: ${command}`
  if (isPlacement) {
    const lead = `${placementHeadline(comparison)} The figures are simulated, on the network “${network}”.${notes}`
    return page(`${titles[0]}: a placement of ${nodes} nodes`, lead, sections, foot)
  }
  const lead = `${nodes} nodes on the network “${network}”, seed ${seed}: the same network and the same requests for each.${notes}`
  return page(`${titles.join(', ')}: a comparison`, lead, sections, foot)
}

function hasChain({ protocols }: Comparison): boolean {
  return protocols.some(isChain)
}

function messageBars(comparison: Comparison): string {
  const { protocols } = comparison
  const caption = `one write at a time, heartbeats included${hasChain(comparison) ? '; a block of a chain' : ''}`
  const bars = protocols.map(({ title, alone }, hue) => ({
    name: title,
    value: alone.messagesPerDecision,
    text: shortNumber(alone.messagesPerDecision),
    hue,
  }))
  const title = 'Messages per decision'
  return figure(title, caption, barChart({ title, caption, scale: 'linear', bars }))
}

function inclusionBars({ protocols }: Comparison): string {
  const caption = 'median time from the request until it is in a block or the log; log scale'
  const bars = protocols.map(({ title, inclusionMs: { p50 } }, hue) => ({
    name: title,
    value: p50,
    text: durationText(p50),
    hue,
  }))
  const title = 'Time until included'
  return figure(title, caption, barChart({ title, caption, scale: 'log', bars }))
}

function busiestBars({ protocols }: Comparison): string {
  const caption = 'what one node sends per request at the maximum throughput'
  const bars = protocols.map(({ title, busiestNodeBytes: value }, hue) => ({
    name: title,
    value,
    text: bytesOrDash(value),
    hue,
  }))
  const title = 'The busiest node’s bytes'
  return figure(title, caption, barChart({ title, caption, scale: 'linear', bars }))
}

function finalityBars(comparison: Comparison): string {
  const { protocols, attackerShare } = comparison
  const against = `; a chain against ${percentText(attackerShare)} of the work or stake`
  const caption = `median time from the request until the result is final${hasChain(comparison) ? against : ''}; log scale`
  const bars = protocols.map(({ title, latencyMs }, hue) => ({
    name: title,
    value: latencyMs.p50,
    text: durationText(latencyMs.p50),
    hue,
  }))
  const title = 'Time until final'
  return figure(title, caption, barChart({ title, caption, scale: 'log', bars }))
}

function summarySection(comparison: Comparison): Section[] {
  const warnings = isAboutPlacement(comparison) ? [] : regionWarnings(comparison)
  const items = [...warnings, ...conclusions(comparison)].map((sentence) =>
    element('li', {}, escaped(sentence)),
  )
  if (items.length === 0) return []
  return [{ title: 'In short', text: '', content: element('ul', {}, items.join('\n')) }]
}

function loadSection({ protocols }: Comparison): Section[] {
  const loaded = protocols.filter(
    ({ load }) => load.filter(({ meanLatencyMs }) => meanLatencyMs !== null).length > 1,
  )
  if (loaded.length === 0) return []
  const plot = (
    title: string,
    scale: 'linear' | 'log',
    pointsOf: (column: Compared) => Compared['load'],
  ) => {
    const caption = `the clients’ mean latency; ${scale === 'log' ? 'all loads, log scales' : 'linear scales'}`
    const series = loaded.map((column) => ({
      name: column.title,
      style: 'line' as const,
      hue: protocols.indexOf(column),
      points: pointsOf(column).flatMap(({ perSecond, meanLatencyMs }) =>
        perSecond > 0 && meanLatencyMs !== null ? { x: perSecond, y: meanLatencyMs } : [],
      ),
    }))
    const x = { label: 'requests per second', scale }
    const y = { label: 'latency, ms', scale }
    return figure(title, caption, lineChart({ title, caption, x, y, series, namesBelow: true }))
  }
  const slowestMs = maxOf(loaded.map(({ meanLatencyMs }) => meanLatencyMs))
  const nearKnee = ({ load }: Compared) =>
    load.filter(({ meanLatencyMs }, i) => i < 2 || (meanLatencyMs ?? 0) <= 4 * slowestMs)
  return [
    {
      title: 'Latency against throughput',
      text: 'Each point has more clients than the one before it, and batches that suit them. A client sends its next request as soon as it has a reply. Where a line turns upwards, the protocol is saturated: more clients only wait longer.',
      content: figures([
        plot('Up to saturation', 'linear', nearKnee),
        plot('The whole range', 'log', ({ load }) => load),
      ]),
    },
  ]
}

function regionSection({ protocols, assumptions: { clientRegions } }: Comparison): Section[] {
  if (clientRegions.length < 2) return []
  const kinds = protocols.flatMap((column, hue) => {
    const { readLatencyByRegionMs: reads, writeLatencyByRegionMs: writes } = column
    if (!reads || !writes)
      return [{ column, hue, what: 'time until final', byRegionMs: column.latencyByRegionMs }]
    return [
      { column, hue, what: 'time of a write', byRegionMs: writes },
      { column, hue, what: 'time of a read', byRegionMs: reads },
    ]
  })
  // Logs share one scale, so that their bars can be compared. A chain would dwarf them.
  const ofLogs = kinds
    .filter(({ column }) => !isChain(column))
    .flatMap(({ byRegionMs }) =>
      clientRegions.map((region) => byRegionMs[region]?.p50 ?? Number.NaN),
    )
  const plots = kinds.map(({ column, hue, what, byRegionMs }) => {
    const { title, leader } = column
    const caption = `median ${what}${leader ? `, with the leader in ${leader.region}` : ''}`
    const bars = clientRegions.map((name) => {
      const { p50 = Number.NaN, p99 = Number.NaN } = byRegionMs[name] ?? {}
      return { name, value: p50, text: `${durationText(p50)}; p99 ${durationText(p99)}`, hue }
    })
    const alsoFits = isChain(column) ? [] : ofLogs
    return figure(title, caption, barChart({ title, caption, scale: 'linear', bars, alsoFits }))
  })
  return [
    {
      title: 'Latency by region',
      text: 'What the clients in each region see under light load.',
      content: figures(plots),
    },
  ]
}

function timelines({ leaderCrash, partition, title }: Compared, hue: number): string[] {
  return [leaderCrash, partition].map((through) => {
    const { bucketSeconds, struckSeconds, lastingSeconds, timeline, what } = through
    const [unit, unitSeconds] = bucketSeconds >= 60 ? ['hours', 3600] : ['seconds', 1]
    const from = struckSeconds / unitSeconds
    const name = `${title}: ${what}`
    const caption = `replies per ${durationText(1000 * bucketSeconds)}`
    const points = timeline.map((count, i) => ({ x: (i * bucketSeconds) / unitSeconds, y: count }))
    const chart = lineChart({
      title: name,
      caption,
      x: { label: unit, scale: 'linear' },
      y: { label: 'replies', scale: 'linear' },
      series: [{ name: '', style: 'curve', hue, points }],
      shaded: [{ from, to: from + lastingSeconds / unitSeconds, label: 'fault' }],
    })
    return figure(name, caption, chart)
  })
}
