import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { runJob } from '@quorate/jobs/job'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { junitReport } from '../job/junit-report.ts'
import { planText } from '../job/plan-file.ts'
import { testProgram as runTest, test as testProgram } from '../job/test.ts'
import type { TestResult } from '../job/test-document.ts'
import type { TestOptions } from '../job/test-options.ts'
import { plansOf } from '../job/test-plans.ts'
import { loadSystem } from './system-file.ts'

/**
 * A counter on one server, which syncs each increment unless `sync` is replaced. `handle` runs before each request.
 * The other members replace those of the system.
 */
function counter({ sync = 'fs.fsyncSync(file)', handle = '', members = '' } = {}): string {
  const system = join(temporaryFolder(), 'counter.system.ts')
  writeFileSync(
    system,
    `import fs from 'node:fs'
    import { createServer, get } from 'node:http'
    import { text } from 'node:stream/consumers'
    import { DefiniteFailure, defineSystem } from 'quorate/system'

    const call = (port: number, path: string) => new Promise((resolve, reject) =>
      get({ host: '127.0.0.1', port, path }, (response) => resolve(text(response).then(Number)))
        .on('error', (error) => reject(error.code === 'ECONNREFUSED' ? new DefiniteFailure(error.code) : error)))

    export default defineSystem({
      roles: {
        server: {
          start({ port }) {
            const isRestarted = fs.existsSync('count')
            const file = fs.openSync('count', 'a')
            fs.fsyncSync(fs.openSync('.', 'r'))
            createServer((request, response) => {
              ${handle}
              if (request.url === '/add') { fs.writeSync(file, '+'); ${sync} }
              response.end(String(fs.fstatSync(file).size))
            }).listen(port)
          },
        },
      },
      clients: 2,
      client: ({ server: { port } }) => ({ add: () => call(port, '/add'), read: () => call(port, '/read') }),
      requests: (random) => () => ({ type: random.pick(['add', 'read']) }),
      readOnly: ['read'],
      finalRequests: [{ type: 'read' }],
      model: { initial: 0, step: (count, { type }) => (type === 'add' ? [count + 1, count + 1] : [count, count]) },
      converges: true,
      ${members}
    })`,
  )
  return system
}

const run = (system: string, options: TestOptions = {}) =>
  testProgram({ system, fault: ['delay:1ms@0s'], timeLimit: 3, rate: 5, shrink: false, ...options })

const violationOf = ({ properties }: TestResult) =>
  properties.find(({ verdict }) => verdict === 'violated')

test('an operation has its times', { tags: 'long' }, async () => {
  const members = `properties: { times: ([{ startMs, endMs }]) => ({ message: [startMs, endMs].map(Math.floor).join() }) },`
  const result = await run(counter({ members }), { fault: ['delay:10ms@0s'], timeLimit: 1 })
  // A handshake and a request take two round trips.
  expect(violationOf(result)?.detail).toBe('1,41')
})

describe('a power loss', () => {
  // Each may happen to keep every write.
  const fault = [1, 2, 3].map((second) => `power-loss:0@${second - 0.2}s+100ms`)

  test('takes nothing from a server that syncs', async () => {
    expect((await run(counter(), { fault })).verdict).toBe('held')
  })

  test('has its lost writes among the faults of the report, even long before the violation', {
    tags: 'long',
  }, async () => {
    const members = `model: undefined, properties: { 'fails at the end': () => ({ message: 'no', operations: [] }) }`
    const { lostWrites, store } = await run(counter({ sync: '', members }), {
      fault: [...fault, 'pause:0@5s+100ms'],
      timeLimit: 6,
      store: temporaryFolder(),
    })
    const page = readFileSync(join(store!, 'report.html'), 'utf8')
    const faults = /<h2>Faults<\/h2>.*?<\/ul>/s.exec(page)?.[0]
    expect(lostWrites).not.toEqual([])
    for (const { what } of lostWrites) expect(faults).toContain(`server’s disk: ${what}`)
  })

  test('shows a missing sync, which is shrunk to a plan that fails again', {
    tags: 'long',
  }, async () => {
    const [system, store] = [counter({ sync: '' }), temporaryFolder()]
    const result = await run(system, { fault, store, shrink: true })
    expect(violationOf(result)?.name).toBe('replies are linearizable')
    expect(result).toMatchObject({ replayable: true, shrunk: { requests: { length: 1 } } })
    const again = await testProgram({
      system,
      plan: join(result.store!, 'shrunk.json'),
      shrink: false,
    })
    expect(again.traceHash).toBe(result.shrunk?.traceHash)
  })
})

