import { bullmqOptions, queueIdOf, queueName } from '@quorate/jobs/queue/queue-keys'
import { listQueue } from '@quorate/jobs/queue/queue-list'
import { redisFound, unlessRedis } from '@quorate/jobs/testing/redis-server'
import { batchOf, jobName } from '@quorate/simulator/sweep/bullmq/sweep-queue'
import { sweepRun } from '@quorate/simulator/sweep-rows'
import type { Build } from '@quorate/user-code/program'
import { type Job, Queue, Worker } from 'bullmq'
import { describe, test } from 'vitest'
import { SweepOverRedis } from './testing/sweep-over-redis.ts'

const { build } = SweepOverRedis
const oldBuild: Build = { id: '1.0.0+old', files: [] }

/**
 * Leaves what a killed command leaves: a listed queue with a result of run 0, here with 7 decisions.
 * @param madeBy the build that the result names
 */
async function leaveResult(
  { plan, client }: SweepOverRedis,
  queueBuild = oldBuild,
  madeBy = queueBuild,
): Promise<string> {
  const id = queueIdOf('sweep', plan.hash, queueBuild.id)
  const scenario = plan.scenarioOf(0)
  const batch = batchOf([{ kind: 'run', run: 0, scenario }], plan)
  await listQueue(client, { id, build: queueBuild })
  const queue = new Queue(queueName(id), bullmqOptions(client))
  await queue.add('run', batch, { jobId: jobName(batch) })
  const worker = new Worker(queue.name, null, bullmqOptions(client))
  const job = (await worker.getNextJob('token', { block: false })) as Job
  const answer = [{ kind: 'run', row: { ...sweepRun(0, scenario), decisions: 7 } }]
  await job.moveToCompleted({ buildId: madeBy.id, answer }, 'token', false)
  await Promise.all([worker.close(), queue.close()])
  return id.hash
}

describe.skipIf(!redisFound).concurrent(`a sweep on Redis${unlessRedis}`, () => {
  test('deletes the results that a killed command with another build has left', async (context) => {
    const { expect } = context
    const redis = await SweepOverRedis.started(context)
    const stale = await leaveResult(redis)
    // A worker for one sweep does not end because of a queue that nobody waits for.
    void redis.work(build, redis.plan.hash)
    const afterOtherBuild = await redis.sweep()
    expect(await redis.client.keys(`*${stale}*`)).toEqual([])
    expect(await redis.sweep()).toEqual(afterOtherBuild)
  })

  test('refuses a result in its own queue that names another build, and deletes it', async (context) => {
    const redis = await SweepOverRedis.started(context)
    await leaveResult(redis, build, oldBuild)
    await context
      .expect(redis.sweep())
      .rejects.toThrow('a worker sent a result of 1.0.0+old, not of 1.0.0+new')
    context.expect(await redis.client.keys('*')).toEqual([])
  })

  test('leaves the queue of a live command with another build, which hears why a worker skips it', async (context) => {
    const { expect } = context
    const redis = await SweepOverRedis.started(context)
    void redis.sweep(oldBuild)
    const waiting = await redis.key('*:wait')
    void redis.work()
    expect((await redis.sweep()).doneRuns).toBe(3)
    expect(await redis.client.llen(waiting)).toBe(3)
    expect(await redis.notice('skips')).toMatch(
      /^A worker on .* skips this sweep, which needs quorate 1\.0\.0\+old, and this worker is 1\.0\.0\+new/,
    )
    await expect(redis.work({ id: '2.0.0', files: [] }, redis.plan.hash)).rejects.toThrow(
      `sweep ${redis.plan.hash} needs quorate 1.0.0+old, and this worker is 2.0.0`,
    )
  })
})
