import { comparisonMessages } from '../etcd/comparison/store-comparison.ts'
import type { Supervisor } from '../index.ts'

/** What the nodes found when they compared their stores. */
export interface StoreComparisons {
  /** How often a node had the same store as a majority. */
  readonly agreed: number
  /** The first sign that the stores differ. */
  readonly difference: string | undefined
}

const probeTimeoutMs = 5_000

/** Reads the nodes' logs, which outlast their restarts, and asks the running nodes for the alarm CORRUPT. */
export async function readComparisons(processes: Supervisor): Promise<StoreComparisons> {
  let agreed = 0
  let difference: string | undefined
  for (const node of processes.nodes) {
    const log = processes.logOf(node)
    agreed += log.split(comparisonMessages.agreed).length - 1
    const peer = new RegExp(`${comparisonMessages.differs} (node \\d+)`).exec(log)?.[1]
    if (peer) difference ??= `the stores of node ${node} and ${peer} differed`
  }
  const alarms = await Promise.all(processes.endpoints.map(hasCorruptAlarm))
  if (alarms.includes(true))
    difference = `${difference ? `${difference}, and ` : ''}the alarm CORRUPT is raised`
  return { agreed, difference }
}

function hasCorruptAlarm(endpoint: string): Promise<boolean> {
  const signal = AbortSignal.timeout(probeTimeoutMs)
  return fetch(`http://${endpoint}/readyz/data_corruption`, { signal })
    .then(async (response) => (await response.text()).includes('CORRUPT'))
    .catch(() => false)
}
