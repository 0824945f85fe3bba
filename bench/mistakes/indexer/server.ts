/** Saves documents, and indexes them in the background. */
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { connectRedis } from '../connect-redis.ts'
import { serveJson } from '../json-server.ts'
import type { Revision } from './client.ts'
import { enqueue, finish, recover, take } from './queue.ts'

const concurrency = 2
const pollIntervalMs = 1000
const recoveryIntervalMs = 5000
const indexMs = Number(process.env.INDEX_MS ?? 100)

const redis = connectRedis()

serveJson(Number(process.env.PORT), {
  async save({ document, version }: Revision) {
    await redis.zadd('versions', 'GT', version, document)
    await enqueue(redis, document)
  },
  async index() {
    const flat = await redis.zrangebyscore('index', '-inf', '+inf', 'WITHSCORES')
    return Object.fromEntries(flat.flatMap((name, i) => (i % 2 ? [] : [[name, flat[i + 1]]])))
  },
})

setInterval(() => void recover(redis), recoveryIntervalMs)
for (let i = 0; i < concurrency; i++) void consume(randomUUID())

async function consume(consumer: string): Promise<never> {
  for (;;) {
    const job = await take(redis, consumer)
    if (job === undefined) {
      await sleep(pollIntervalMs)
      continue
    }
    await sleep(indexMs)
    // A worker that was taken for dead may write late, and must not replace a newer version.
    await redis.zadd('index', 'GT', job.version, job.document)
    await finish(redis, consumer, job)
  }
}
