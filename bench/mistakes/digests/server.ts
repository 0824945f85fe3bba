/** The elected server builds a digest for each full hour. It is harmless to build a digest twice. */
import { setTimeout as sleep } from 'node:timers/promises'
import { hasMistake } from '../catalog.ts'
import { connectRedis } from '../connect-redis.ts'
import { serveJson } from '../json-server.ts'
import { campaign } from './election.ts'

const periodMs = Number(process.env.PERIOD_MS ?? 3_600_000)
const tickMs = 1000
const buildMs = 500

const redis = connectRedis()
const registered = redis.setnx('first-run', nextRunAfter(Date.now()))
let term: AbortSignal | undefined

serveJson(Number(process.env.PORT), { overdue, isLeader: () => term?.aborted === false })

await campaign(redis, (newTerm) => {
  term = newTerm
  void runSchedule(newTerm)
})

async function runSchedule(signal: AbortSignal): Promise<void> {
  let next = hasMistake('missed-run') ? nextRunAfter(Date.now()) : await firstUnbuiltRun()
  while (!signal.aborted) {
    if (Date.now() < next) {
      await sleep(tickMs)
      continue
    }
    await sleep(buildMs)
    await redis.sadd('digests', next)
    next += periodMs
  }
}

async function firstUnbuiltRun(): Promise<number> {
  const next = nextRunAfter(Date.now())
  return (await overdue())[0] ?? next
}

async function overdue(): Promise<number[]> {
  await registered
  const firstRun = Number(await redis.get('first-run'))
  const built = new Set(await redis.smembers('digests'))
  const times: number[] = []
  for (let time = firstRun; time <= Date.now(); time += periodMs)
    if (!built.has(`${time}`)) times.push(time)
  return times
}

function nextRunAfter(time: number): number {
  return (Math.floor(time / periodMs) + 1) * periodMs
}
