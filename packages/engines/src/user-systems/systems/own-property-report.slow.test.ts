import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryFolder } from '../../testing/temporary-folder.ts'
import { test as testProgram } from '../test.ts'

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