describe('a stored plan whose only write cannot succeed', () => {
  const fault = ['kill:0@1s+1s']

  /** Runs a plan with that fault, and with one `add`, by default while the server is down. */
  async function runWithOneAdd(system: string, atMicros = 1_500_000): Promise<TestResult> {
    const planOf = await plansOf({ system, fault, for: '4s' }, await loadSystem(system))
    const requests = [{ atMicros, client: 0, f: 'add', value: {} }]
    const plan = join(temporaryFolder(), 'plan.json')
    writeFileSync(plan, planText({ ...planOf(0, true), requests }))
    return await testProgram({ system, plan, runs: 1 })
  }

  test('is violated if the write fails only after a restart', async () => {
    const handle = "if (request.url === '/add' && isRestarted) return request.destroy()"
    expect((await runWithOneAdd(counter({ handle }), 3_500_000)).verdict).toBe('violated')
  })

  // The write never reaches the server, so the plan cannot tell these servers apart.
  test.for([
    ['is correct', ''],
    ['would lose the write', "if (request.url === '/add') return response.end('1')"],
  ])('is inconclusive if the server %s', { tags: 'long' }, async ([, handle = '']) => {
    expect((await runWithOneAdd(counter({ handle }))).verdict).toBe('inconclusive')
  })

  test('is inconclusive if the write always fails, and advises no refused flag', async () => {
    const system = counter({ handle: "if (request.url === '/add') return request.destroy()" })
    const { verdict, properties } = await runWithOneAdd(system)
    expect(verdict).toBe('inconclusive')
    expect(properties.find((one) => one.verdict === verdict)?.detail).toMatch(/without --plan$/)
  })
})

test('a search that is aborted during a further run does not hold', async () => {
  // Seed 2 has a run at crash points, and nothing crashes. So the server's second start belongs to that run.
  const aborter = new AbortController()
  let starts = 0
  const members = "faults: ['partition', 'reset']"
  const logged = (_: string, text: string) => {
    if (text.includes('started') && ++starts === 2) aborter.abort()
  }
  const system = counter({
    members,
    handle: "if (!globalThis.said) console.log((globalThis.said = 'started'))",
  })
  const caller = { replayOf: String, listeners: { logged } }
  const { tested } = await runJob({ signal: aborter.signal }, async (job) => ({
    tested: await runTest({ system, seed: 2, runs: 1, for: '8s' }, caller, job),
  }))
  expect(tested?.finding.seeds).toMatchObject([{ verdict: 'held' }])
  expect(tested?.finding.shown.report.verdict).toBe('inconclusive')
  expect(tested && junitReport(tested.finding, String)).toContain('failures="0" errors="1"')
})

test('a reply after the timeout is not reported as a failure', async () => {
  const handle = "if (request.url === '/add') return setTimeout(() => response.end('1'), 6_000)"
  const members = 'model: undefined, properties: { fine() {} }'
  const { properties } = await run(counter({ handle, members }), { timeLimit: 2 })
  expect(JSON.stringify(properties)).toContain('add operations succeeded in time')
})

test('the command for a plan that is not yet minimal does not shrink it further', async () => {
  const fault = [1, 2, 3].map((second) => `power-loss:0@${second - 0.2}s+100ms`)
  const options = { fault, store: temporaryFolder(), shrink: true, shrinkSeconds: 0.001 }
  const { explanation } = await run(counter({ sync: '' }), options)
  expect(explanation?.command).toMatch(/--plan \S+ --no-shrink$/)
})

