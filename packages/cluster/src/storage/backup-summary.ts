import { Reader } from '@quorate/protocol-api'
import { revisionOfSnapshot } from '@quorate/state-machines/etcd/snapshot'
import { SnapshotSummary } from '@quorate/state-machines/etcd/snapshot-summary'
import { type BackupInfo, readBackupHeader } from './backup-file.ts'

/** What the first chunks of a backup say about how recent it is. */
export interface BackupHead extends BackupInfo {
  readonly revision: number
  /** Only a replica's backup has it. The commands of a program's machine do not raise the revision. */
  readonly commandsRun?: number
}

/**
 * Parses the beginning of a store's or a replica's backup.
 * @throws DecodeError if more bytes are needed or they are damaged, BackupFormatError or ProtobufError
 */
export function parseBackupHead(firstBytes: Uint8Array): BackupHead {
  const { info, start } = readBackupHeader(firstBytes)
  const revision = revisionOfSnapshot([firstBytes.subarray(start)])
  if (!info.isReplica) return { ...info, revision }
  // A replica's `Settings` end with its whole state, so they are not decoded as one value.
  const reader = new Reader(firstBytes, start)
  reader.byte() // the format
  reader.bytes() // the beginning
  reader.natural() // the length of the settings
  reader.bytes() // the store's settings
  return { ...info, revision, commandsRun: reader.natural() }
}

/** Says what a backup holds, from its chunks as they pass. */
export class BackupSummary {
  readonly #snapshot = new SnapshotSummary()
  #info: BackupInfo | undefined

  /** Undefined until enough chunks have passed. */
  get head(): BackupHead | undefined {
    const { revision } = this.#snapshot
    return this.#info && revision !== undefined ? { ...this.#info, revision } : undefined
  }

  get keys(): number {
    return this.#snapshot.keys
  }

  /** @throws BackupFormatError, DecodeError or ProtobufError */
  add(chunk: Uint8Array): void {
    const header = this.#info ? undefined : readBackupHeader(chunk)
    this.#info ??= header?.info
    this.#snapshot.add(chunk.subarray(header?.start))
  }
}

/**
 * Reads only as many chunks as the head needs, and does not close their source.
 * @returns the head, unless the chunks end before it, and the chunks that were read
 */
export async function readBackupHead(
  chunks: AsyncIterator<Uint8Array>,
): Promise<{ readonly head: BackupHead | undefined; readonly read: Uint8Array[] }> {
  const summary = new BackupSummary()
  const read: Uint8Array[] = []
  while (summary.head === undefined) {
    const { done, value } = await chunks.next()
    if (done) break
    read.push(value)
    summary.add(value)
  }
  return { head: summary.head, read }
}
