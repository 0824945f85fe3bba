// A leader that exits when its lease ends, and releases the lease on SIGTERM. With MISTAKE=late-step-down, it goes on
// leading for the 25 s in which it drains.
import { setTimeout as sleep } from 'node:timers/promises'
import { Redis } from 'ioredis'
import { defineSystem, elected, type Leader } from 'quorate/system'

const leaseMs = 5_000
const hold = `if (redis.call('get', 'leader') or ARGV[1]) == ARGV[1] then
return redis.call('set', 'leader', ARGV[1], 'PX', ${leaseMs}) end`
const release = "if redis.call('get', 'leader') == ARGV[1] then redis.call('del', 'leader') end"

async function campaign(): Promise<void> {
  const redis = new Redis().on('error', () => {})
  const id = crypto.randomUUID()
  let leader: Leader | undefined
  let deadline: NodeJS.Timeout | undefined
  let isStopping = false
  process.on('SIGTERM', () => {
    isStopping = true
    clearTimeout(deadline)
    if (!process.env.MISTAKE) leader?.steppedDown()
    redis.eval(release, 0, id).catch(() => {})
    setTimeout(process.exit, 25_000)
  })
  for (; !isStopping; await sleep(1_000)) {
    const askedMs = performance.now()
    const hasWon = await redis.eval(hold, 0, id).catch(() => false)
    const leftMs = askedMs + leaseMs - performance.now()
    if (isStopping) return
    clearTimeout(deadline)
    if (hasWon && leftMs > 0) {
      leader ??= elected()
      deadline = setTimeout(() => process.exit(1), leftMs)
    } else if (leader) process.exit(1)
  }
}

export default defineSystem({
  roles: {
    redis: { service: 'redis' },
    app: { count: 2, restart: 'always', start: () => void campaign() },
  },
  election: { leaseMs },
})
