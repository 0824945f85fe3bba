/**
 * A queue of documents to index. A document that is already waiting is not queued again, and each tenant runs one job
 * at a time. Every script may run twice, since ioredis resends a command whose reply was lost.
 */
import { randomUUID } from 'node:crypto'
import { hostname } from 'node:os'
import type { Redis } from 'ioredis'
import { hasMistake } from '../catalog.ts'
import type { Revision } from './client.ts'

/** An entry of the hash `active`, which holds the job of each consumer. */
interface Job extends Revision {
  readonly tenant: string
  readonly worker: string
}

const jobsPerTenant = 1
const heartbeatTtlMs = Number(process.env.HEARTBEAT_TTL_MS ?? 30_000)
const address = `${hostname()}:${process.env.PORT}`
const workerName = hasMistake('same-worker-name') ? address : `${address}:${randomUUID()}`

const enqueueScript = `if redis.call('SADD', 'queued', ARGV[1]) == 1 then redis.call('RPUSH', 'waiting', ARGV[1]) end`

const recoverScript = `
  for _, consumer in ipairs(redis.call('HKEYS', 'active')) do
    local job = cjson.decode(redis.call('HGET', 'active', consumer))
    if redis.call('EXISTS', 'heartbeat:' .. job.worker) == 0 then
      redis.call('HDEL', 'active', consumer)
      redis.call('LPUSH', 'waiting', job.document)
      ${hasMistake('slot-leak') ? '' : `redis.call('HINCRBY', 'running', job.tenant, -1)`}
    end
  end`

const takeScript = `
  local consumer, worker = ARGV[1], ARGV[2]
  redis.call('SET', 'heartbeat:' .. worker, 1, 'PX', ${heartbeatTtlMs})
  local taken = redis.call('HGET', 'active', consumer)
  if taken then return taken end
  for _, document in ipairs(redis.call('LRANGE', 'waiting', 0, -1)) do
    local tenant = string.match(document, '^[^/]+')
    if tonumber(redis.call('HGET', 'running', tenant) or 0) < ${jobsPerTenant} then
      redis.call('LREM', 'waiting', 1, document)
      redis.call('SREM', 'queued', document)
      redis.call('HINCRBY', 'running', tenant, 1)
      local version = tonumber(redis.call('ZSCORE', 'versions', document))
      local job = cjson.encode({ document = document, version = version, tenant = tenant, worker = worker })
      redis.call('HSET', 'active', consumer, job)
      return job
    end
  end`

const finishScript = `
  local taken = redis.call('HGET', 'active', ARGV[1])
  if not taken then return end
  local job = cjson.decode(taken)
  if job.document ~= ARGV[2] or job.version ~= tonumber(ARGV[3]) then return end
  redis.call('HDEL', 'active', ARGV[1])
  redis.call('HINCRBY', 'running', job.tenant, -1)`

export async function enqueue(redis: Redis, document: string): Promise<void> {
  if (!hasMistake('marked-after-push')) await redis.eval(enqueueScript, 0, document)
  else if (!(await redis.sismember('queued', document))) {
    await redis.rpush('waiting', document)
    await redis.sadd('queued', document)
  }
}

/** Queues the jobs of dead workers again. */
export async function recover(redis: Redis): Promise<void> {
  await redis.eval(recoverScript, 0)
}

/** Also renews the worker's heartbeat. Jobs are much shorter than the heartbeat lasts. */
export async function take(redis: Redis, consumer: string): Promise<Job | undefined> {
  const job = (await redis.eval(takeScript, 0, consumer, workerName)) as string | null
  return job === null ? undefined : JSON.parse(job)
}

export async function finish(redis: Redis, consumer: string, job: Job): Promise<void> {
  await redis.eval(finishScript, 0, consumer, job.document, job.version)
}
