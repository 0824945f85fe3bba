import { setTimeout as sleep } from 'node:timers/promises'
import type { NodeId } from '@quorate/core/model'
import type { ProcessHost } from '../host/process-host.ts'
import { PeerCallError } from '../network/peer-calls.ts'
import type { Transport } from '../network/transport.ts'

/** Earlier releases fail this call, since they do not know it. */
const method = 'storage.labels'
const noBytes = new Uint8Array(0)
const pauseMs = 500
const timeoutMs = 5_000

/**
 * Migrates a directory of format 2 once all members run a release that has labels. Until then, a rolling upgrade can
 * be undone, since the earlier release can still open the directory.
 */
export async function migrateWhenAllUpgraded(
  host: ProcessHost,
  transport: Transport,
  signal: AbortSignal,
): Promise<void> {
  transport.calls.serve(method, () => noBytes)
  const isUpgraded = (peer: NodeId) =>
    transport.calls.call(peer, method, noBytes, timeoutMs).then(
      () => true,
      (error: unknown) => (error instanceof PeerCallError ? false : Promise.reject(error)),
    )
  while (host.fileOwner === undefined && host.isRunning) {
    await sleep(pauseMs, undefined, { signal, ref: false }).catch(() => {})
    if (signal.aborted) return
    const answers = await Promise.all(transport.peers.map(isUpgraded))
    if (answers.every(Boolean) && !signal.aborted) await host.addLabels()
  }
}
