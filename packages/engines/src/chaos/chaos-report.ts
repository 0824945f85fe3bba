import { formatInteger, type Verdict } from '@quorate/core/experiments'
import type { HistoryReport } from '../linearizable/history-report.ts'
import { linearizableDocument } from '../linearizable/linearizable-document.ts'
import type { ChaosOptions, ChaosResult } from './chaos-run.ts'

interface Property {
  readonly name: string
  readonly verdict: Verdict
  readonly evidence: string
}

export type ChaosReport = ReturnType<typeof chaosReport>

/** The verdict of a run, as `--json` prints it. */
export function chaosReport(
  { variant, nodes, seed }: Pick<ChaosOptions, 'variant' | 'nodes' | 'seed'>,
  result: ChaosResult,
  history: HistoryReport,
) {
  const { faults, requests, pinnedRequests, nodeFailure } = result
  const properties: Property[] = [
    {
      name: 'linearizable',
      verdict: history.outcome.verdict === 'linearizable' ? 'held' : history.outcome.verdict,
      evidence: `${formatInteger(history.recorded.operations.length)} operations`,
    },
    durability(result),
    {
      name: 'recovery',
      verdict: nodeFailure === undefined ? 'held' : 'violated',
      evidence: nodeFailure ?? 'no node ended by itself, and the cluster served again',
    },
    ...(result.bursts ? [exactlyOnce(result.bursts)] : []),
  ]
  const verdict: Verdict =
    (['violated', 'inconclusive'] as const).find((bad) =>
      properties.some((property) => property.verdict === bad),
    ) ?? 'held'
  return {
    protocol: variant,
    nodes,
    seed,
    verdict,
    properties,
    faults,
    requests,
    pinnedRequests,
    ...(history.outcome.verdict !== 'linearizable' && { history: linearizableDocument(history) }),
  }
}

function durability({ acknowledged, lost }: ChaosResult): Property {
  const name = 'nothing lost'
  const writes = `${formatInteger(acknowledged.length)} acknowledged keys`
  if (lost === undefined)
    return { name, verdict: 'inconclusive', evidence: `${writes} were not read back` }
  if (lost.length === 0) return { name, verdict: 'held', evidence: `all ${writes} were read back` }
  return {
    name,
    verdict: 'violated',
    evidence: `${formatInteger(lost.length)} of ${writes} are gone, such as ${lost[0]}`,
  }
}

function exactlyOnce({
  writes,
  applied = 0,
  repeated,
}: NonNullable<ChaosResult['bursts']>): Property {
  const name = 'exactly once'
  const sent = `${formatInteger(writes)} writes in bursts`
  if (repeated === undefined)
    return { name, verdict: 'inconclusive', evidence: `${sent} were not read back` }
  if (applied === 0)
    return { name, verdict: 'inconclusive', evidence: `none of ${sent} was applied` }
  if (repeated.length === 0) {
    const evidence = `${formatInteger(applied)} of ${sent} were applied, and none twice`
    return { name, verdict: 'held', evidence }
  }
  return {
    name,
    verdict: 'violated',
    evidence: `${formatInteger(repeated.length)} of ${sent} were applied twice, such as ${repeated[0]}`,
  }
}
