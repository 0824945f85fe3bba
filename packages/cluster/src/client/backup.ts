import { BackupEncoder, isBackup } from '../storage/backup-file.ts'
import { type BackupHead, readBackupHead } from '../storage/backup-summary.ts'
import { methods, snapshotRequest, snapshotResponse } from '../wire/etcd-api.ts'
import { CallError } from '../wire/method.ts'
import type { Channel } from './channel.ts'
import { RefusedError } from './client-errors.ts'
import { finalError } from './failures.ts'
import { streamMessages } from './stream-messages.ts'

type Chunks = AsyncGenerator<Uint8Array, void>

/** The bare snapshot, or what the request in `body` asks for. */
export async function* snapshotChunks(
  channel: Channel,
  body = new Uint8Array() as Uint8Array,
): Chunks {
  const request = { method: methods.snapshot, request: body, maxUnreadBytes: 1 << 30, signals: [] }
  try {
    for await (const chunk of streamMessages(channel, request))
      yield Buffer.from(snapshotResponse.decode(chunk).blob, 'latin1')
  } catch (error) {
    throw error instanceof CallError ? finalError('backup', error, false) : error
  }
}

async function* fileChunks(channel: Channel): Chunks {
  let encoder: BackupEncoder | undefined
  let isFirst = true
  for await (const chunk of snapshotChunks(channel, snapshotRequest.encode({ asFile: true }))) {
    // A node of version 0.2.0 sends the bare snapshot.
    if (isFirst && !isBackup(chunk)) {
      encoder = new BackupEncoder()
      yield encoder.header({ cluster: '', isLocal: false })
    }
    isFirst = false
    yield encoder?.body(chunk) ?? chunk
  }
  if (encoder) yield encoder.trailer()
}

/**
 * A backup file that a quorum has confirmed, or else the most recent copy that any endpoint has.
 * @param channelsToEach opens a channel to each single endpoint
 */
export async function* bestBackupFile(channel: Channel, channelsToEach: () => Channel[]): Chunks {
  const first = fileChunks(channel)
  let channels: Channel[] = []
  try {
    const begun = await readBackupHead(first).catch(onlyRefusal)
    if (begun instanceof RefusedError || begun.head?.isLocal) channels = channelsToEach()
    if (channels.length > 1) {
      await first.return()
      yield* fileChunks(await bestChannel(channels, begun))
    } else if (begun instanceof RefusedError) throw begun
    else {
      yield* begun.read
      yield* first
    }
  } finally {
    await first.return()
    for (const one of channels) one.close()
  }
}

function onlyRefusal(error: unknown): RefusedError {
  if (error instanceof RefusedError) return error
  throw error
}

/** A node's status cannot say how recent its copy is, because a node without a quorum does not apply its log. */
async function bestChannel(channels: readonly Channel[], firstOutcome: unknown): Promise<Channel> {
  const answers = await Promise.allSettled(
    channels.map(async (channel) => {
      const chunks = fileChunks(channel)
      const { head } = await readBackupHead(chunks)
      await chunks.return()
      return head ? [{ channel, ...head }] : []
    }),
  )
  const copies = answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : []))
  // A deposed leader may have many writes that were never committed, so the term comes first, as in an election.
  const hasTerms = copies.every(({ isLocal, lastTerm }) => !isLocal || lastTerm !== undefined)
  const termOf = ({ lastTerm = 0 }: BackupHead) => (hasTerms ? lastTerm : 0)
  const [best] = copies.sort(
    (left, right) =>
      Number(left.isLocal) - Number(right.isLocal) ||
      termOf(right) - termOf(left) ||
      right.revision - left.revision,
  )
  if (best) return best.channel
  if (firstOutcome instanceof RefusedError) throw firstOutcome
  throw new RefusedError("'backup' was not done: no endpoint answers any more")
}
