import { connect, type Supervisor } from '@quorate/cluster'
import { readFinalState } from '@quorate/cluster/storage/final-state-file'
import { connectOptions } from './connection.ts'

/** A cluster that needs longer is announced all the same. Its nodes still check their stores before they serve. */
const timeoutMs = 5_000

/**
 * A user's log protocol may replay its log only after an election, and a node then exits if its store has changed. This
 * waits until the cluster answers a read or a node has exited, so that `up` can show that refusal.
 */
export async function untilStoreReplayed(cluster: Supervisor, folder: string): Promise<void> {
  if (!cluster.nodes.some((node) => readFinalState(cluster.directoryOf(node)))) return
  const client = connect(connectOptions({ data: folder, timeout: timeoutMs }))
  const read = client.get('\0').catch(() => {})
  await Promise.race([read, ...cluster.nodes.map((node) => cluster.ended(node))])
  await client.close()
}
