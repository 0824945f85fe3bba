import { setTimeout as sleep } from 'node:timers/promises'
import type { MistakeOf } from '../catalog.ts'
import { invoicesClient } from '../invoices/client.ts'
import type { Scenario } from './scenario.ts'

const script = 'invoices/server.ts'

export const invoicesScenarios: Record<MistakeOf<'invoices'>, Scenario> = {
  /** Shuts down the server that holds the lock, while the other server waits for the lock. */
  async 'early-release'(launch, launchRedis) {
    const REDIS_PORT = `${(await launchRedis()).port}`
    const holder = await launch(script, { REDIS_PORT, RENDER_MS: '1500' })
    const waiter = await launch(script, { REDIS_PORT })
    const issuing = invoicesClient(holder.port).issue()
    await sleep(500)
    holder.signal('SIGTERM')
    const [first, second] = await Promise.all([issuing, invoicesClient(waiter.port).issue()])
    return first === second ? `two invoices have the number ${first}` : undefined
  },
}
