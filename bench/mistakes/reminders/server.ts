/** Accepts reminders for a later time. As in Resque, Redis has a list for each second, and a sorted set of the seconds. */
import { connectRedis } from '../connect-redis.ts'
import { serveJson } from '../json-server.ts'
import { runPoller } from './poller.ts'

const scheduleScript = `
  local id, second = ARGV[1], ARGV[2]
  if redis.call('SADD', 'ids', id) == 0 then return end
  redis.call('RPUSH', 'delayed:' .. second, id)
  redis.call('ZADD', 'seconds', second, second)`

const redis = connectRedis()

serveJson(Number(process.env.PORT), {
  schedule: ({ id, dueMs }: { id: number; dueMs: number }) =>
    redis.eval(scheduleScript, 0, id, Math.floor(dueMs / 1000)),
  outbox: async () => (await redis.lrange('outbox', 0, -1)).map(Number),
})

runPoller().catch((error) => console.error(`The poller failed: ${error}`))
