import { defineSystem } from 'quorate/system'
import { jobsClient, type ListedJob } from './client.ts'

const titles = ['Send the invoice', 'Resize the photo', 'Email Zoë Müller', 'Ship to 東京']

export default defineSystem({
  roles: { server: { command: () => ['./server.ts'], env: ({ port }) => ({ PORT: port }) } },

  client: ({ server }) => jobsClient(server.port),

  requests(random) {
    let id = 0
    return () => {
      if (random.bernoulli(0.6)) return { type: 'work' }
      const title = titles[random.below(titles.length)]!
      return { type: 'submit', id: ++id, title, durationMs: 20 + random.below(300) }
    }
  },
  readOnly: ['list'],
  finalRequests: [{ type: 'drain' }, { type: 'list' }],

  properties: {
    'no job is completed twice'(operations) {
      const completions = new Map<number, (typeof operations)[number]>()
      for (const operation of operations) {
        if (operation.request.type !== 'work' && operation.request.type !== 'drain') continue
        for (const id of [operation.reply ?? []].flat()) {
          const earlier = completions.get(id)
          if (earlier)
            return { message: `job ${id} was completed twice`, operations: [earlier, operation] }
          completions.set(id, operation)
        }
      }
      return undefined
    },

    'every job is done as submitted'(operations) {
      const list = operations.findLast(
        ({ request, isFinal, reply }) => request.type === 'list' && isFinal && reply,
      )
      if (list === undefined) return undefined
      for (const submit of operations) {
        const { request, outcome } = submit
        if (request.type !== 'submit' || outcome !== 'ok') continue
        const job = (list.reply as ListedJob[]).find(({ id }) => id === request.id)
        if (job?.state === 'done' && job.title === request.title) continue
        const message = `job ${request.id} is ${job ? JSON.stringify(job) : 'lost'}`
        return { message, operations: [submit, list] }
      }
      return undefined
    },
  },
})
