import { percentText } from '@quorate/primitives/quantity'
import { print, row } from '../service/table.ts'
import {
  type Conditions,
  type Figure,
  type LatencyResult,
  type MixResult,
  type RegionLossResult,
  type ThroughputResult,
  targets,
} from './calibrate.ts'
import type { Deployment } from './deployment.ts'

export interface ProtocolResult {
  readonly protocol: string
  readonly title: string
  readonly latency: LatencyResult & { readonly isOfIdleClients: boolean }
  /** Only for Raft, whose leader can be moved to the region that the simulation elected. */
  readonly regionLoss?: RegionLossResult
  readonly throughput: ThroughputResult
}

const readTitles = { leaseReads: 'lease reads', nonVoter: 'a non-voter, and nearest reads' }
export type ReadExperiment = keyof typeof readTitles

/** The output of `--json`. */
export interface Report {
  readonly deployments: {
    readonly [experiment in 'latency' | 'regionLoss' | 'throughput' | ReadExperiment]: Deployment
  }
  readonly machine: {
    readonly cores: number
    readonly fsyncMicros: number
    readonly loadAverageAtStart: number
  }
  readonly protocols: readonly ProtocolResult[]
  /** Empty unless Raft was measured. */
  readonly reads: readonly (MixResult & { readonly experiment: ReadExperiment })[]
}

/** Prints the report as Markdown. */
export function printReport({ deployments, machine, protocols, reads }: Report): void {
  if (protocols.length > 0) printProtocols(protocols, deployments)
  if (protocols.length > 0 && reads.length > 0) print('')
  if (reads.length > 0) printReads(reads, deployments.leaseReads.regions)
  const runs = [
    ...protocols.flatMap(({ latency, regionLoss, throughput }) =>
      [latency, regionLoss ?? [], throughput].flat(),
    ),
    ...reads.flatMap((result) => [result.writes, result.reads]),
  ]
  const worst = (name: keyof Conditions) =>
    runs.reduce((max, run) => Math.max(max, run[name]), 0).toFixed(1)
  print(
    `\nThe machine had ${machine.cores} cores, and an fsync took ${(machine.fsyncMicros / 1_000).toFixed(1)} ms. ` +
      `Its load average was ${machine.loadAverageAtStart.toFixed(1)} at the start and at most ${worst('loadAverage')} after a run.\n` +
      `In the worst run, the proxies were ${worst('proxyLatenessMs')} ms late on average.`,
  )
}

function printProtocols(protocols: Report['protocols'], deployments: Report['deployments']): void {
  const { regions } = deployments.latency
  print('Median latency under light load, in ms: predicted / measured (ratio).\n')
  header('protocol', ...regions, 'all clients', `within ${percentText(targets.latency)}`)
  for (const { title, latency } of protocols)
    row(
      latency.isOfIdleClients ? `${title}, idle clients` : title,
      ...latencyCells({ ...latency.medianByRegionMs, 'all clients': latency.medianMs }),
    )
  printRegionLoss(protocols, deployments.regionLoss.regions)
  print('\nThroughput, in writes per second: predicted / measured (ratio).\n')
  header(
    'protocol',
    'clients',
    'throughput',
    'uplinks in use',
    `within ${percentText(targets.throughput)}`,
  )
  for (const { title, throughput } of protocols) {
    const { clients, perSecond, uplinkUtilisation } = throughput
    const uplinks = uplinkUtilisation
      .map((share) => percentText(share, { maxDecimals: 0 }))
      .join(', ')
    row(title, clients, sideBySide(perSecond), uplinks, perSecond.meetsTarget ? 'yes' : 'no')
  }
}

function printReads(results: Report['reads'], regions: readonly string[]): void {
  print(
    "Raft's median latency with reads that need no quorum, in ms: predicted / measured (ratio).\n",
  )
  header('deployment', 'requests', ...regions, `within ${percentText(targets.latency)}`)
  for (const result of results)
    for (const kind of ['writes', 'reads'] as const)
      row(readTitles[result.experiment], kind, ...latencyCells(result[kind].medianByRegionMs))
}

function printRegionLoss(protocols: Report['protocols'], regions: readonly string[]): void {
  if (!protocols.some(({ regionLoss }) => regionLoss)) return
  print(
    "\nMedian latency while the leader's region is down, in ms: predicted / measured (ratio).\n",
  )
  header('protocol', 'down', 'new leader', ...regions, `within ${percentText(targets.latency)}`)
  for (const { title, regionLoss: loss } of protocols)
    if (loss) row(title, loss.lostRegion, loss.leaderRegion, ...latencyCells(loss.medianByRegionMs))
}

/** A cell for each figure, and one that says whether all meet their target. */
function latencyCells(byName: { readonly [name: string]: Figure }): string[] {
  const figures = Object.entries(byName)
  const missed = figures.filter(([, { meetsTarget }]) => !meetsTarget).map(([name]) => name)
  const verdict = missed.length === 0 ? 'yes' : `no: ${missed.join(', ')}`
  return [...figures.map(([, figure]) => sideBySide(figure)), verdict]
}

function header(...names: string[]): void {
  row(...names)
  row(...names.map(() => '---'))
}

function sideBySide({ predicted, measured, ratio }: Figure): string {
  return `${Math.round(predicted)} / ${Math.round(measured)} (${ratio.toFixed(2)})`
}
