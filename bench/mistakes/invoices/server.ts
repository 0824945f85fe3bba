/** Issues invoices. Their numbers may have no gaps, so a lock in Redis is held until the invoice is rendered. */
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { hasMistake } from '../catalog.ts'
import { connectRedis } from '../connect-redis.ts'
import { drain } from '../drain.ts'
import { serveJson } from '../json-server.ts'
import { createMutex } from '../mutex.ts'

const leaseMs = 5000
const acquireTimeoutMs = 2000
const pollIntervalMs = 20
const renderMs = Number(process.env.RENDER_MS ?? 100)
const releaseScript = `if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end`

const redis = connectRedis()
const owner = randomUUID()
const exclusively = createMutex()

const server = serveJson(Number(process.env.PORT), {
  issue() {
    const deadline = Date.now() + acquireTimeoutMs
    return exclusively(() => issue(deadline))
  },
})

process.once('SIGTERM', () => void shutDown())

async function shutDown(): Promise<void> {
  // This spares the other servers the wait for the lease, but a request may still rely on the lock.
  // Reported in https://github.com/JSONbored/loopover/issues/9468
  if (hasMistake('early-release')) await release()
  await drain(server)
  await exclusively(release)
  process.exit(0)
}

/** Returns the invoice's number, or null if the lock was not free before the deadline. */
async function issue(deadline: number): Promise<number | null> {
  if (!(await acquire(deadline))) return null
  const number = Number(await redis.get('last-number')) + 1
  await sleep(renderMs)
  await redis.set('last-number', number)
  await release()
  return number
}

async function acquire(deadline: number): Promise<boolean> {
  while (Date.now() < deadline) {
    if (await redis.set('lock', owner, 'PX', leaseMs, 'NX')) return true
    await sleep(pollIntervalMs)
  }
  return false
}

async function release(): Promise<void> {
  await redis.eval(releaseScript, 1, 'lock', owner)
}
