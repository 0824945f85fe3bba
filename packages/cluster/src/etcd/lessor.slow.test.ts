import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { eventually } from './testing/eventually.ts'
import { post } from './testing/http-client.ts'
import { protocols, startService } from './testing/service-cluster.ts'

test.each(protocols)(
  "on %s, a lease's remaining time survives a restart, until it is renewed",
  async (protocol) => {
    const { url, service, start, stop } = await startService({ protocol })
    const restart = async () => {
      await stop(0)
      await start(0)
    }
    const secondsLeft = async () =>
      Number((await eventually(() => post(url, 'lease/timetolive', { ID: 7 }))).TTL)
    const checkpointedMs = () => {
      const { leases } = service().store
      return (leases.get(7n)?.deadlineMs || Number.POSITIVE_INFINITY) - leases.timeMs
    }
    await eventually(() => expect(service().store.isUpgraded).toBe(true))
    await post(url, 'lease/grant', { ID: 7, TTL: 1_000 })
    await restart()
    while (checkpointedMs() > 998_900) await sleep(10)
    await restart()
    expect(await secondsLeft()).toBeLessThan(999)
    await post(url, 'lease/keepalive', { ID: 7 })
    expect(checkpointedMs()).toBe(Number.POSITIVE_INFINITY)
  },
)
