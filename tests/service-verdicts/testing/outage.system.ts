// Programs that stop reconnecting during a long outage. Their corrected twins retry without a limit.

import { connect, createServer } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { defineSystem, type Role } from 'quorate/system'
import { connectToRedis, durableRedis } from './redis.ts'
import { chosen, isFixed } from './variant.ts'

/** All programs here wait 500 ms between two attempts to connect. */
const attemptsIn = (seconds: number) => (isFixed ? Infinity : seconds * 2)

const { MAX_OUTAGE_MS } = process.env
const outageLimit: Role = MAX_OUTAGE_MS === undefined ? {} : { maxOutageMs: Number(MAX_OUTAGE_MS) }

/** The clients have one request, which returns `ok` or throws. */
const checks = {
  requests: () => () => ({ type: 'check' as const }),
  finalRequests: [{ type: 'check' as const }],
  readOnly: ['check' as const],
  model: { initial: null, step: () => [null, 'ok'] as const },
}

function redisClient(seconds: number) {
  return defineSystem({
    roles: { redis: { service: 'redis', ...outageLimit }, api: {} },
    clients: 'api',
    client() {
      const redis = connectToRedis(attemptsIn(seconds))
      return { check: () => redis.echo('ok') }
    },
    ...checks,
  })
}

/** The clients always reconnect, so only the jobs that stay in the queue show that the worker is stuck. */
function stuckWorker() {
  async function work() {
    const redis = connectToRedis(attemptsIn(10))
    for (;;) await redis.blpop('jobs', 10).catch(() => sleep(5_000))
  }
  return defineSystem({
    roles: { redis: { ...durableRedis, ...outageLimit }, worker: { start: () => void work() } },
    clients: 1,
    client() {
      const redis = connectToRedis()
      return {
        async check() {
          await redis.rpush('jobs', 'job')
          await sleep(200)
          if ((await redis.llen('jobs')) > 0) throw new Error('no worker has taken the job')
          return 'ok'
        },
      }
    },
    ...checks,
  })
}

/** A TCP server that sends each subscriber a heartbeat every 3 s. */
const feed: Role = {
  ...outageLimit,
  start({ port }) {
    createServer((socket) => {
      const heartbeat = setInterval(() => socket.write('.'), 3_000)
      socket.on('error', () => {}).on('close', () => clearInterval(heartbeat))
    }).listen(port, '127.0.0.1')
  },
}

type RetryPolicy = (attempt: number, errorCode: string | undefined) => boolean

/** Stays connected to a feed while the policy allows. Returns a function that says whether it is connected. */
function subscribe(port: number, mayRetry: RetryPolicy): () => boolean {
  let isConnected = false
  let attempt = 0
  function open() {
    let errorCode: string | undefined
    const socket = connect(port, '127.0.0.1', () => {
      isConnected = true
      attempt = 0
      socket.setTimeout(5_000, () => socket.destroy()).resume()
    })
    socket.on('error', (error: NodeJS.ErrnoException) => {
      errorCode = error.code
    })
    socket.on('close', () => {
      isConnected = false
      if (mayRetry(++attempt, errorCode)) setTimeout(open, 500)
    })
  }
  open()
  return () => isConnected
}

/** Each entry is the name of a feed's role, and the policy with which the client reconnects to that feed. */
function feedClient(policies: Record<string, RetryPolicy>) {
  return defineSystem({
    roles: Object.fromEntries(Object.keys(policies).map((name) => [name, feed])),
    clients: 1,
    client({ servers }) {
      const subscriptions = servers.map(({ role, port }) =>
        subscribe(port, policies[role] ?? always),
      )
      return {
        check() {
          if (subscriptions.every((isConnected) => isConnected())) return 'ok'
          throw new Error('a feed is not connected')
        },
      }
    },
    ...checks,
  })
}

const always: RetryPolicy = () => true
const forTenSeconds: RetryPolicy = (attempt) => attempt <= attemptsIn(10)
/** A killed server refuses connections. Only an unreachable server causes ETIMEDOUT, after 127 s. */
const untilTimeout: RetryPolicy = (_, errorCode) => isFixed || errorCode !== 'ETIMEDOUT'

export default chosen({
  'redis-10s': () => redisClient(10),
  'redis-100s': () => redisClient(100),
  'stuck-worker': stuckWorker,
  'tcp-10s': () => feedClient({ prices: forTenSeconds }),
  'long-cut': () => feedClient({ prices: untilTimeout }),
  'last-role': () => feedClient({ news: always, rates: always, prices: forTenSeconds }),
})()
