import { createHash } from 'node:crypto'
import type { Connection } from './redis-link.ts'

/** The prefix of BullMQ's keys in Redis. Its braces make a cluster keep them on one server. */
export const keyPrefix = '{quorate}'
/** The Redis hash that lists the queues with work: an entry in JSON for each queue's hash. */
export const queuesKey = 'quorate-sweeps'

/** Identifies the queue of one sweep or one check, for one build. */
export interface QueueId {
  readonly kind: 'sweep' | 'check'
  /** Identifies the work, whichever build does it. For a sweep, this is the hash that it prints. */
  readonly work: string
  /** 16 hexadecimal digits. */
  readonly hash: string
}

/** Each build gets its own queue, so that it never meets the jobs, results or workers of other code. */
export function queueIdOf(kind: QueueId['kind'], work: string, buildId: string): QueueId {
  const hash = createHash('sha256').update(`${work} ${buildId}`).digest('hex').slice(0, 16)
  return { kind, work, hash }
}

/** What a worker stores as the result of a job. */
export interface JobResult {
  /** The code that has computed the answer. */
  readonly buildId: string
  readonly answer: unknown
}

/**
 * The key that is held by the one command that collects a queue's results. It expires if the command
 * dies.
 */
export function collectorKey(hash: string): string {
  return `quorate-collector-${hash}`
}

/** The Redis hash in which workers report to the collector. In a cluster, it has the same slot as `collectorKey`. */
export function reportsKey(hash: string): string {
  return `{${collectorKey(hash)}}:reports`
}

export function queueName({ kind, hash }: QueueId): string {
  return `${kind}-${hash}`
}

/** Keys that BullMQ writes for every queue, even one without jobs. */
export function notedKeys(id: QueueId): string[] {
  return ['meta', 'stalled-check'].map((key) => `${keyPrefix}:${queueName(id)}:${key}`)
}

/** The options of every BullMQ queue and worker. */
export function bullmqOptions(connection: Connection) {
  // BullMQ's check prints its warnings on the console. `RedisLink` and `EvictionMonitor` do its job.
  return { connection, prefix: keyPrefix, skipVersionCheck: true }
}

/**
 * The settings for job locks. A worker's main thread, which never runs a job itself, renews the lock. If the worker
 * dies, another one can take the job some seconds later; after a second death, the job is given up.
 */
export const lockOptions = {
  lockDuration: 5_000,
  stalledInterval: 2_000,
  maxStalledCount: 1,
} as const
