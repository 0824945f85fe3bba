import { setTimeout as sleep } from 'node:timers/promises'
import type { MistakeOf } from '../catalog.ts'
import { indexerClient } from '../indexer/client.ts'
import { delayCommand } from './delay-command.ts'
import { eventually } from './eventually.ts'
import type { Launch, LaunchRedis, Scenario } from './scenario.ts'

type Client = ReturnType<typeof indexerClient>

const script = 'indexer/server.ts'
const document = 'acme/1'

export const indexerScenarios: Record<MistakeOf<'indexer'>, Scenario> = {
  /** Delays the mark until the other server has polled, and then saves the document again. */
  async 'marked-after-push'(launch, launchRedis) {
    const redis = await launchRedis()
    const proxy = await delayCommand(redis.port, /sadd/i)
    await launch(script, { REDIS_PORT: `${redis.port}` })
    const client = indexerClient((await launch(script, { REDIS_PORT: `${proxy.port}` })).port)
    const saving = client.save({ document, version: 1 })
    await proxy.held
    await sleep(1500)
    proxy.release()
    await saving
    await client.save({ document, version: 2 })
    return checkIndexed(client, 2, 4000)
  },
  'same-worker-name': restartDuringJob,
  'slot-leak': restartDuringJob,
}

async function restartDuringJob(launch: Launch, launchRedis: LaunchRedis) {
  const REDIS_PORT = `${(await launchRedis()).port}`
  const server = await launch(script, { REDIS_PORT, INDEX_MS: '2500', HEARTBEAT_TTL_MS: '5000' })
  const client = indexerClient(server.port)
  await client.save({ document, version: 1 })
  await sleep(1500)
  await server.kill()
  await server.start()
  return checkIndexed(client, 1, 16_000)
}

async function checkIndexed(client: Client, version: number, timeoutMs: number) {
  const isIndexed = async () => Number((await client.index())[document]) === version
  return (await eventually(timeoutMs, isIndexed)) ? undefined : `version ${version} is not indexed`
}
