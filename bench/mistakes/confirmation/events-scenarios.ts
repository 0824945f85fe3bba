import { setTimeout as sleep } from 'node:timers/promises'
import type { MistakeOf } from '../catalog.ts'
import { eventsClient } from '../events/client.ts'
import type { Launch, Scenario } from './scenario.ts'

/** Long enough that a scenario can act during an insert, even on a busy machine. */
const insertMs = 2000

export const eventsScenarios: Record<MistakeOf<'events'>, Scenario> = {
  /** Sends an event during the last flush. The correct collector refuses that event. */
  async 'flush-before-drain'(launch) {
    const { collector, client } = await launchEvents(launch)
    const acknowledged = [1]
    await client.track({ id: 1 })
    const exited = collector.shutDown()
    await sleep(300)
    await client.track({ id: 2 }).then(
      () => acknowledged.push(2),
      () => {},
    )
    await exited
    return checkStored(client, acknowledged)
  },

  /** Shuts the collector down while the timer's flush is in progress. */
  async 'flush-skipped'(launch) {
    const { collector, client } = await launchEvents(launch)
    await client.track({ id: 1 })
    await sleep(1200)
    await client.track({ id: 2 })
    await collector.shutDown()
    return checkStored(client, [1, 2])
  },
}

async function launchEvents(launch: Launch) {
  const warehouse = await launch('events/warehouse.ts', { INSERT_MS: `${insertMs}` })
  const collector = await launch('events/collector.ts', { WAREHOUSE_PORT: `${warehouse.port}` })
  return { collector, client: eventsClient(collector.port, warehouse.port) }
}

async function checkStored(
  client: ReturnType<typeof eventsClient>,
  acknowledged: readonly number[],
) {
  await sleep(insertMs)
  const stored = await client.list()
  const lost = acknowledged.find((id) => !stored.includes(id))
  return lost === undefined ? undefined : `event ${lost} is acknowledged and lost`
}