test.for([
  { shrink: true, ending: /not shrunk\. .* raise --shrink-seconds\.$/ },
  { shrink: false, ending: /whether the seed repeats\. Lower --rate or --for\.$/ },
])(
  'a second run that is too slow gets advice that fits shrink: $shrink',
  async ({ shrink, ending }) => {
    let hours = 0
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => 3_600_000 * hours++)
    onTestFinished(() => clock.mockRestore())
    const notices: string[] = []
    const { verdict, replayable } = await testProgram(
      {
        system: counter({ sync: '' }),
        fault: ['power-loss:0@2s+100ms'],
        for: '3s',
        rate: 50,
        shrink,
      },
      { onNotice: (sentence) => notices.push(sentence) },
    )
    expect([verdict, replayable]).toEqual(['violated', undefined])
    expect(notices.at(-1)).toMatch(ending)
  },
)

test.for([
  [1_200_000, 'inconclusive'],
  [3_500_000, 'held'],
] as const)(
  'a stored plan whose client is busy until after the end, and writes at %d µs, is %s',
  async ([atMicros, verdict]) => {
    const system = counter()
    const planOf = await plansOf(
      { system, fault: ['pause:0@1s+2s'], for: '2s' },
      await loadSystem(system),
    )
    const requests = [
      { atMicros: 1_100_000, client: 0, f: 'read', value: {} },
      { atMicros, client: 0, f: 'add', value: {} },
    ]
    const plan = join(temporaryFolder(), 'plan.json')
    writeFileSync(plan, planText({ ...planOf(0, true), requests }))
    const result = await testProgram({ system, plan, runs: 1 })
    expect(result.verdict).toBe(verdict)
    expect(JSON.stringify(result.properties).includes('no add request of the plan was sent')).toBe(
      verdict !== 'held',
    )
  },
)

test('a plan whose requests have a large integer is shrunk', { tags: 'long' }, async () => {
  const members =
    "requests: () => () => ({ type: 'add', sentAtNanos: 1.7e18 }), properties: { fails: () => ({ message: 'always' }) },"
  const result = await run(counter({ members }), { timeLimit: 1, shrink: true })
  expect(result).toMatchObject({ verdict: 'violated', shrunk: { minimal: true } })
})

test('a client is cut off, while the other is served', async () => {
  const { properties, operations } = await run(counter(), {
    fault: ['isolate:n2@0s+20s'],
    timeLimit: 10,
    availability: 1,
  })
  expect(properties.filter(({ verdict }) => verdict === 'violated')).toMatchObject([
    { detail: expect.stringMatching(/on n2, which ended with timeout$/) },
  ])
  expect(operations.ok).toBeGreaterThan(10)
})

test('a request to a killed server fails for certain, if the client says so', async () => {
  const { operations } = await run(counter(), { fault: ['kill:all@1s+2s'] })
  expect(operations.byFunction.add).toMatchObject({
    info: 0,
    fail: expect.toSatisfy((count) => count > 0),
  })
})

test('a request that a partition has stalled is waited for, and its reply is checked', {
  tags: 'long',
}, async () => {
  // The client waits for TCP to connect, which next tries 63 s after the request.
  const members = `finalRequests: undefined, converges: false, requests: () => () => ({ type: 'add' }),
    client: ({ server: { port } }) => ({ add: () => call(port, '/add'), read() {} })`
  const handle = "if (performance.now() > 50e3) return response.end('1')"
  const { properties } = await run(counter({ members, handle }), {
    fault: ['isolate:n2@1s'],
    timeLimit: 40,
    rate: 2,
  })
  expect(properties[1]).toMatchObject({ name: 'replies are linearizable', verdict: 'violated' })
})

test('many refused requests do not make the check give up, although their outcomes are unknown', {
  tags: 'long',
}, async () => {
  const members = `requests: (random) => () => ({ type: 'add', id: random.below(1e9) }),
    client: ({ server: { port } }) => {
      const plain = (path) => call(port, path).catch(({ message }) => Promise.reject(new Error(message)))
      return { add: () => plain('/add'), read: () => plain('/read') }
    }`
  const options = { fault: ['kill:0@1s+20s'], timeLimit: 22 }
  expect((await run(counter({ members }), options)).verdict).toBe('held')
  // This reply is wrong after the restart, but the client might have sent the refused requests by then.
  const handle = "if (Date.now() > Date.UTC(2030, 0, 1, 0, 0, 20)) return response.end('-1')"
  const { properties } = await run(counter({ members, handle }), options)
  expect(properties[1]).toMatchObject({
    verdict: 'inconclusive',
    detail: expect.stringMatching(
      /were refused had no effect, this is a violation: .*DefiniteFailure/,
    ),
  })
})

