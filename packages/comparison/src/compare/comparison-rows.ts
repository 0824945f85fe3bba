import { byteCount, durationText, pluralize } from '@quorate/primitives/quantity'
import { maxOf } from '@quorate/protocol-api'
import { synchronyText } from '@quorate/reports/output/synchrony-text'
import { noBreakSpace } from '@quorate/reports/output/text-layout'
import { shortNumber } from '@quorate/reports/pages/number-text'
import { maxIdleSessionMs } from '@quorate/state-machines/session'
import { isEven } from '../measurements/availability.ts'
import type { Compared, Loss } from '../measurements/compared.ts'
import type { Comparison } from '../measurements/comparison.ts'
import { distinctLosses, ofKind, worstLossOf } from './loss-rows.ts'

/** One criterion: its name, and the cell of each protocol. */
export interface Row {
  readonly name: string
  readonly cells: readonly string[]
}

/** Rows that belong together. */
export interface RowGroup {
  readonly title: string
  readonly rows: readonly Row[]
}

/** The comparison as rows: criteria down, protocols across. */
export function comparisonRows(comparison: Comparison): RowGroup[] {
  const { protocols } = comparison
  const row = (name: string, cell: (column: Compared) => string): Row => ({
    name,
    cells: protocols.map(cell),
  })
  const design = [
    row('a vote is', ({ axes }) => axes?.vote ?? '–'),
    row('proposer', ({ axes }) => axes?.proposer ?? '–'),
    row('agrees by', ({ axes }) => axes?.agreement ?? '–'),
    row('tolerates', (column) => tolerated(column, comparison)),
    row('assumes', synchronyText),
    row('finality', finality),
    row('verdict', ({ verdict, because }) => (because ? `${verdict}: ${because}` : verdict)),
  ]
  const hasLeader = protocols.some(({ leader }) => leader !== undefined)
  const latency = [
    ...(hasLeader ? [row('leader in', ({ leader }) => leader?.region ?? '–')] : []),
    row('included', ({ inclusionMs }) => quantiles(inclusionMs)),
    row('final', ({ latencyMs }) => quantiles(latencyMs)),
    row('mean', ({ meanLatencyMs }) => durationText(meanLatencyMs)),
    ...idleRows(comparison),
    ...rateRows(comparison, quantiles),
  ]
  const { clientRegions } = comparison.assumptions
  const byRegion = clientRegions.map((region) =>
    row(region, ({ latencyByRegionMs }) => quantiles(latencyByRegionMs[region])),
  )
  const load = [
    row('throughput', throughputText),
    row('limited by', limit),
    row('busiest node', ({ busiestNodeBytes }) => `${bytesOrDash(busiestNodeBytes)} per request`),
    row('messages', messages),
    row('bytes', (column) => `${bytesOrDash(column.alone.bytesPerDecision)} ${each(column)}`),
    row('delays', delays),
  ]
  const clientRow: typeof row = (name, cell) =>
    row(name, (column) => (hasClients(column) ? cell(column) : 'no clients'))
  const faults = [
    row('faults last', ({ leaderCrash }) => durationText(1000 * leaderCrash.lastingSeconds)),
    clientRow('no fault', ({ leaderCrash }) => gap(leaderCrash.usualSeconds)),
    clientRow('leader crash', ({ leaderCrash }) => gap(leaderCrash.secondsWithoutProgress)),
    clientRow('partition', ({ partition }) => gap(partition.secondsWithoutProgress)),
    clientRow('40% offline', offline),
    ...protocols
      .slice(0, 1)
      .filter(({ split }) => !isEven(split))
      .map((first) => clientRow(`split ${sideSizes(first)}`, unevenSplit)),
    clientRow(`even split of ${protocols[0]?.evenSplit.nodes}`, evenSplit),
    row('timeouts', allTimeouts),
    row('client retry', clientRetry),
  ]
  const losses = lossRows(comparison, Number.POSITIVE_INFINITY, lossText)
  return [
    { title: 'Design', rows: design },
    { title: 'Latency', rows: latency },
    ...(byRegion.length > 1
      ? [{ title: 'Time until final, by the client’s region', rows: byRegion }]
      : []),
    { title: 'Throughput and cost', rows: load },
    { title: 'Faults: the longest gap between replies to clients', rows: faults },
    ...(losses.length > 0 ? [{ title: lossTitle, rows: losses }] : []),
  ]
}

