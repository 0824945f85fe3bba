import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { test as testProgram } from '../job/test.ts'

/** A client pays each job in the background, and pays the third one twice. */
const source = `import { createServer, get } from 'node:http'
import { text } from 'node:stream/consumers'
const call = (path) => new Promise((resolve) => get('http://n0:8000/' + path, (one) => resolve(text(one))))
const paid = []
const serve = ({ url }, response) => response.end(url === '/paid' ? paid.join() : String(paid.push(url.slice(5))))
export default {
  roles: { bank: { start: () => void createServer(serve).listen(8000) } },
  clients: 1,
  faults: [],
  settleMs: 0,
  client: () => ({
    add({ id }) {
      for (const ms of id === 'job3' ? [300, 900] : [300]) setTimeout(call, ms, 'pay/' + id)
    },
    paid: async () => (await call('paid')).split(','),
  }),
  requests: () => ((count) => () => ({ type: 'add', id: 'job' + ++count }))(0),
  readOnly: ['paid'],
  finalRequests: [{ type: 'paid' }],
  properties: {
    once(operations) {
      const last = operations.findLast(({ isFinal }) => isFinal)
      if (last && new Set(last.reply).size < last.reply.length) return { message: 'twice', operations: [last] }
    },
  },
}`

test("the report of a user's property shows the messages that mention its id", async () => {
  const system = join(temporaryFolder(), 'a.system.mjs')
  writeFileSync(system, source)
  const { explanation } = await testProgram({ system, runs: 1, for: '2s', rate: 10, shrink: false })
  const shown = explanation?.steps.filter(({ isFolded }) => !isFolded) ?? []
  expect(shown.flatMap(({ event }) => event.match(/GET \/pay\/\w+/) ?? [])).toEqual([
    'GET /pay/job3',
    'GET /pay/job3',
  ])
})

/** A queue, a worker that runs this code, and a client that never sees its job done. */
function queueWith(worker: string): string {
  const system = join(temporaryFolder(), 'a.system.mjs')
  writeFileSync(
    system,
    `import { createServer, get } from 'node:http'
    import { text } from 'node:stream/consumers'
    const call = (path) => new Promise((resolve, reject) =>
      get('http://n0:8000/' + path, { agent: false }, (one) => resolve(text(one))).on('error', reject))
    const serve = ({ url }, response) => url === '/wait' || response.end('[]')
    export default {
      roles: {
        queue: { start: () => void createServer(serve).listen(8000) },
        idle: { start: () => void createServer(serve).listen(8001) },
        worker: { start() { setInterval(() => {}, 20_000); ${worker} } },
      },
      clients: 1,
      client: () => ({ done: () => call('done') }),
      requests: () => () => ({ type: 'done' }),
      readOnly: ['done'],
      finalRequests: [{ type: 'done' }],
      properties: {
        'the job is done': (operations) => ({ message: 'it is not', operations: operations.slice(-1) }),
      },
    }`,
  )
  return system
}

const again = (path: string, ms: number) =>
  `const next = () => call('${path}').then(() => setTimeout(next, ${ms}), () => {}); next()`
const heartbeats = `setInterval(() => call('alive').catch(() => {}), 20_000)`

test.for([
  [
    'stops polling',
    again('poll', 700),
    [expect.stringMatching(/^worker has sent nothing since 2\.\d+ s\.$/)],
    'GET /poll',
  ],
  [
    'stops waiting for jobs, but sends heartbeats',
    `${again('wait', 0)}; ${heartbeats}`,
    [expect.stringMatching(/^worker has not sent GET \/wait to queue since 0\.\d+ s\. /)],
    'GET /wait',
  ],
  [
    'waits for jobs again',
    `const wait = () => call('wait').catch(() => setTimeout(wait, 500)); wait()`,
    [],
    'queue crashes',
  ],
] as const)('a report tells whether a worker %s', async ([, worker, remarks, step]) => {
  const options = { fault: ['kill:queue@3s+2s'], for: '6s', rate: 1, runs: 1, shrink: false }
  const { explanation, warnings } = await testProgram({ system: queueWith(worker), ...options })
  expect(explanation?.remarks).toEqual(remarks)
  const shown = explanation?.steps.filter(({ isFolded }) => !isFolded).map(({ event }) => event)
  expect(shown).toContain('queue crashes')
  expect(shown).toContainEqual(expect.stringContaining(step))
  expect(warnings.join()).not.toContain('settleMs')
})

/** A shop that acknowledges an order, and has it shipped a second later. The store runs this code for each request. */
function shopWith(store: string): string {
  const system = join(temporaryFolder(), 'a.system.mjs')
  writeFileSync(
    system,
    `import { createServer, get } from 'node:http'
    import { text } from 'node:stream/consumers'
    const call = (url) => new Promise((resolve, reject) =>
      get('http://' + url, { agent: false }, (one) => resolve(text(one))).on('error', reject))
    const shipped = []
    function sell({ url }, response) {
      const headers = Object.fromEntries(Array.from({ length: 20 }, (_, i) => ['header' + i, 'value']))
      console.log(JSON.stringify({ level: 30, time: Date.now(), url, headers, msg: 'order accepted' }))
      setTimeout(() => call('n0:8000' + url).catch(() => {}), 1000)
      response.end()
    }
    function keep({ url }, response) {
      ${store}
      response.end(url === '/list' ? shipped.join() : String(shipped.push(url.slice(1))))
    }
    export default {
      roles: {
        store: { start: () => void createServer(keep).listen(8000) },
        shop: { start: () => void createServer(sell).listen(8001) },
        other: { start: () => void setInterval(() => {}, 20_000) },
      },
      clients: 1,
      client: () => ({ buy: ({ id }) => call('n1:8001/' + id), list: () => call('n0:8000/list') }),
      requests: () => ((count) => () => ({ type: 'buy', id: 'order' + ++count }))(0),
      readOnly: ['list'],
      finalRequests: [{ type: 'list' }],
      properties: {
        shipped(operations) {
          const list = operations.findLast(({ isFinal, reply }) => isFinal && reply !== undefined)
          const lost = list && operations.find(({ request: { id }, outcome }) =>
            id && outcome === 'ok' && !list.reply.split(',').includes(id))
          return lost && { message: lost.request.id + ' is lost', operations: [lost, list] }
        },
      },
    }`,
  )
  return system
}

test('of many crashes, a report shows the one that has lost the work, and the message of a log line', async () => {
  const others = [0.1, 0.3, 0.5, 0.7, 2.2, 2.4, 2.6, 2.8].map((at) => `kill:other@${at}s+100ms`)
  const options = { fault: [...others, 'kill:shop@2s+100ms'], for: '4s', rate: 5, runs: 1 }
  const { explanation } = await testProgram({ system: shopWith(''), shrink: false, ...options })
  const shown = explanation?.steps.filter(({ isFolded }) => !isFolded) ?? []
  expect(shown.map(({ event }) => event)).toContain('shop crashes')
  expect(shown.map(({ effects }) => effects).join()).toContain('logs: order accepted, url "/order')
  expect(explanation?.remarks).toEqual([])
})

test('a report names a server that has stopped answering', async () => {
  const system = shopWith('if (shipped.length > 1) return')
  const options = { faults: [], for: '2s', rate: 5, runs: 1, shrink: false }
  const { explanation } = await testProgram({ system, ...options })
  expect(explanation?.remarks[0]).toMatch(
    /^store has sent nothing since .*, although it got GET \/order3 from shop/,
  )
})