test('final requests are retried for as long as a server may need', async () => {
  const downUntil = (seconds: number) =>
    counter({
      handle: `if (performance.now() > 2e3 && performance.now() < ${seconds}e3) return response.destroy()`,
    })
  expect((await run(downUntil(90))).verdict).toBe('held')
  expect(violationOf(await run(downUntil(900)))).toMatchObject({
    name: 'every client is served after the faults',
    detail: expect.stringContaining('socket hang up'),
  })
})

test('a paused server reads what has arrived meanwhile as one chunk', {
  tags: 'long',
}, async () => {
  const members = `roles: { server: { async start({ port }) {
      (await import('node:net')).createServer((socket) => socket.on('data', (chunk) => chunk.length < 10 || JSON.parse(String(chunk)))).listen(port)
    } } }, model: undefined,
    async client({ server }) {
      const socket = (await import('node:net')).connect(server.port)
      return { add: () => void socket.write('{}'), read() {} }
    }`
  const system = counter({ members })
  expect((await run(system, { rate: 10 })).verdict).toBe('held')
  expect((await run(system, { rate: 10, fault: ['pause:0@1s+2s'] })).exceptions[0]?.text).toMatch(
    /^SyntaxError/,
  )
})

test('a search finds a server that has no listener for the errors of its sockets', async () => {
  const members = `roles: { server: { async start({ port }) {
      (await import('node:net')).createServer((socket) => socket.resume()).listen(port)
    } } }, model: undefined, clients: 1,
    async client({ server }) {
      const socket = (await import('node:net')).connect(server.port).on('error', () => {})
      return { add: () => void socket.write('+'), read() {} }
    }`
  const search = { timeLimit: 8, testCount: 4, threads: 1, shrink: false }
  const result = await testProgram({
    system: counter({ members }),
    nemesis: ['reset'],
    ...search,
  })
  expect(result).toMatchObject({ exceptions: [{ text: 'Error: read ECONNRESET' }] })
})

test('a wrong port is named, and the faults are not blamed', { tags: 'long' }, async () => {
  const members =
    "client: () => ({ add: () => call(3000, '/add'), read: () => call(3000, '/read') })"
  await expect(run(counter({ members }), { fault: ['pause:0@2s+1s'] })).rejects.toThrow(
    /^no request succeeds.* tried port 3000, on which no host ever listened. The listeners are n0 on 8000/,
  )
})

test('a system sees the variables of each test in one process', { tags: 'long' }, async () => {
  onTestFinished(() => void vi.unstubAllEnvs())
  const system = counter({ members: 'clients: Number(process.env.CLIENTS ?? 2)' })
  expect((await run(system, { timeLimit: 1 })).settings.concurrency).toBe(2)
  vi.stubEnv('CLIENTS', '1')
  expect((await run(system, { timeLimit: 1 })).settings.concurrency).toBe(1)
})

test('an uncaught exception is a violation', { tags: 'long' }, async () => {
  const result = await run(counter({ handle: "throw new Error('no such route')" }))
  expect(violationOf(result)).toMatchObject({
    name: 'no process exits or hangs',
    detail: 'n0 exited with code 1',
  })
  expect(result.exceptions).toMatchObject([{ text: 'Error: no such route' }])
})

test('clients that run in a role restart with it, and may fail to converge', async () => {
  const members = `roles: { peer: { count: 2 } }, clients: 'peer', model: undefined,
    client() { let count = 0; return { add: () => ++count, read: () => count } }`
  const result = await run(counter({ members }), { fault: ['kill:0@2900ms+1s'] })
  expect(violationOf(result)?.detail).toMatch(/read still gave 0 on n0 and \d+ on n1$/)
})

