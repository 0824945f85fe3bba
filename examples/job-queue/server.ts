// One instance of the job queue: a replica, and an HTTP server in front of it.

import { once } from 'node:events'
import { createServer, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { createReplica, restoreReplica } from 'quorate/cluster'
import type * as Queue1 from './queue-1.ts'
import type * as Queue2 from './queue-2.ts'

const { values: flags } = parseArgs({
  options: {
    members: { type: 'string', default: '127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003' },
    self: { type: 'string', default: '127.0.0.1:7001' },
    http: { type: 'string', default: '8001' },
    data: { type: 'string', default: 'data' },
    join: { type: 'boolean', default: false },
    restore: { type: 'string' },
    // A real program would import its one machine. This flag stands for deploying another release.
    release: { type: 'string', default: '1' },
  },
})
const { machine }: typeof Queue2 = await import(`./queue-${flags.release}.ts`)
const { self, join, data: directory } = flags
const jobTimeoutMs = 30_000

if (flags.restore) await restoreReplica({ from: flags.restore, directory, machine })
const replica = await createReplica({
  machine,
  members: flags.members.split(','),
  self,
  directory,
  join,
})

const summaryOf = ({ waiting, running, done, failed }: Queue1.Queue & Partial<Queue2.Queue>) => ({
  waiting: [...waiting.values()],
  running: [...running.values()].map(({ job }) => job),
  done,
  failed,
})

const routes = new Map<string, (body: string) => unknown>([
  ['GET /jobs', () => replica.read(summaryOf, { previous: summaryOf })],
  ['POST /add', (payload) => replica.run.add(payload)],
  ['POST /take', () => replica.run.take(jobTimeoutMs)],
  ['POST /finish', (id) => replica.run.finish(Number(id))],
  ['GET /admin/status', () => replica.status()],
  ['POST /admin/remove', (address) => replica.removeMember(address)],
  ['POST /admin/keep-this-state', () => replica.keepThisState()],
  ['POST /admin/backup', () => replica.backup(`${directory}.backup`)],
])
if ('retry' in replica.run) routes.set('POST /retry', () => replica.run.retry())

/** After 503 nothing was done, so a client may try again. After 504 the command may have run. */
const statusCodes: { [name: string]: number } = {
  BadRequestError: 400,
  CommandError: 409,
  RefusedError: 503,
  UnknownOutcomeError: 504,
}

async function answer(request: IncomingMessage): Promise<[status: number, body: unknown]> {
  const route = routes.get(`${request.method} ${request.url}`)
  if (route === undefined)
    return [404, { error: `the routes are ${[...routes.keys()].join(', ')}` }]
  try {
    return [200, (await route(await text(request))) ?? null]
  } catch (error) {
    const { name, message } = error as Error
    return [statusCodes[name] ?? 500, { error: message }]
  }
}

const server = createServer((request, response) => {
  void answer(request).then(([status, body]) => {
    response.writeHead(status, { 'content-type': 'application/json' })
    response.end(`${JSON.stringify(body)}\n`)
  })
})
await once(server.listen(Number(flags.http), '127.0.0.1'), 'listening')
console.log(`release ${flags.release} listens on http://127.0.0.1:${flags.http}`)

const stopping = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => stopping.abort())

// Only the leader requeues. If two instances briefly do, no harm is done.
while (await sleep(1_000, true, { signal: stopping.signal }).catch(() => false)) {
  if (replica.status().role === 'leader') await replica.run.requeue().catch(console.error)
}

server.close()
await replica.close()
server.closeIdleConnections()
