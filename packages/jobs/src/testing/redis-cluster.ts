import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Redis } from 'ioredis'
import { freePort, RedisServer } from './redis-server.ts'

const slots = 16_384

/** Starts a cluster of two real Redis servers, each with one half of the keys. The caller stops both. */
export async function redisCluster(): Promise<readonly RedisServer[]> {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-cluster-'))
  const servers: RedisServer[] = []
  const clients: Redis[] = []
  const busPorts = [await freePort(), await freePort()]
  for (const [i, busPort] of busPorts.entries()) {
    const files = ['--cluster-config-file', join(folder, `${i}.conf`)]
    const options = ['--cluster-enabled', 'yes', '--cluster-port', String(busPort), ...files]
    const server = await RedisServer.begun('half', options)
    const client = new Redis(server.url)
    const half = slots / busPorts.length
    await client.cluster('ADDSLOTSRANGE', i * half, (i + 1) * half - 1)
    servers.push(server)
    clients.push(client)
  }
  const [first, second] = clients as [Redis, Redis]
  await first.call('CLUSTER', 'MEET', '127.0.0.1', portOf(servers[1]), String(busPorts[1]))
  // A server reports `ok` only when both halves of the keys are served.
  for (const client of [first, second])
    while (!String(await client.cluster('INFO')).includes('cluster_state:ok')) await sleep(50)
  for (const client of clients) client.disconnect()
  return servers
}

function portOf(server: RedisServer | undefined): string {
  return new URL(server?.url ?? '').port
}
