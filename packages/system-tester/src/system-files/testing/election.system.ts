// An election on Redis, with a lease of 5 s. With MISTAKE=setnx, the expiry is a second command, so a crash between the
// two leaves a key that never expires. With MISTAKE=slow-renewal, the leader renews its lease only every 8 s.
import { setTimeout as sleep } from 'node:timers/promises'
import { Redis } from 'ioredis'
import { defineSystem, elected, type Leader } from 'quorate/system'

const { MISTAKE } = process.env
const leaseMs = 5_000
const renew = `if redis.call('get', 'leader') == ARGV[1] then return redis.call('pexpire', 'leader', ${leaseMs}) end`

async function campaign(): Promise<void> {
  const redis = new Redis({ commandTimeout: 1_000 }).on('error', () => {})
  const id = crypto.randomUUID()
  const take = async () =>
    MISTAKE === 'setnx'
      ? (await redis.setnx('leader', id)) && redis.pexpire('leader', leaseMs)
      : redis.set('leader', id, 'PX', leaseMs, 'NX')
  let leader: Leader | undefined
  for (; ; await sleep(leader && MISTAKE === 'slow-renewal' ? 8_000 : 1_000)) {
    if (await (leader ? redis.eval(renew, 0, id) : take()).catch(() => false)) leader ??= elected()
    else {
      leader?.steppedDown()
      leader = undefined
    }
  }
}

export default defineSystem({
  roles: {
    redis: { service: 'redis', crashes: 'never' },
    worker: { count: 2, start: () => void campaign() },
  },
  election: { leaseMs },
})
