// A job queue on a Redis that keeps its data. A worker hides a job for 30 s while it pays. With MISTAKE=ack-first, the
// worker removes the job before it pays, so a crash loses the job.
import { setTimeout as sleep } from 'node:timers/promises'
import { Redis } from 'ioredis'
import { defineSystem } from 'quorate/system'

const take = `local id = redis.call('zrangebyscore', 'jobs', 0, ARGV[1], 'limit', 0, 1)[1]
if id then redis.call('zadd', 'jobs', ARGV[1] + 30000, id) end return id`
const add = `if redis.call('sadd', 'known', ARGV[1]) == 1 then redis.call('zadd', 'jobs', 0, ARGV[1]) end`

async function work(redis: Redis): Promise<void> {
  for (;;) {
    const id = (await redis.eval(take, 0, Date.now())) as string | null
    if (id !== null && process.env.MISTAKE === 'ack-first') await redis.zrem('jobs', id)
    await sleep(id === null ? 1_000 : 100)
    if (id === null) continue
    await redis.sadd('paid', id)
    await redis.zrem('jobs', id)
  }
}

export default defineSystem({
  roles: { redis: { service: 'redis', crashes: 'never' }, worker: { count: 2 } },
  clients: 'worker',
  client() {
    const redis = new Redis({ maxRetriesPerRequest: null }).on('error', () => {})
    void work(redis)
    return {
      add: ({ id }: { id: string }) => redis.eval(add, 0, id),
      paid: () => redis.smembers('paid'),
    }
  },
  requests() {
    let count = 0
    return () => ({ type: 'add', id: `job${++count}` })
  },
  readOnly: ['paid'],
  finalRequests: [{ type: 'paid' }],
  properties: {
    'each accepted job is paid'(operations) {
      const paid = operations.findLast(({ isFinal, reply }) => isFinal && reply)
      const lost = operations.find(
        ({ request, outcome }) =>
          request.type === 'add' && outcome === 'ok' && paid?.reply.includes(request.id) === false,
      )
      return lost && { message: 'a job was not paid', operations: [lost] }
    },
  },
})
