import { setTimeout as sleep } from 'node:timers/promises'
import type { MistakeOf } from '../catalog.ts'
import { ordersClient } from '../orders/client.ts'
import { staleAfterMs } from '../orders/lock-file.ts'
import type { RealServer } from './real-server.ts'
import type { Launch, LaunchRedis, Scenario } from './scenario.ts'

type Client = ReturnType<typeof ordersClient>

const order = { id: 1 }

export const ordersScenarios: Record<MistakeOf<'orders'>, Scenario> = {
  async 'script-not-reloaded'(launch, launchRedis) {
    const { redis, client } = await launchOrders(launch, launchRedis)
    await redis.shutDown()
    await redis.start()
    return client.submit(order).then(
      () => checkShipped(client),
      (error: Error) => `the order fails with ${error.message}`,
    )
  },

  /** Kills the worker while it ships an order. */
  async 'new-consumer-name'(launch, launchRedis) {
    const { worker, client } = await launchOrders(launch, launchRedis)
    await client.submit(order)
    await sleep(700)
    await worker.kill()
    await supervise(worker)
    return worker.crash() ?? checkShipped(client)
  },

  async 'stale-lock-file'(launch, launchRedis) {
    const { worker, client } = await launchOrders(launch, launchRedis)
    await worker.kill()
    await supervise(worker)
    await client.submit(order)
    return worker.crash() ?? checkShipped(client)
  },
}

async function launchOrders(launch: Launch, launchRedis: LaunchRedis) {
  const redis = await launchRedis('--appendonly', 'yes', '--appendfsync', 'always')
  const REDIS_PORT = `${redis.port}`
  const worker = await launch('orders/worker.ts', { REDIS_PORT, SHIP_MS: '2000' })
  const api = await launch('orders/api.ts', { REDIS_PORT })
  return { redis, worker, client: ordersClient(api.port) }
}

/** Starts the worker until it stays up, and gives up well after its lock file has become stale. */
async function supervise(worker: RealServer): Promise<void> {
  const deadline = Date.now() + 3 * staleAfterMs
  await worker.start()
  while (worker.crash() && Date.now() < deadline) {
    await sleep(500)
    await worker.start()
  }
}

/** Gives the worker 8 s to ship the order. */
async function checkShipped(client: Client): Promise<string | undefined> {
  for (let attempt = 0; attempt < 40; attempt++) {
    await sleep(200)
    if ((await client.list())[order.id] === 'shipped') return undefined
  }
  return 'the order is not shipped'
}
