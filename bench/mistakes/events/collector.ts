/** Acknowledges events at once, and sends them to the warehouse in batches. A shutdown must lose no event. */
import { setTimeout as sleep } from 'node:timers/promises'
import { hasMistake } from '../catalog.ts'
import { drain } from '../drain.ts'
import { serveJson } from '../json-server.ts'
import { createMutex } from '../mutex.ts'
import { postJson } from '../post-json.ts'

const flushIntervalMs = 1000
const retryDelayMs = 100

const buffer: number[] = []
const exclusively = createMutex()
let isFlushing = false

const timer = setInterval(() => void flush(), flushIntervalMs)
const server = serveJson(Number(process.env.PORT), {
  track: ({ id }: { id: number }) => void buffer.push(id),
})

process.once('SIGTERM', () => void shutDown())

async function shutDown(): Promise<void> {
  clearInterval(timer)
  // The server still accepts events during the last flush. A review found such a race in
  // https://github.com/useautumn/autumn/pull/2691
  if (hasMistake('flush-before-drain')) {
    await flush()
    await drain(server)
  } else {
    await drain(server)
    await flush()
  }
  process.exit(0)
}

async function flush(): Promise<void> {
  // The timer can skip a flush, but a shutdown cannot. Compare https://github.com/metarhia/metalog/pull/71
  if (hasMistake('flush-skipped') && isFlushing) return
  await exclusively(async () => {
    isFlushing = true
    if (buffer.length > 0) await send(buffer.splice(0))
    isFlushing = false
  })
}

async function send(ids: readonly number[]): Promise<void> {
  for (;;) {
    try {
      return await postJson(Number(process.env.WAREHOUSE_PORT), 'insert', { ids })
    } catch {
      await sleep(retryDelayMs)
    }
  }
}
