// A worker that takes a lock with redlock, and writes its name to the resource that the lock protects.
import { Redis } from 'ioredis'
import Redlock from 'redlock'
import { serveCommands } from './serve-commands.ts'

const [name, port] = process.argv.slice(2) as [string, string]
const redis = new Redis({ host: '127.0.0.1', port: Number(port) })
// ioredis reconnects after a restart of Redis, but prints each failed attempt unless there is a listener.
redis.on('error', () => {})
const redlock = new Redlock([redis as unknown as Redlock.CompatibleRedisClient], { retryCount: 0 })
let lock: Redlock.Lock | undefined

const setIfHolder = `
  if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
  redis.call('SET', KEYS[2], ARGV[2])
  return 1`

const commands = {
  async acquire(ttlMs: number): Promise<boolean> {
    try {
      lock = await redlock.lock('lock', ttlMs)
      return true
    } catch (error) {
      if (error instanceof Redlock.LockError) return false
      throw error
    }
  },
  isLeaseRunning: () => lock !== undefined && Date.now() < lock.expiration,
  nextToken: () => redis.incr('token'),
  read: () => redis.get('resource'),
  async write(): Promise<void> {
    await redis.set('resource', name)
  },
  async writeFenced(): Promise<boolean> {
    return (await redis.eval(setIfHolder, 2, 'lock', 'resource', lock?.value ?? '', name)) === 1
  },
}
export type RedisHolderCommands = typeof commands
serveCommands(commands)
