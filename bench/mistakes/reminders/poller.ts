import { setTimeout as sleep } from 'node:timers/promises'
import { hasMistake } from '../catalog.ts'
import { connectRedis } from '../connect-redis.ts'

const pollIntervalMs = 1000

const promoteScript = `
  for i = 2, #ARGV do
    local removed = redis.call('LREM', 'delayed:' .. ARGV[1], 1, ARGV[i])
    ${hasMistake('promoted-twice') ? '' : 'if removed == 0 then return end'}
    redis.call('RPUSH', 'outbox', ARGV[i])
  end`
const deleteScript = `
  redis.call('DEL', 'delayed:' .. ARGV[1])
  redis.call('ZREM', 'seconds', ARGV[1])`
const deleteIfEmptyScript = `if redis.call('LLEN', 'delayed:' .. ARGV[1]) == 0 then ${deleteScript} end`

// A poll need not wait through an outage, since the next poll does the same work.
const redis = connectRedis({ maxRetriesPerRequest: 3 })

/** Moves each reminder to the outbox when it is due, exactly once. Every server runs a poller. */
export async function runPoller(): Promise<never> {
  for (;;) {
    if (hasMistake('poller-stops')) await poll()
    else await poll().catch((error) => console.error(`A poll failed: ${error}`))
    await sleep(pollIntervalMs)
  }
}

async function poll(): Promise<void> {
  for (const second of await redis.zrangebyscore('seconds', '-inf', Date.now() / 1000)) {
    const ids = await redis.lrange(`delayed:${second}`, 0, -1)
    await redis.eval(promoteScript, 0, second, ...ids)
    await cleanUp(second)
  }
}

async function cleanUp(second: string): Promise<void> {
  if (!hasMistake('cleanup-race')) await redis.eval(deleteIfEmptyScript, 0, second)
  else if ((await redis.llen(`delayed:${second}`)) === 0) await redis.eval(deleteScript, 0, second)
}
