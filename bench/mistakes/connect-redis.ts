import { Redis } from 'ioredis'

/** Connects to the port in `REDIS_PORT`. A command waits through any outage, and may then run more than once. */
export function connectRedis(): Redis {
  const redis = new Redis(Number(process.env.REDIS_PORT), '127.0.0.1', {
    maxRetriesPerRequest: null,
    // Without keep-alive probes, a connection that only waits would not notice a power loss of Redis.
    keepAlive: 5000,
  })
  return redis.on('error', (error) => console.error(`Redis is unavailable: ${error.message}`))
}
