import { csvText } from '@quorate/reports/output/csv'
import type { Comparison } from '../measurements/comparison.ts'
import { isChain } from './comparison-rows.ts'

/** A row for each protocol. The name of a column says the unit of its times. */
export function comparisonCsv({ nodes, network, seed, protocols }: Comparison): string {
  const hasNames = protocols.some(({ name }) => name !== undefined)
  return csvText(
    protocols.map((column) => ({
      protocol: column.protocol,
      nodes,
      network,
      seed,
      tolerates: column.tolerance.maximumFaulty,
      messagesPerDecision: column.alone.messagesPerDecision,
      bytesPerDecision: column.alone.bytesPerDecision,
      messageDelays: column.alone.messageDelays,
      latencyP50Ms: column.latencyMs.p50,
      latencyP99Ms: column.latencyMs.p99,
      decisionsPerSecond: column.throughput.perSecond,
      leaderCrashSilentSeconds: column.leaderCrash.secondsWithoutProgress,
      partitionSilentSeconds: column.partition.secondsWithoutProgress,
      finality: column.finality.kind,
      finalAfterSeconds: column.finality.secondsP50,
      verdict: column.verdict,
      includedP50Ms: column.inclusionMs.p50,
      includedP99Ms: column.inclusionMs.p99,
      busiestNodeBytesPerWrite: column.busiestNodeBytes,
      offlineIncludes: column.offline.includes,
      offlineFinalises: column.offline.finalises,
      evenSplitSidesIncluding: column.evenSplit.sidesIncluding,
      evenSplitSidesFinalising: column.evenSplit.sidesFinalising,
      evenSplitUndoneBlocks: column.evenSplit.undoneBlocks,
      faultSeconds: column.leaderCrash.lastingSeconds,
      noFaultSilentSeconds: column.leaderCrash.usualSeconds,
      throughputLimit: column.throughput.limit ?? null,
      leaderRegion: column.leader?.region ?? null,
      ...Object.fromEntries(
        Object.entries(column.latencyByRegionMs).flatMap(([region, { p50, p99 }]) => [
          [`latencyP50Ms:${region}`, p50],
          [`latencyP99Ms:${region}`, p99],
        ]),
      ),
      meanLatencyMs: column.meanLatencyMs,
      ...(column.atRate && { latencyAtRateP50Ms: column.atRate.latencyMs?.p50 ?? null }),
      ...Object.fromEntries(
        Object.entries(column.regionLoss).flatMap(
          ([region, { continues, gapMs, meanLatencyMs }]) => [
            [`continuesWithout:${region}`, continues],
            [`gapMsWithout:${region}`, gapMs],
            [`meanLatencyMsWithout:${region}`, meanLatencyMs],
          ],
        ),
      ),
      splitLargerSideFinalises: column.split.sides[0].finalises,
      splitSmallerSideFinalises: column.split.sides[1].finalises,
      splitUndoneBlocks: column.split.undoneBlocks,
      // What the costs per decision are divided by. `decisionsPerSecond` counts requests for every protocol.
      costsPer: isChain(column) ? 'block' : 'write',
      idleMeanLatencyMs: (column.idleClients ?? column).meanLatencyMs,
      ...(hasNames && { name: column.name ?? column.protocol }),
    })),
  )
}
