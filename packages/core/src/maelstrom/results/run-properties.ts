import { microsPerSecond } from '../../model/index.ts'
import { examined } from '../../model/verdict.ts'
import { oneLeaderPerTerm } from '../harness/facts.ts'
import type { TestRun } from '../harness/test-run.ts'
import { maxProbingMicros } from '../harness/workload-clients.ts'
import type { PropertyResult } from '../protocol/workload.ts'
import { propertyResult } from '../workloads/properties.ts'

export interface TestProperty extends PropertyResult {
  /** The node whose log may explain the violation. */
  readonly node?: string
  /** Set if fewer requests would change what is measured, or if each attempt would take long. */
  readonly isNotShrinkable?: true
}

export const followsProtocol = 'nodes follow the protocol'

/** The properties that a run has with any workload, if no node has ended it. */
export function runProperties(run: TestRun): TestProperty[] {
  const { always, leader, confirmations } = run.facts
  const reported = [...(leader === undefined ? [] : [oneLeaderPerTerm]), ...always]
  return [
    ...reported.map((name) =>
      propertyResult(name, examined(confirmations.get(name) ?? 0, 'report')),
    ),
    ...progress(run),
    ...diskCoverage(run),
  ]
}

function progress({ clients, workload }: TestRun): TestProperty[] {
  const name = 'the cluster makes progress after the faults'
  const completions = clients.history.filter(({ isFinal, type }) => isFinal && type !== 'invoke')
  const last = completions.at(-1)
  if (!last) return []
  if (completions.some(({ type }) => type === 'ok'))
    return [propertyResult(name, examined(completions.length, 'final operation'))]
  const what = workload.probes
    ? `no operation succeeded on any node in ${maxProbingMicros / microsPerSecond} s`
    : 'no final operation succeeded on any node'
  const detail = `${what}; the last one, on ${last.node}, ended with ${last.error}`
  return [{ name, verdict: 'violated', detail, node: last.node, events: [last.index] }]
}

/** Data that a power loss cannot reach would hide any missing sync. */
function diskCoverage({ nemesis, disks }: TestRun): TestProperty[] {
  if (!nemesis.struck.some(({ losesPower }) => losesPower)) return []
  const name = 'power loss reaches every file'
  const [node, disk] = [...disks].find(([, { escape: how }]) => how !== undefined) ?? []
  if (disk) return [{ name, verdict: 'inconclusive', detail: `${node} ${disk.escape}` }]
  return disks.size > 0
    ? []
    : [{ name, verdict: 'inconclusive', detail: 'this program has no simulated disk' }]
}
