import { setTimeout as sleep } from 'node:timers/promises'
import { byteString, EtcdStore } from '@quorate/state-machines/etcd'
import { backupFile } from '../../storage/backup-file.ts'
import { errorPhrases } from '../../wire/call-error-kind.ts'
import { etcdClusterVersion, snapshotRequest, snapshotResponse } from '../../wire/etcd-api.ts'
import { CallError, codes, failures, type MessageStream } from '../../wire/method.ts'
import type { Authenticator } from '../authenticator.ts'
import type { Backend } from '../backend.ts'
import { type Call, type Handlers, type StreamSession, streaming } from '../handler.ts'
import type { PeerProtection } from '../peer-protection.ts'

const blobBytes = 256 << 10
const electionMs = 2_500

/**
 * The Snapshot method, from which backups are made. It works without a quorum too, as in etcd: the node then
 * sends what its own snapshot and log hold.
 */
export function snapshotHandlers(
  backend: Backend,
  authenticator: Authenticator,
  peers: PeerProtection,
): Handlers {
  let localCopy: Promise<EtcdStore> | undefined

  // After a restart without a quorum, the live store lacks the log, since nothing is known to be committed.
  const replayLocally = (): Promise<EtcdStore> => {
    const copy = new EtcdStore()
    localCopy ??= backend.options.host
      .replayInto(copy)
      .then(() => copy)
      .finally(() => {
        localCopy = undefined
      })
    return localCopy
  }

  const chunksFor = async (
    request: Uint8Array,
    { caller }: Call,
  ): Promise<Iterable<Uint8Array>> => {
    // Programs that use the client library get the bare snapshot unless they ask for a file.
    const asFile = !caller.isLibrary || snapshotRequest.decode(request).asFile
    const { cluster, members } = backend.options
    const origin = () => ({ cluster, directoryIds: members.directoryIds() })
    try {
      if (asFile) await awaitLeader(backend)
      const call = await authenticator.identify(caller)
      await backend.read(call, () => backend.store.rightsOf(call.user()).demandRoot())
      // A backup of a wrong store would later replace the right ones.
      await backend.comparison.compare()
      const snapshot = await backend.read(call, () => {
        backend.guard.demandNoDifference()
        return backend.store.pieces()
      })
      return asFile ? backupFile({ ...origin(), isLocal: false }, snapshot) : snapshot
    } catch (error) {
      if (!asFile || !(error instanceof CallError) || error.code !== failures.noLeader().code)
        throw error
    }
    backend.guard.demandNoDifference()
    const lastTerm = lastTermOfCopy(backend)
    peers.checkBeforeLocalBackup(caller)
    const committedRevision = backend.store.revision
    const copy = await replayLocally()
    await authenticator.demandRootIn(copy, caller)
    const info = {
      ...origin(),
      isLocal: true,
      ...(lastTerm > 0 && { lastTerm }),
      committedRevision,
    }
    return backupFile(info, copy.pieces())
  }

  return {
    '/etcdserverpb.Maintenance/Snapshot': streaming(
      // `chunksFor` checks the caller, because admission control would wait for a quorum.
      'anybody',
      snapshotRequest,
      snapshotResponse,
      (stream, call) => sending(backend, stream, call, (request) => chunksFor(request, call)),
    ),
  }
}

/** @throws CallError if the node has nothing from a leader, so that its copy is empty, or is a restored backup */
function lastTermOfCopy({ options: { protocol, host } }: Backend): number {
  const log = protocol.storedLogOf?.(host.node)
  // The snapshot of a restored directory has the index 1.
  if (log?.entries.length === 0 && log.snapshotIndex <= 1) {
    // With the code `unavailable`, etcdctl would retry for ever.
    throw new CallError(
      codes.failedPrecondition,
      `this member ${errorPhrases.neverHadLeader}, so it has none of the cluster's writes: back up another member`,
    )
  }
  return log?.lastTerm ?? 0
}

/** An election should not make a backup stale. @throws CallError */
async function awaitLeader(backend: Backend): Promise<void> {
  const deadlineMs = performance.now() + electionMs
  while (backend.nodeStatus.leader === undefined) {
    if (performance.now() > deadlineMs) throw failures.noLeader()
    await sleep(50)
  }
}

/** Streams the chunks as fast as the client reads them. */
function sending(
  backend: Backend,
  stream: MessageStream,
  { caller }: Call,
  chunksFor: (request: Uint8Array) => Promise<Iterable<Uint8Array>>,
): StreamSession {
  let hasEnded = false
  let resume = () => {}
  stream.onDrain(() => resume())
  const sendAll = async (request: Uint8Array) => {
    const blobs = blobsOf(await chunksFor(request))
    const about = { header: backend.header(), version: etcdClusterVersion }
    const sendOne = () => {
      const { value: blob } = blobs.next()
      if (blob === undefined) stream.end()
      else stream.send(snapshotResponse.encode({ ...about, blob }))
    }
    while (!hasEnded) {
      if (stream.isFull)
        await new Promise<void>((resolve) => {
          resume = resolve
        })
      await backend.scheduler.run(caller.connection, 'reads', sendOne)
    }
  }
  let sent: Promise<void> | undefined
  return {
    message: (request) => (sent ??= sendAll(request)),
    ended: () => {
      hasEnded = true
      resume()
    },
  }
}

function* blobsOf(chunks: Iterable<Uint8Array>): Generator<string, undefined> {
  for (const chunk of chunks) {
    for (let start = 0; start < chunk.length; start += blobBytes)
      yield byteString(chunk.subarray(start, start + blobBytes))
  }
}