test.for([
  ['client: () => ({ add: () => new Map(), read() {} })', "returned a Map from the client's add()"],
  [
    'client: () => ({ add() {} }), readOnly: []',
    "a request of the type 'read', but the functions of its client are add",
  ],
  ['client() {}', 'got no object from client()'],
  ["readOnly: ['raed']", 'has no function raed in its client'],
  [
    "async client() { new (await import('node:worker_threads')).Worker('') }",
    'started a worker thread in counter.system.ts:',
  ],
  [
    'model: { initial: 0, step: () => undefined, partition: () => () => 1 }',
    'model.partition: a function is not plain data',
  ],
  ['model: { initial: 0, step: () => 1 }', 'model.step: it must return [state, reply]'],
  [
    "async client() { process.dlopen({}, '/x/node_modules/store/a.node') }",
    'needs the native addon store/a.node',
  ],
] as const)('the mistake in %s is named', async ([members, message]) => {
  await expect(run(counter({ members }))).rejects.toMatchObject({
    name: 'UsageError',
    message: expect.stringContaining(message),
  })
})

describe('the explanation of a user’s property', () => {
  const members = `model: undefined, converges: false, properties: { 'no add is lost': (operations) => {
    const add = operations.find(({ request, outcome }) => request.type === 'add' && outcome === 'ok')
    if (add && operations.at(-1).reply === 0) return { message: 'the note n1 is lost', operations: [add] }
  } }`

  test('keeps its words, and has the fault that follows the operations which it names', async () => {
    const { explanation } = await run(counter({ members }), { fault: ['disk-loss:0@2.99s+1s'] })
    expect(explanation?.summary).toMatch(/: the note n1 is lost\.$/)
    expect(explanation?.faults.map(({ timeMicros }) => timeMicros)).toEqual([2_990_000])
    const shown = explanation?.steps.filter(({ isFolded }) => !isFolded)
    expect(shown?.at(-1)?.effects).toContain('gets the reply 0')
  })
})

test('a model that throws on a shrunk history leaves the verdict', { tags: 'long' }, async () => {
  const members = `requests() { let n = 0; return () => ({ type: n++ === 0 ? 'read' : 'add' }) },
    model: { initial: null, step: (opened, { type }) =>
      type === 'read' ? [opened ?? { count: 0 }, opened?.count ?? 0] : [{ count: opened.count + 2 }, opened.count + 2] }`
  const { verdict, explanation } = await run(counter({ members }), { rate: 1, shrink: true })
  expect(verdict).toBe('violated')
  expect(explanation?.operations.map(({ request }) => request)).toEqual(['read', 'add'])
})

test('the explanation of an exit names the error, and shows what a restart logged', async () => {
  const handle = `if (fs.existsSync('crashed')) throw new RangeError('a second life')`
  const system = counter({ handle })
  const start = `if (fs.existsSync('count')) { console.log('recovered'); fs.writeFileSync('crashed', '') }`
  writeFileSync(system, readFileSync(system, 'utf8').replace('const file =', `${start}; $&`))
  const { explanation } = await run(system, { fault: ['crash:0@1s+100ms'] })
  expect(explanation?.summary).toContain('exited with code 1, after RangeError: a second life')
  const effects = explanation?.steps.flatMap((step) => (step.isFolded ? [] : step.effects))
  expect(effects).toEqual(expect.arrayContaining(['logs: recovered', 'exits']))
})

test('a host that restarts while it is paused gets the data of a connection that it accepts meanwhile', {
  tags: 'long',
}, async () => {
  const folder = temporaryFolder()
  writeFileSync(
    join(folder, 'echo.cjs'),
    "require('node:net').createServer((socket) => socket.pipe(socket)).listen(80)",
  )
  const system = join(folder, 'echo.system.mjs')
  writeFileSync(
    system,
    `import { once } from 'node:events'
    import { connect } from 'node:net'
    import { setTimeout as sleep } from 'node:timers/promises'
    async function echo() {
      await sleep(2000)
      const socket = connect(80, 'n0')
      socket.write('!')
      return Promise.race([once(socket, 'data').then(String), sleep(2500, 'lost')])
    }
    export default {
      roles: { server: { command: () => ['./echo.cjs'] } },
      clients: 1,
      client: () => ({ echo }),
      requests: () => () => ({ type: 'echo' }),
      properties: { echoes: ([{ reply }]) => (reply === '!' ? undefined : { message: reply }) },
    }`,
  )
  // The seed decides where the harness's own first message comes among the others.
  const { runs } = await run(system, {
    fault: ['kill:n0@1s+500ms', 'pause:n0@1200ms+2s'],
    latency: 300,
    rate: 1,
    runs: 6,
  })
  expect(runs.filter(({ verdict }) => verdict !== 'held')).toEqual([])
})
