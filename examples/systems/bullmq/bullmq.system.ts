// Two BullMQ workers on a real Redis. BullMQ may run a job more than once, so jobs must be idempotent.
import { Queue, Worker } from 'bullmq'
import { Redis } from 'ioredis'
import { defineSystem } from 'quorate/system'

// Redis runs a script atomically, so a second run of a job finds what the first has written.
const pay = "return redis.call('LPOS', 'paid', ARGV[1]) or redis.call('RPUSH', 'paid', ARGV[1])"

export default defineSystem({
  roles: { redis: { service: 'redis' }, worker: { count: 2 } },
  clients: 'worker',
  faults: ['partition', 'pause', 'reset'], // Redis restarts empty, so a kill would lose jobs.
  client() {
    const connection = new Redis({ host: 'n0', maxRetriesPerRequest: null })
    const queue = new Queue('orders', { connection })
    const worker = new Worker('orders', (job) => connection.eval(pay, 0, job.name), { connection })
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
