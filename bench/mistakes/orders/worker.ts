/** Ships each order at least once. A supervisor restarts the worker whenever it exits. */
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { hasMistake } from '../catalog.ts'
import { connectRedis } from '../connect-redis.ts'
import { serveJson } from '../json-server.ts'
import { lockDirectory } from './lock-file.ts'

type Entry = [entryId: string, fields: ['order', string]]

const shipMs = Number(process.env.SHIP_MS ?? 100)
// Redis keeps unacknowledged entries under the consumer's name, so a worker with a new name never sees them.
const consumer = hasMistake('new-consumer-name') ? randomUUID() : 'worker'

lockDirectory()
const stopping = new AbortController()
process.once('SIGTERM', () => stopping.abort())
serveJson(Number(process.env.PORT), { health: () => true })

const redis = connectRedis()
await redis.xgroup('CREATE', 'orders', 'shipping', '0', 'MKSTREAM').catch((error) => {
  if (!String(error).includes('BUSYGROUP')) throw error
})

while (!stopping.signal.aborted) {
  // A lost reply leaves entries pending too, so it is not enough to read them at the start.
  const pending = await read('0')
  const entries = pending.length > 0 ? pending : await read('>')
  await Promise.all(entries.map(ship))
}
process.exit(0)

async function read(from: '0' | '>'): Promise<Entry[]> {
  const streams = await redis.xreadgroup(
    'GROUP',
    'shipping',
    consumer,
    'COUNT',
    100,
    'BLOCK',
    2000,
    'STREAMS',
    'orders',
    from,
  )
  return (streams as [string, Entry[]][] | null)?.[0]?.[1] ?? []
}

async function ship([entryId, [, id]]: Entry): Promise<void> {
  await sleep(shipMs)
  await redis.hset('states', id, 'shipped')
  await redis.xack('orders', 'shipping', entryId)
}
