// Two BullMQ workers on a real Redis. BullMQ may run a job more than once, so jobs must be idempotent.
import { Queue, Worker } from 'bullmq'
import { Redis } from 'ioredis'
import { defineSystem } from 'quorate/system'

// Redis runs a script atomically, so a second run of a job finds what the first has written.
const pay = "return redis.call('LPOS', 'paid', ARGV[1]) or redis.call('RPUSH', 'paid', ARGV[1])"

export default defineSystem({
  roles: {
    // With its default snapshots, Redis would lose accepted orders in a crash.
    redis: { service: 'redis', config: { appendonly: 'yes', appendfsync: 'always' } },
    worker: { count: 2 },
  },
  clients: 'worker',
  client() {
    const connection = new Redis({ host: 'n0', maxRetriesPerRequest: null })
    const queue = new Queue('orders', { connection })
    // By default, BullMQ gives a job up when a second worker has died with it.
    const options = { connection, maxStalledCount: 100 }
    const worker = new Worker('orders', (job) => connection.eval(pay, 0, job.name), options)
    process.on('SIGTERM', () => void worker.close().then(() => process.exit()))
    for (const one of [queue, worker] as NodeJS.EventEmitter[]) one.on('error', () => {})
    return {
      order: ({ id }: { id: string }) => queue.add(id, {}).then(() => 'accepted'),
      list: () => connection.lrange('paid', 0, -1),
    }
  },
  requests: (random) => () => ({ type: 'order', id: `order ${random.nextUint32()}` }),
  readOnly: ['list'],
  finalRequests: [{ type: 'list' }],
  properties: {
    'each accepted order is paid exactly once'(operations) {
      const list = operations.findLast(({ isFinal, reply }) => isFinal && reply)
      for (const order of operations) {
        const { request, outcome } = order
        if (!list || request.type !== 'order' || outcome !== 'ok') continue
        const times = list.reply.filter((id: string) => id === request.id).length
        const message = `${request.id} was paid ${times} times`
        if (times !== 1) return { message, operations: [order, list] }
      }
      return undefined
    },
  },
})
