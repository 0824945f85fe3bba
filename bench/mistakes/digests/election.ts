import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Redis } from 'ioredis'
import { elected } from 'quorate/system'
import { hasMistake } from '../catalog.ts'

const leaseMs = Number(process.env.LEASE_MS)
const renewIntervalMs = leaseMs / 3
const renewScript = `return redis.call('GET', 'leader') == ARGV[1] and redis.call('PEXPIRE', 'leader', ${leaseMs})`

/** Calls `lead` at the start of each of this server's terms, with a signal that aborts at the end of the term. */
export async function campaign(redis: Redis, lead: (term: AbortSignal) => void): Promise<never> {
  for (;;) {
    const owner = randomUUID()
    if (await redis.set('leader', owner, 'PX', leaseMs, 'NX')) {
      const leader = elected()
      const term = new AbortController()
      lead(term.signal)
      await keepLease(redis, owner)
      term.abort()
      leader.steppedDown()
    }
    await sleep(renewIntervalMs)
  }
}

/** Resolves when a renewal is refused or takes too long. */
async function keepLease(redis: Redis, owner: string): Promise<void> {
  for (;;) {
    await sleep(renewIntervalMs)
    if (await Promise.race([redis.eval(renewScript, 0, owner), sleep(renewIntervalMs)])) continue
    console.error('The lease could not be renewed')
    if (!hasMistake('lost-lease-ignored')) return
  }
}