const lossTitle = 'After a loss: the gap, and then the mean latency with the worst new leader'

/** The rows that most readers need. If the regions are more than `maxRegions`, only the worst is shown. */
export function mainRows(comparison: Comparison, maxRegions: number): RowGroup[] {
  const {
    protocols,
    assumptions: { clientRegions },
  } = comparison
  const row = (name: string, cell: (column: Compared) => string): Row => ({
    name,
    cells: protocols.map(cell),
  })
  const clientRow: typeof row = (name, cell) =>
    row(name, (column) => (hasClients(column) ? cell(column) : 'no clients'))
  const slowest = ({ latencyByRegionMs }: Compared) =>
    durationText(maxOf(Object.values(latencyByRegionMs).map(({ p50 }) => p50)))
  const byRegion =
    clientRegions.length > maxRegions
      ? [row('slowest region', slowest)]
      : clientRegions.map((region) =>
          row(`from ${region}`, (column) => median(column.latencyByRegionMs[region])),
        )
  const main = [
    row('tolerates', (column) =>
      tolerated(column, comparison).replace('under half of the hash power', '< 50% hash power'),
    ),
    ...(protocols.some(({ leader }) => leader)
      ? [row('leader in', ({ leader }) => leader?.region ?? '–')]
      : []),
    row('mean latency', ({ meanLatencyMs }) => durationText(meanLatencyMs)),
    ...(clientRegions.length > 1 ? byRegion : []),
    ...loadRows(comparison),
    row('verdict', ({ verdict }) => verdict),
  ]
  const losses = lossRows(comparison, maxRegions, briefLossText)
  const faults = [
    clientRow('leader crash', (column) =>
      hasBlockLottery(column)
        ? 'no leader'
        : durationText(1000 * column.leaderCrash.secondsWithoutProgress),
    ),
    ...losses,
    row('timeout', mainTimeout),
    row('client retry', clientRetry),
  ]
  return [
    { title: '', rows: main },
    {
      title: `Faults: the gap between replies${losses.length > 0 ? ', and then the mean latency with the worst leader' : ''}`,
      rows: faults,
    },
  ]
}

export const afterIdleText = `after ${maxIdleSessionMs / 1000} s idle`

/** The mean latency of idle clients, if any protocol has a separate figure for them. */
export function idleRows({ protocols }: Comparison): Row[] {
  if (!protocols.some(({ idleClients }) => idleClients)) return []
  const cells = protocols.map((one) => durationText((one.idleClients ?? one).meanLatencyMs))
  return [{ name: `mean ${afterIdleText}`, cells }]
}

const median = (latencyMs: Compared['latencyMs'] | undefined) =>
  durationText(latencyMs?.p50 ?? Number.NaN)

/** The latency of idle clients and at the given rate, and the maximum throughput. */
export function loadRows(comparison: Comparison): Row[] {
  const { protocols } = comparison
  const throughput = { name: 'throughput', cells: protocols.map(briefThroughputText) }
  const idle = idleRows(comparison)
  const rate = protocols[0]?.atRate?.perSecond
  // The median of mostly local reads would say nothing about the writes.
  const hasLocalReads =
    comparison.assumptions.readFrom !== undefined ||
    comparison.systems?.some(({ defaults }) => defaults.readFrom)
  if (rate !== undefined && hasLocalReads) {
    const cells = protocols.map(({ atRate }) =>
      atRate?.latencyMs ? durationText(atRate.meanLatencyMs ?? Number.NaN) : 'overloaded',
    )
    return [...idle, { name: `mean at ${shortNumber(rate)}/s`, cells }, throughput]
  }
  // The median can be far from the mean, so it needs its own figure under light load beside it.
  const light = {
    name: 'median latency',
    cells: protocols.map(({ latencyMs }) => median(latencyMs)),
  }
  return [
    ...idle,
    ...(protocols[0]?.atRate ? [light] : []),
    ...rateRows(comparison, median, 'median '),
    throughput,
  ]
}

