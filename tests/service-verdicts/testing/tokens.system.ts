// An election on Redis. A leader stays in office until a fault strikes it, so a run without faults has only one token.

import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { defineSystem, elected } from 'quorate/system'
import { connectToRedis, durableRedis } from './redis.ts'
import { chosen, isFixed } from './variant.ts'

const leaseMs = 5_000

const { tokenOf, reportDelayMs } = chosen({
  falling: { tokenOf: (term: number) => (isFixed ? term : 1_000 - term), reportDelayMs: 0 },
  // This variant is correct. A pause during the delay makes a leader report its token after its successor has reported.
  'late-report': { tokenOf: (term: number) => term, reportDelayMs: 1_000 },
})

/** Takes or renews the lease. Returns the caller's term, or 0 if another candidate has the lease. */
const campaignScript = `
  if redis.call('SET', 'leader', ARGV[1], 'NX', 'PX', ARGV[2]) then return redis.call('INCR', 'term') end
  if redis.call('GET', 'leader') ~= ARGV[1] then return 0 end
  redis.call('PEXPIRE', 'leader', ARGV[2])
  return tonumber(redis.call('GET', 'term'))`

async function campaign(): Promise<never> {
  const redis = connectToRedis()
  const id = randomUUID()
  /** A candidate that gets no reply within 2 s must assume that it has lost the lease. */
  const currentTerm = () =>
    Promise.race([redis.eval(campaignScript, 0, id, leaseMs).then(Number), sleep(2_000, 0)])
  let lastTerm = 0
  for (;;) {
    const term = await currentTerm()
    if (term > lastTerm) {
      lastTerm = term
      if (reportDelayMs > 0) await sleep(reportDelayMs)
      const leader = elected('scheduler', tokenOf(term))
      while ((await currentTerm()) === term) await sleep(1_500)
      leader.steppedDown()
    }
    // A candidate reports each term once, so it lets the lease of a term that it has left expire.
    await sleep(term === 0 ? 2_000 : leaseMs + 1_000)
  }
}

export default defineSystem({
  roles: {
    redis: durableRedis,
    first: { start: () => void campaign() },
    // This candidate starts later, so that a given fault can name the first leader.
    second: { start: () => void sleep(500).then(campaign) },
  },
  election: { leaseMs },
  ...(process.env.NO_FAULTS === '1' && { faults: [] }),
})
