import { randomUUID } from 'node:crypto'
import { checkShape } from '@quorate/primitives/json-shape'
import type { Build } from '@quorate/user-code/program'
import { Queue } from 'bullmq'
import { claim, release } from './queue-claim.ts'
import { bullmqOptions, type QueueId, queueName, queuesKey } from './queue-keys.ts'
import type { Connection } from './redis-link.ts'

/** A queue with work, and the code that a worker needs for it. */
export interface ListedQueue {
  readonly id: QueueId
  readonly build: Build
}

interface QueueEntry {
  readonly kind: QueueId['kind']
  readonly work: string
  readonly version: string
  readonly files: readonly string[]
}

const entryShape = {
  type: 'object',
  required: ['kind', 'work', 'version', 'files'],
  properties: {
    kind: { enum: ['sweep', 'check'] },
    work: { type: 'string' },
    version: { type: 'string' },
    files: { type: 'array', items: { type: 'string' } },
  },
}

/** Begins the name under which a process claims a queue that it deletes. */
export const deleterPrefix = 'deleting-'

export async function listQueue(redis: Connection, { id, build }: ListedQueue): Promise<void> {
  const entry: QueueEntry = { kind: id.kind, work: id.work, version: build.id, files: build.files }
  await redis.hset(queuesKey, id.hash, JSON.stringify(entry))
}

export async function listedQueues(redis: Connection): Promise<ListedQueue[]> {
  return Object.entries(await redis.hgetall(queuesKey))
    .filter(([hash]) => /^[0-9a-f]{16}$/.test(hash))
    .flatMap(([hash, text]) => queueFrom(hash, text) ?? [])
}

/** Deletes a queue, unless a live command has claimed it. */
export async function deleteIfAbandoned(redis: Connection, id: QueueId): Promise<void> {
  const self = deleterPrefix + randomUUID()
  if ((await claim(redis, id, self)) !== self) return
  const queue = new Queue(queueName(id), { ...bullmqOptions(redis), skipMetasUpdate: true })
  queue.on('error', () => {})
  // It fails if the claim expires, and another process deletes the queue at the same time.
  await queue.obliterate({ force: true }).catch(() => {})
  await queue.close()
  await redis.hdel(queuesKey, id.hash)
  await release(redis, id, self)
}

/** Undefined if the entry is malformed. */
function queueFrom(hash: string, text: string): ListedQueue | undefined {
  try {
    const entry = JSON.parse(text)
    checkShape(entry, entryShape, 'the entry')
    const { kind, work, version, files } = entry as QueueEntry
    return { id: { kind, work, hash }, build: { id: version, files } }
  } catch {
    return undefined
  }
}