/** The worst loss of a node, and that of each zone and region. If those are more than `maxLocations`, only the worst of each kind. */
function lossRows(
  { protocols, placement }: Comparison,
  maxLocations: number,
  textOf: (loss: Loss, column: Compared) => string,
): Row[] {
  if (new Set(placement).size < 2) return []
  const row = (name: string, lossOf: (losses: readonly Loss[]) => Loss | undefined): Row => ({
    name,
    cells: protocols.map((column) => {
      const loss = lossOf(column.losses)
      if (!hasClients(column)) return 'no clients'
      if (!loss) return '–'
      return loss.continues ? textOf(loss, column) : 'halts'
    }),
  })
  const worstRows = (kind: Loss['kind']) =>
    protocols.some(({ losses }) => ofKind(losses, kind).length > 0)
      ? [row(`worst ${kind} lost`, (losses) => withLongestGap(ofKind(losses, kind)))]
      : []
  const locations = distinctLosses(protocols[0]?.losses ?? []).filter(({ kind }) => kind !== 'node')
  if (locations.length > maxLocations)
    return (['node', 'zone', 'region'] as const).flatMap(worstRows)
  return [
    ...worstRows('node'),
    ...locations.map(({ kind, name }) =>
      row(`without ${name}`, (losses) => ofKind(losses, kind).find((one) => one.name === name)),
    ),
  ]
}

/** The worst of some losses, with the longest gap of any of them. */
function withLongestGap(losses: readonly Loss[]): Loss | undefined {
  const worst = worstLossOf(losses)
  return worst && { ...worst, gapMs: maxOf(losses.map(({ gapMs }) => gapMs ?? 0)) }
}

function lossText({ gapMs, meanLatencyMs, leaders }: Loss): string {
  const leader = leaders ? `, led from ${leaders.worst}` : ''
  return `${durationText(gapMs ?? Number.NaN)}; ${durationText(meanLatencyMs?.worst ?? Number.NaN)}${leader}`
}

function briefLossText({ gapMs, meanLatencyMs }: Loss, column: Compared): string {
  const gapText = hasBlockLottery(column) ? 'continues' : durationText(gapMs ?? Number.NaN)
  return `${gapText}; ${durationText(meanLatencyMs?.worst ?? Number.NaN)}`
}

/**
 * Whether a lottery decides when the next block comes. A gap between replies is then mostly the chance wait for a
 * block, and says nothing about a fault, so the short reports do not show it.
 */
export function hasBlockLottery({ family, axes }: Compared): boolean {
  return family === 'proof-of-work' || axes?.proposer === 'secret lottery'
}

function rateRows(
  { protocols }: Comparison,
  textOf: (latencyMs: Compared['latencyMs']) => string,
  prefix = '',
): Row[] {
  const rate = protocols[0]?.atRate?.perSecond
  const cells = protocols.map(({ atRate }) =>
    atRate?.latencyMs ? textOf(atRate.latencyMs) : 'overloaded',
  )
  return rate === undefined ? [] : [{ name: `${prefix}at ${shortNumber(rate)}/s`, cells }]
}

/** A simulated throughput rests on assumed costs, which do not justify a third digit. */
export function perSecondText({ throughput }: Compared): string {
  return shortNumber(Number(throughput.perSecond.toPrecision(2)))
}

function throughputText(column: Compared): string {
  if (!hasClients(column)) return '–'
  const { latencyMs } = column.throughput
  return `${perSecondText(column)}/s${latencyMs ? ` at ${durationText(latencyMs)}` : ''}`
}

/** Leaves out the latency at the peak: the peak may lie anywhere on a plateau, along which the latency grows tenfold. */
function briefThroughputText(column: Compared): string {
  if (!hasClients(column)) return '–'
  return `${perSecondText(column)}/s${column.throughput.limit === 'clients' ? ', with too few clients' : ''}`
}

/** `electionTimeoutMs` is the `election timeout`. */
function timeoutTexts({ faultTimeouts }: Compared): string[] {
  return Object.entries(faultTimeouts.parameters).map(
    ([name, durationMs]) =>
      `${name.replace(/Ms$/, '').replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)} ${durationText(durationMs)}`,
  )
}

const allTimeouts = (column: Compared) => timeoutTexts(column).join(', ') || '–'

function mainTimeout(column: Compared): string {
  const first = timeoutTexts(column).find((text) => text.includes('timeout'))
  return isChain(column) || first === undefined ? '–' : first.replace(/ ?timeout/, '').trim()
}

function clientRetry({ faultTimeouts: { clientRetryMs } }: Compared): string {
  return clientRetryMs === undefined ? '–' : durationText(clientRetryMs)
}

/** Only a protocol that takes no requests has no throughput at all. */
export function hasClients({ throughput }: Compared): boolean {
  return Number.isFinite(throughput.perSecond)
}

