// The job queue of examples/job-queue, unchanged: three replicas with their real transport and their real log.
import { DefiniteFailure, defineSystem, type Host } from 'quorate/system'

const memberOf = ({ index }: Host) => `127.0.0.1:${7001 + index}`

export default defineSystem({
  roles: {
    queue: {
      count: 3,
      command: (host) => [
        '../../job-queue/server.ts',
        `--members=${host.servers.map(memberOf).join()}`,
        `--self=${memberOf(host)}`,
        `--http=${host.port}`,
      ],
    },
  },
  faults: ['partition', 'kill', 'pause', 'power-loss', 'reset', 'disk-slow', 'clock'],

  client({ server }) {
    async function call(path: string, options?: RequestInit) {
      const response = await fetch(`http://127.0.0.1:${server.port}${path}`, options)
      if (response.ok) return await response.json()
      // After 503, nothing was done.
      throw new (response.status === 503 ? DefiniteFailure : Error)(await response.text())
    }
    return {
      add: ({ payload }: { payload: string }) => call('/add', { method: 'POST', body: payload }),
      async work() {
        const job = (await call('/take', { method: 'POST' })) as { id: number } | null
        if (job === null) return null
        // The job has been taken, so the request as a whole has had an effect.
        await call('/finish', { method: 'POST', body: String(job.id) }).catch((cause) => {
          throw new Error('could not finish the job', { cause })
        })
        return job
      },
      list: () => call('/jobs'),
    }
  },

  requests(random) {
    let count = 0
    return () =>
      random.bernoulli(0.6) ? { type: 'add', payload: `job ${++count}` } : { type: 'work' }
  },
  readOnly: ['list'],
  finalRequests: [{ type: 'list' }],

  converges: true,
  properties: {
    'no job is finished twice'(operations) {
      const finished = operations.filter(({ request, reply }) => request.type === 'work' && reply)
      const byId = new Map(finished.map((one) => [one.reply.id, one]))
      const first = finished.find((one) => byId.get(one.reply.id) !== one)
      return (
        first && {
          message: `job ${first.reply.id} was finished twice`,
          operations: [first, byId.get(first.reply.id)!],
        }
      )
    },

    'no job is lost'(operations) {
      const list = operations.findLast(({ isFinal, reply }) => isFinal && reply)
      if (!list) return undefined
      const work = operations.filter(({ request }) => request.type === 'work')
      const known = [
        ...list.reply.waiting,
        ...list.reply.running,
        ...work.flatMap(({ reply }) => reply ?? []),
      ]
      const missing = operations.filter(
        ({ request, outcome, reply }) =>
          request.type === 'add' &&
          outcome === 'ok' &&
          !known.some(({ id, payload }) => id === reply && payload === request.payload),
      )
      // A worker may have finished a job without hearing of it.
      const unheard = list.reply.done - work.filter(({ reply }) => reply).length
      if (unheard >= missing.length) return undefined
      return {
        message: `${missing.length - unheard} jobs or their completions are missing`,
        operations: [...missing, list],
      }
    },
  },
})
