import type { HistoryReport } from '@quorate/histories/linearizable/history-report'
import { linearizableDocument } from '@quorate/histories/linearizable/linearizable-document'
import { formatInteger } from '@quorate/primitives/quantity'
import { examined } from '@quorate/protocol-api/contract/verdict'
import type { ChaosOptions, ChaosResult } from './chaos-run.ts'
import { type Property, propertyVerdicts } from './property-verdicts.ts'

export type ChaosReport = ReturnType<typeof chaosReport>

/** The verdict of a run, as `--json` prints it. */
export function chaosReport(
  { variant, nodes, seed }: Pick<ChaosOptions, 'variant' | 'nodes' | 'seed'>,
  result: ChaosResult,
  history: HistoryReport,
) {
  const { faults, requests, pinnedRequests } = result
  const findings = [
    linearizability(history),
    durability(result),
    recovery(result),
    ...(result.bursts ? [exactlyOnce(result.bursts)] : []),
    ...(result.stores ? [equalStores(result.stores)] : []),
  ]
  return {
    protocol: variant,
    nodes,
    seed,
    ...propertyVerdicts(findings),
    faults,
    requests,
    pinnedRequests,
    ...(history.outcome.verdict !== 'linearizable' && { history: linearizableDocument(history) }),
  }
}

function linearizability({ outcome, recorded, examined }: HistoryReport): Property {
  const evidence = `${formatInteger(recorded.operations.length)} operations, ${examined.text} examined`
  const violation = outcome.verdict === 'violated' ? evidence : undefined
  const undecided =
    outcome.verdict === 'inconclusive' && examined.count > 0 ? outcome.reason : undefined
  return { name: 'linearizability', examined, evidence, violation, undecided }
}

function durability({ acknowledged, lost }: ChaosResult): Property {
  const keys = examined(acknowledged.length, 'acknowledged key')
  const base = { name: 'nothing lost', examined: keys, evidence: `all ${keys.text} were read back` }
  // A cluster that accepts no write satisfies every other property.
  if (keys.count === 0)
    return { ...base, undecided: 'no write was acknowledged; run longer, or with fewer --faults' }
  if (lost === undefined) return { ...base, undecided: `${keys.text} were not read back` }
  const violation = `${formatInteger(lost.length)} of ${keys.text} are gone, such as ${lost[0]}`
  return lost.length === 0 ? base : { ...base, violation }
}

function recovery({ faults, lost, nodeFailure: violation }: ChaosResult): Property {
  const struck = examined(faults.length, 'fault')
  const evidence = `no node ended by itself, and the cluster served again after ${struck.text}`
  const undecided = lost === undefined ? 'the run ended before the cluster served again' : undefined
  return { name: 'recovery', examined: struck, evidence, violation, undecided }
}

function equalStores(stores: NonNullable<ChaosResult['stores']>): Property {
  const comparisons = examined(stores.agreed, 'comparison')
  const leases = examined(stores.leases, 'lease').text
  const compactions = examined(stores.compactions, 'compaction').text
  const evidence = `${comparisons.text} found no difference, in a run with ${leases} and ${compactions}`
  return { name: 'equal stores', examined: comparisons, evidence, violation: stores.difference }
}

function exactlyOnce({
  writes,
  applied = 0,
  repeated,
}: NonNullable<ChaosResult['bursts']>): Property {
  const sent = `${formatInteger(writes)} writes in bursts`
  const evidence = `${formatInteger(applied)} of ${sent} were applied, and none twice`
  const base = { name: 'exactly once', examined: examined(applied, 'applied write'), evidence }
  if (repeated === undefined) return { ...base, undecided: `${sent} were not read back` }
  if (applied === 0) return { ...base, undecided: `none of ${sent} was applied` }
  const violation = `${formatInteger(repeated.length)} of ${sent} were applied twice, such as ${repeated[0]}`
  return repeated.length === 0 ? base : { ...base, violation }
}