function limit({ throughput: { limit }, axes }: Compared): string {
  switch (limit) {
    case 'uplink':
      return axes?.proposer.endsWith('leader') ? 'the leader’s uplink' : 'the uplinks'
    case 'window':
      return 'a window'
    case 'clients':
      return 'too few clients'
    case undefined:
      return '–'
    default:
      return `the ${limit}`
  }
}

/** Empty blocks may follow a lone write. Under load they are full, so the count for one round matters too. */
function messages(column: Compared): string {
  const { alone } = column
  const rounds = 'roundsPerDecision' in alone ? Math.round(alone.roundsPerDecision ?? 1) : 1
  const spread = rounds > 1 ? `, in ${rounds} rounds` : ''
  return `${shortNumber(alone.messagesPerDecision)} ${each(column)}${spread}`
}

function delays({ alone, family }: Compared): string {
  if (alone.messageDelays !== null) return `${shortNumber(alone.messageDelays)} messages`
  return family === 'proof-of-work' ? 'a block’s work' : 'a block interval'
}

/** A protocol that has decided nothing has none. */
export function bytesOrDash(value: number): string {
  return Number.isFinite(value) ? byteCount(value) : '–'
}

function tolerated(
  { family, tolerance }: Compared,
  { nodes: all, assumptions }: Comparison,
): string {
  const nonVoters = Object.values(assumptions.nonVoters ?? {}).reduce(
    (sum, count) => sum + count,
    0,
  )
  const nodes = nonVoters > 0 ? `${all - nonVoters} voters` : all
  switch (family) {
    case 'crash':
    case 'model':
      return `${tolerance.maximumFaulty} of ${nodes} crashed`
    case 'byzantine':
      return `${tolerance.maximumFaulty} of ${nodes} Byzantine`
    case 'proof-of-stake':
      return tolerance.note ?? tolerance.bound
    case 'proof-of-work':
      return 'under half of the hash power'
  }
}

/** The unit by which message and byte counts are divided. */
function each(column: Compared): string {
  return isChain(column) ? 'per block' : 'per write'
}

export function isChain({ alone }: Compared): boolean {
  return alone.messageDelays === null
}

function quantiles(latencyMs: Compared['latencyMs'] | undefined): string {
  if (!latencyMs || !Number.isFinite(latencyMs.p50)) return '–'
  return `${durationText(latencyMs.p50)}; ${`p99 ${durationText(latencyMs.p99)}`.replaceAll(' ', noBreakSpace)}`
}

function offline({ offline: { includes, finalises } }: Compared): string {
  if (finalises) return 'continues'
  return includes ? 'blocks, but no finality' : 'halts'
}

/** `4 and 3`. */
export function sideSizes({ split: { sides } }: Compared): string {
  return sides.map(({ nodes }) => nodes).join(' and ')
}

/** `larger side continues`, for a split in which exactly one side does. */
export function continuingSideText({ split }: Compared): string {
  if (isEven(split)) return 'one side continues'
  return `${split.sides[0].includes ? 'larger' : 'smaller'} side continues`
}

function unevenSplit(column: Compared): string {
  const { sides, undoneBlocks } = column.split
  const sidesIncluding = sides.filter(({ includes }) => includes).length
  const sidesFinalising = sides.filter(({ finalises }) => finalises).length
  if (sidesIncluding === 1 && sidesFinalising === 1 && undoneBlocks === 0)
    return continuingSideText(column)
  return splitText(sidesIncluding, sidesFinalising, undoneBlocks)
}

function evenSplit({
  evenSplit: { sidesIncluding, sidesFinalising, undoneBlocks },
}: Compared): string {
  return splitText(sidesIncluding, sidesFinalising, undoneBlocks)
}

function splitText(sidesIncluding: number, sidesFinalising: number, undoneBlocks: number): string {
  if (sidesIncluding === 0) return 'halts'
  const during = sidesIncluding === 1 ? 'one side continues' : 'forks'
  const finality = sidesFinalising === 0 ? ', no finality' : ''
  return `${during}${finality}; ${undoneBlocks === 0 ? 'nothing' : pluralize(undoneBlocks, 'block')} undone`
}

function gap(seconds: number): string {
  return `gap of ${durationText(1000 * seconds)}`
}

function finality({ finality: { kind, depth, note }, axes }: Compared): string {
  if (depth > 0) return `${kind}, ${pluralize(depth, 'block')} deep${note ? ` (${note})` : ''}`
  return kind === 'delayed' ? (axes?.final ?? kind) : kind
}
