import { onTestFinished } from 'vitest'
import { Supervisor, type SupervisorOptions } from '../supervisor/supervisor.ts'

/** Timeouts for processes on one machine, which may be slow. */
export const quickRaft = { electionTimeoutMs: 150, electionSpreadMs: 150, heartbeatMs: 30 }

/** Timeouts with which a leader stays leader even if the machine stalls for a second. */
export const steadyRaft = { electionTimeoutMs: 1_500, electionSpreadMs: 500, heartbeatMs: 50 }

/** A node starts four times as fast from the bundle as from the sources: see `tests/setup/bundle.ts`. */
export const bundledNode = new URL(
  '../../../cli/bundle-under-test/node-process.js',
  import.meta.url,
)

/** Starts a cluster that ends with the test. If the test fails, it prints the logs of the nodes. */
export async function startCluster(options: SupervisorOptions): Promise<Supervisor> {
  const cluster = await Supervisor.start({ program: bundledNode, ...options })
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') {
      for (const node of cluster.nodes) process.stderr.write(`node ${node}\n${cluster.logOf(node)}`)
    }
    await cluster.stop()
  })
  return cluster
}
