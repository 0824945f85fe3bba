import { setTimeout as sleep } from 'node:timers/promises'
import type { MistakeOf } from '../catalog.ts'
import { flagsClient } from '../flags/client.ts'
import type { RealServer } from './real-server.ts'
import type { Launch, Scenario } from './scenario.ts'

export const flagsScenarios: Record<MistakeOf<'flags'>, Scenario> = {
  /** Pauses one server, so that the other server reconnects first after a restart of Redis. */
  async 'no-reload'(launch, launchRedis) {
    const redis = await launchRedis()
    const [early, late] = [await launchServer(launch, redis), await launchServer(launch, redis)]
    late.signal('SIGSTOP')
    await redis.shutDown()
    await redis.start()
    await flagsClient(early.port).set({ name: 'search', value: 'on' })
    late.signal('SIGCONT')
    return checkCache(late)
  },

  /** Kills Redis two changes after its snapshot, and then makes another change. */
  async 'version-rollback'(launch, launchRedis) {
    const redis = await launchRedis()
    const server = await launchServer(launch, redis)
    const client = flagsClient(server.port)
    await client.set({ name: 'search', value: 'off' })
    // A shutdown writes the snapshot.
    await redis.shutDown()
    await redis.start()
    for (const value of ['staff', 'beta']) await client.set({ name: 'search', value })
    await sleep(1000)
    await redis.kill()
    await redis.start()
    await client.set({ name: 'search', value: 'on' })
    return checkCache(server)
  },
}

async function launchServer(launch: Launch, redis: RealServer): Promise<RealServer> {
  const server = await launch('flags/server.ts', { REDIS_PORT: `${redis.port}` })
  // The server listens before it has loaded its cache.
  await sleep(500)
  return server
}

/** Gives the cache 8 s to agree with Redis. */
async function checkCache({ port }: RealServer): Promise<string | undefined> {
  let names: string[] = []
  for (let attempt = 0; attempt < 40; attempt++) {
    await sleep(200)
    names = await flagsClient(port).audit()
    if (names.length === 0) return undefined
  }
  return `the cache stays wrong about the flag ${names.join(', ')}`
}
