import { setTimeout as sleep } from 'node:timers/promises'
import type { MistakeOf } from '../catalog.ts'
import { remindersClient } from '../reminders/client.ts'
import { delayCommand } from './delay-command.ts'
import { eventually } from './eventually.ts'
import type { Launch, Scenario } from './scenario.ts'

type Client = ReturnType<typeof remindersClient>

export const remindersScenarios: Record<MistakeOf<'reminders'>, Scenario> = {
  /** Schedules a reminder for the second whose list the poller is about to delete. */
  async 'cleanup-race'(launch, launchRedis) {
    const proxy = await delayCommand((await launchRedis()).port, /ZREM/)
    const client = await launchReminders(launch, proxy.port)
    const dueMs = Math.floor(Date.now() / 1000) * 1000 + 500
    await client.schedule({ id: 1, delayMs: dueMs - Date.now() })
    await proxy.held
    await client.schedule({ id: 2, delayMs: dueMs - Date.now() })
    proxy.release()
    return checkEnqueued(client, 2, 4000)
  },

  /** Delays one poller between its read and its write, while the other poller runs. */
  async 'promoted-twice'(launch, launchRedis) {
    const redis = await launchRedis()
    const proxy = await delayCommand(redis.port, /LREM/)
    const client = await launchReminders(launch, proxy.port)
    await client.schedule({ id: 1, delayMs: 0 })
    await proxy.held
    await launchReminders(launch, redis.port)
    const wrong = await checkEnqueued(client, 1, 4000)
    proxy.release()
    await sleep(500)
    return wrong ?? checkEnqueued(client, 1, 4000)
  },

  async 'poller-stops'(launch, launchRedis) {
    const redis = await launchRedis()
    const client = await launchReminders(launch, redis.port)
    await client.outbox()
    await redis.kill()
    await sleep(9000)
    await redis.start()
    await eventually(10_000, () => client.outbox().catch(() => false))
    await client.schedule({ id: 1, delayMs: 0 })
    return checkEnqueued(client, 1, 8000)
  },
}

async function launchReminders(launch: Launch, redisPort: number): Promise<Client> {
  return remindersClient((await launch('reminders/server.ts', { REDIS_PORT: `${redisPort}` })).port)
}

async function checkEnqueued(client: Client, id: number, timeoutMs: number) {
  await eventually(timeoutMs, async () => (await client.outbox()).includes(id))
  const count = (await client.outbox()).filter((other) => other === id).length
  return count === 1 ? undefined : `the reminder is enqueued ${count} times`
}
