import { Redis } from 'ioredis'

/** Connects to the port in `REDIS_PORT`. By default, a command waits through any outage. It may run more than once. */
export function connectRedis(options: { maxRetriesPerRequest?: number } = {}): Redis {
  const redis = new Redis(Number(process.env.REDIS_PORT), '127.0.0.1', {
    maxRetriesPerRequest: options.maxRetriesPerRequest ?? null,
    // Without keep-alive probes, a connection that only waits would not notice a power loss of Redis.
    keepAlive: 5000,
  })
  return redis.on('error', (error) => console.error(`Redis is unavailable: ${error.message}`))
}
