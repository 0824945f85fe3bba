/** Prepares batches of payouts under a lock, so that each batch gets the next number. */
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { acquired } from 'quorate/system'
import { hasMistake } from '../catalog.ts'
import { connectRedis } from '../connect-redis.ts'
import { serveJson } from '../json-server.ts'

const leaseMs = Number(process.env.LEASE_MS)
const prepareMs = Number(process.env.PREPARE_MS ?? 5000)
const restMs = 10_000
const retryIntervalMs = 1000

const acquireScript = hasMistake('waiter-extends-lock')
  ? `local isNew = redis.call('SETNX', 'lock', ARGV[1])
     redis.call('PEXPIRE', 'lock', ${leaseMs})
     return isNew`
  : `return redis.call('SET', 'lock', ARGV[1], 'PX', ${leaseMs}, 'NX') and 1 or 0`
const renewScript = `
  local owner = redis.call('GET', 'lock')
  if owner == ARGV[1] ${hasMistake('silent-reacquire') ? 'or not owner' : ''} then
    redis.call('SET', 'lock', ARGV[1], 'PX', ${leaseMs})
  end`
// The write checks the lock itself, so the worker need not notice that a renewal has failed.
const commitScript = `
  if redis.call('GET', 'lock') ~= ARGV[1] then return 0 end
  redis.call('HSET', 'batches', ARGV[1], ARGV[2])
  return 1`
const releaseScript = `if redis.call('GET', 'lock') == ARGV[1] then redis.call('DEL', 'lock') end`

const redis = connectRedis()
serveJson(Number(process.env.PORT), { health: () => true })

for (;;) {
  const owner = randomUUID()
  if (await redis.eval(acquireScript, 0, owner)) {
    await runBatch(owner)
    await sleep(restMs)
  } else await sleep(retryIntervalMs)
}

async function runBatch(owner: string): Promise<void> {
  const holder = acquired('payouts')
  const renewal = setInterval(() => void redis.eval(renewScript, 0, owner), leaseMs / 3)
  const number = (await redis.hlen('batches')) + 1
  await sleep(prepareMs)
  await holder.act(async () => (await redis.eval(commitScript, 0, owner, number)) === 1)
  clearInterval(renewal)
  await redis.eval(releaseScript, 0, owner)
}
