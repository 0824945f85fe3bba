import { setTimeout as sleep } from 'node:timers/promises'
import { Redis } from 'ioredis'
import type { MistakeOf } from '../catalog.ts'
import { eventually } from './eventually.ts'
import type { RealServer } from './real-server.ts'
import type { Scenario } from './scenario.ts'

const script = 'payouts/worker.ts'

export const payoutsScenarios: Record<MistakeOf<'payouts'>, Scenario> = {
  /** Pauses the holder until the other worker has committed a batch and released the lock. */
  'silent-reacquire': withHolder(async (holder, launchWaiter, redis) => {
    holder.signal('SIGSTOP')
    await launchWaiter()
    await eventually(10_000, () => redis.hlen('batches'))
    await sleep(300)
    holder.signal('SIGCONT')
    await sleep(1000)
    const numbers = await redis.hvals('batches')
    return numbers.join() === '1' ? undefined : `the batches have the numbers [${numbers.join()}]`
  }),

  'waiter-extends-lock': withHolder(async (holder, launchWaiter, redis) => {
    await holder.kill()
    await launchWaiter()
    const isCommitted = await eventually(12_000, () => redis.hlen('batches'))
    return isCommitted ? undefined : 'the lock of the dead holder does not expire'
  }),
}

/** Calls `provoke` just after a worker has acquired the lock. */
function withHolder(
  provoke: (
    holder: RealServer,
    launchWaiter: () => Promise<RealServer>,
    redis: Redis,
  ) => Promise<string | undefined>,
): Scenario {
  return async (launch, launchRedis) => {
    const { port } = await launchRedis()
    const variables = { REDIS_PORT: `${port}`, LEASE_MS: '4500', PREPARE_MS: '2000' }
    const redis = new Redis(port, '127.0.0.1')
    try {
      const holder = await launch(script, variables)
      await eventually(5000, () => redis.exists('lock'))
      await sleep(300)
      return await provoke(holder, () => launch(script, variables), redis)
    } finally {
      redis.disconnect()
    }
  }
}
