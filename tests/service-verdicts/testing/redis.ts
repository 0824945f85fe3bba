import { Redis } from 'ioredis'

/** The role of a Redis that loses no acknowledged write. */
export const durableRedis = {
  service: 'redis',
  config: { appendonly: 'yes', appendfsync: 'always' },
} as const

/** Connects to Redis. After a disconnection, it makes an attempt every 500 ms, up to `maxAttempts` in a row. */
export function connectToRedis(maxAttempts = Infinity): Redis {
  const redis = new Redis({
    host: '127.0.0.1',
    // Without keep-alive probes, a client that waits for a reply never notices a power loss of Redis.
    keepAlive: 5_000,
    maxRetriesPerRequest: null,
    retryStrategy: (attempt) => (attempt <= maxAttempts ? 500 : null),
  })
  redis.on('error', () => {})
  return redis
}
