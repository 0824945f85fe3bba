import { freePort, redisFound, unlessRedis } from '@quorate/jobs/testing/redis-server'
import { describe, expect, test } from 'vitest'
import { SweepOverRedis } from './testing/sweep-over-redis.ts'

/** Lets commands and workers log in as a user with these ACL rules. */
async function restrict(redis: SweepOverRedis, ...rules: string[]): Promise<void> {
  await redis.client.call('ACL', 'SETUSER', 'app', 'on', '>secret', '~*', '+@all', ...rules)
  redis.url = redis.url.replace(/\/\/(.*@)?/, '//app:secret@')
}

const usageError = (message: RegExp) => ({
  name: 'UsageError',
  message: expect.stringMatching(message),
})

describe.skipIf(!redisFound).concurrent(`a sweep on Redis${unlessRedis}`, () => {
  test('needs no rights of an administrator', async (context) => {
    const redis = await SweepOverRedis.started(context)
    await restrict(redis, '-@admin')
    void redis.work()
    context.expect((await redis.sweep()).doneRuns).toBe(3)
  })

  test('names a missing permission, in the command and in the worker', async (context) => {
    const redis = await SweepOverRedis.started(context)
    const denied = usageError(/lacks a permission .*: give it the ACL rules/)
    await restrict(redis, '-info')
    await context.expect(redis.sweep()).rejects.toMatchObject(denied)
    // Only a worker runs this command, inside a script.
    await restrict(redis, '-rpoplpush')
    void redis.sweep()
    await context.expect(redis.work()).rejects.toMatchObject(denied)
    context.expect(await redis.notice('has stopped')).toEqual(denied.message)
  })

  test('says that the server is out of memory', async (context) => {
    const redis = await SweepOverRedis.started(context)
    const sweep = redis.sweep()
    await redis.key('*:wait')
    await redis.client.config('SET', 'maxmemory', '1')
    await context
      .expect(sweep)
      .rejects.toMatchObject(usageError(/out of memory: free some, or raise its maxmemory$/))
    context.expect(await redis.client.keys('*:wait')).toEqual([])
  })

  test('warns that the server may evict jobs, and ends when it has', async (context) => {
    const cache = ['--maxmemory', '100mb', '--maxmemory-policy', 'allkeys-lru']
    const redis = await SweepOverRedis.started(context, cache)
    const sweep = redis.sweep()
    await redis.key('*:wait')
    context.expect(redis.notices[0]).toContain('may evict jobs')
    // In one write, so that the command finds its keys evicted, but not a full server.
    await redis.client
      .pipeline()
      .config('SET', 'maxmemory', '1')
      .config('SET', 'maxmemory', '100mb')
      .exec()
    await context
      .expect(sweep)
      .rejects.toMatchObject(usageError(/has evicted jobs: set its maxmemory-policy to noeviction/))
  })

  test('waits while the server is a replica, and says so', async (context) => {
    const redis = await SweepOverRedis.started(context)
    const sweep = redis.sweep()
    await redis.key('*:wait')
    await redis.client.replicaof('127.0.0.1', await freePort())
    context.expect(await redis.notice('read-only')).toContain('start again with its primary')
    await context.expect(redis.sweep()).rejects.toThrow('it is a replica: name its primary')
    await redis.client.replicaof('NO', 'ONE')
    void redis.work()
    context.expect((await sweep).doneRuns).toBe(3)
  })

  test('refuses a database that the server does not have', async (context) => {
    const redis = await SweepOverRedis.started(context)
    redis.url += '/99'
    await context.expect(redis.sweep()).rejects.toThrow('it has no database with that number')
  })
})
