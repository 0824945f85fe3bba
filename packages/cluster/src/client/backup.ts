import { type BackupHead, readBackupHead } from '../storage/backup-summary.ts'
import { methods, snapshotRequest, snapshotResponse } from '../wire/etcd-api.ts'
import { CallError } from '../wire/method.ts'
import type { Channel } from './channel.ts'
import { RefusedError } from './client-errors.ts'
import { finalError } from './failures.ts'
import { streamMessages } from './stream-messages.ts'

type Chunks = AsyncGenerator<Uint8Array, void>

/** Which endpoint a backup comes from, if several were asked because no quorum had confirmed the first copy. */
export interface BackupChoice {
  readonly endpoint: string
  /** The endpoints that gave no copy. One of them may have later writes. */
  readonly skipped: readonly { readonly endpoint: string; readonly error: string }[]
}

/** A channel to one single endpoint. */
export interface EndpointChannel {
  readonly endpoint: string
  readonly channel: Channel
}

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

function fileChunks(channel: Channel): Chunks {
  return snapshotChunks(channel, snapshotRequest.encode({ asFile: true }))
}

/**
 * A backup file that a quorum has confirmed, or else the most recent copy that any endpoint has.
 * @param channelsToEach opens a channel to each single endpoint
 */
export async function* bestBackupFile(
  channel: Channel,
  channelsToEach: () => EndpointChannel[],
  onChoice?: (choice: BackupChoice) => void,
): Chunks {
  const first = fileChunks(channel)
  let channels: EndpointChannel[] = []
  try {
    const begun = await readBackupHead(first).catch(onlyRefusal)
    if (begun instanceof RefusedError || begun.head?.isLocal) channels = channelsToEach()
    if (channels.length > 1) {
      await first.return()
      const { channel: best, ...choice } = await bestChannel(channels, begun)
      onChoice?.(choice)
      yield* fileChunks(best)
    } else if (begun instanceof RefusedError) throw begun
    else {
      yield* begun.read
      yield* first
    }
  } finally {
    await first.return()
    for (const one of channels) one.channel.close()
  }
}

function onlyRefusal(error: unknown): RefusedError {
  if (error instanceof RefusedError) return error
  throw error
}

/** A node's status cannot say how recent its copy is, because a node without a quorum does not apply its log. */
async function bestChannel(
  channels: readonly EndpointChannel[],
  firstOutcome: unknown,
): Promise<EndpointChannel & BackupChoice> {
  const answers = await Promise.all(channels.map(headAt))
  const best = bestCopy(answers.filter((answer) => 'channel' in answer))
  const skipped = answers.filter((answer) => 'error' in answer)
  if (best) return { endpoint: best.endpoint, channel: best.channel, skipped }
  if (firstOutcome instanceof RefusedError) throw firstOutcome
  throw new RefusedError("'backup' was not done: no endpoint answers any more")
}

async function headAt({
  endpoint,
  channel,
}: EndpointChannel): Promise<(EndpointChannel & BackupHead) | BackupChoice['skipped'][number]> {
  try {
    const chunks = fileChunks(channel)
    const { head } = await readBackupHead(chunks)
    await chunks.return()
    return head ? { endpoint, channel, ...head } : { endpoint, error: 'its copy is cut short' }
  } catch (error) {
    const { message } = ((error as Error).cause ?? error) as Error
    return { endpoint, error: message.replace(`${endpoint}: `, '') }
  }
}

/** The copy that is most likely to have every acknowledged write. */
export function bestCopy<Copy extends BackupHead>(copies: readonly Copy[]): Copy | undefined {
  // A lagging member of Multi-Paxos accepts old values in the latest ballot, so its term does not show that it lags.
  const lags = ({ revision }: BackupHead) =>
    copies.some(({ committedRevision = 0 }) => revision < committedRevision)
  // A deposed leader may have many writes that were never committed, so the term comes before the revision.
  const hasTerms = copies.every(({ isLocal, lastTerm }) => !isLocal || lastTerm !== undefined)
  const termOf = ({ lastTerm = 0 }: BackupHead) => (hasTerms ? lastTerm : 0)
  return copies.toSorted(
    (left, right) =>
      Number(left.isLocal) - Number(right.isLocal) ||
      Number(lags(left)) - Number(lags(right)) ||
      termOf(right) - termOf(left) ||
      right.revision - left.revision,
  )[0]
}
