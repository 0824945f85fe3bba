// Three clients increment a counter under redlock. With FENCED=1, Redis refuses the write of a former holder.
import { Redis } from 'ioredis'
import { acquired, defineSystem } from 'quorate/system'
import Redlock from 'redlock'

const leaseMs = 1_000 * Number(process.env.LEASE_SECONDS ?? 5)
const setIfHolder = `if redis.call('get', KEYS[1]) ~= ARGV[1] then return false end
return redis.call('set', KEYS[2], ARGV[2])`

export default defineSystem({
  roles: { redis: { service: 'redis' } },
  lock: { leaseMs, eventuallyAcquired: true },

  client() {
    const redis = new Redis().on('error', (error) => console.log(error.message))
    const redlock = new Redlock([redis as never], { retryCount: 0 })
    const write = (value: number, lockValue: string | null) =>
      process.env.FENCED
        ? redis.eval(setIfHolder, 2, 'lock', 'counter', lockValue ?? '', value)
        : redis.set('counter', value)

    async function increment() {
      const lock = await redlock.lock('lock', leaseMs).catch(() => undefined)
      if (!lock) return 'busy'
      const holder = acquired()
      try {
        const value = Number(await redis.get('counter')) + 1
        return await holder.act(async () => (await write(value, lock.value)) === 'OK')
      } finally {
        await lock.unlock()
      }
    }
    return { increment }
  },
  requests: () => () => ({ type: 'increment' }),
  finalRequests: [{ type: 'increment' }],
})
