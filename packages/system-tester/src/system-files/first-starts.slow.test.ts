import { expect, test } from 'vitest'
import { test as testProgram } from '../job/test.ts'
import { smallService } from './testing/small-service.ts'

/** With one role, this seed has the runs at first starts. */
const ofFirstStarts = { seed: 4, runs: 1, for: '3s', faults: ['kill'], shrink: false }
const beforeData = 'kill:server@first-start,before-server-writes-data+5s'

const migration = (doneIf: string) => `
  if (!${doneIf}) fs.writeFileSync('data', '{}')
  JSON.parse(fs.readFileSync('data', 'utf8'))`
const isWritten = "(fs.existsSync('data') && fs.statSync('data').size > 0)"

test('a search crashes a migration, and its plan repeats the failure', async () => {
  const system = smallService({ start: migration('isRestart') })
  const found = await testProgram({ system, ...ofFirstStarts })
  expect(found).toMatchObject({ verdict: 'violated', replayable: true })
  expect(JSON.stringify(found.explanation)).toContain('during its first start')
  const again = await testProgram({ system, fault: found.faults, for: '3s', shrink: false })
  expect(again.verdict).toBe('violated')
})

test('a migration that can be repeated holds', async () => {
  const system = smallService({ start: migration(isWritten) })
  const { verdict, crashPoints } = await testProgram({ system, ...ofFirstStarts })
  expect(verdict).toBe('held')
  expect(crashPoints).toContainEqual(expect.objectContaining({ what: 'writes data', crashes: 1 }))
})

test('a role that cannot start while the crashed one is down is started again', async () => {
  const system = smallService({
    start: migration(isWritten),
    members: `roles: {
      server: { start },
      gateway: {
        async start({ servers: [server], port }) {
          await text(connect(server.port, server.name))
          createServer().listen(port)
        },
      },
    }`,
  })
  const { verdict, exits } = await testProgram({ system, fault: [beforeData], for: '2s', seed: 2 })
  expect(verdict).toBe('held')
  expect(exits).toMatchObject([{ role: 'gateway', exits: 3 }])
})

test('a supervised process may keep exiting until the lock of its migration expires', async () => {
  const start = `
    if (!isRestart) fs.writeFileSync('lock', String(Date.now()))
    else if (Date.now() - Number(fs.readFileSync('lock')) < 40_000) process.exit(1)
    ${migration(isWritten)}`
  const system = smallService({ start, role: "restart: 'always'" })
  const { verdict, exits } = await testProgram({ system, fault: [beforeData], for: '2s', seed: 2 })
  expect(verdict).toBe('held')
  expect(exits?.[0]?.exits).toBeGreaterThan(3)
})

test('the only candidate of an election may lead in the main loop of its start', async () => {
  const system = smallService({
    members: `roles: { worker: { async start() {
      (await import('quorate/system')).elected()
      for (;;) await new Promise((resolve) => setTimeout(resolve, 1_000))
    } } },
    election: { leaseMs: 2_000 },
    ...Object.fromEntries(['clients', 'client', 'requests', 'finalRequests', 'properties'].map((name) => [name])),`,
  })
  expect(await testProgram({ system, runs: 1 })).toMatchObject({
    verdict: 'held',
    warnings: [expect.stringContaining('n0 had not returned from start()')],
  })
})

const sleep = 'const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms))'

test('a role that gives up its start only after the time 0 is started again', async () => {
  const system = smallService({
    start: `${sleep}; if (isRestart) await sleep(30_000); ${migration(isWritten)}`,
    members: `roles: {
      server: { start },
      worker: {
        async start({ servers: [server] }) {
          ${sleep}
          const isUp = () => text(connect(server.port, server.name)).catch(() => false)
          for (let left = 25; !(await isUp()); await sleep(1_000))
            if (--left === 0) throw new Error('gave up')
          setInterval(() => {}, 1e6)
        },
      },
    }`,
  })
  const { verdict, exits } = await testProgram({ system, fault: [beforeData], seed: 2 })
  expect([verdict, exits?.[0]?.exits]).toEqual(['held', 1])
})

test.for([
  ['its first start', 'true', 'pause:0@1s+1ms'],
  ['a restart', 'isRestart', 'kill:0@1s+1s'],
])('a client that needs what start builds waits if %s is slow', async ([, isSlow, fault = '']) => {
  // After a restart, this client would not even throw. It would keep the missing value.
  const take = isSlow === 'true' ? 'globalThis.built.db' : 'globalThis.built?.db'
  const system = smallService({
    start: `${sleep}; if (${isSlow}) await sleep(15_000); globalThis.built = { db: {} }`,
    members: `clients: 'server', client() { const db = ${take}; return { ask: () => db.size } }`,
  })
  expect((await testProgram({ system, fault: [fault], seed: 2 })).verdict).toBe('held')
})

test('a holder that a crash before the time 0 has stalled does not violate an unfenced lock', async () => {
  const system = smallService({
    members: `roles: {
      server: { start },
      worker: {
        count: 2,
        start: ({ index, servers: [server] }) => void (async () => {
          ${sleep}
          const { acquired } = await import('quorate/system')
          const call = () => text(connect(server.port, server.name))
          await sleep(2_000 * index)
          const holder = acquired()
          while (!(await call().catch(() => false))) await sleep(100)
          if (index === 0) await sleep(500)
          await holder.act(call)
          setInterval(() => {}, 1e6)
        })(),
      },
    },
    lock: { leaseMs: 2_000, unfenced: true }`,
  })
  const { properties } = await testProgram({
    system,
    fault: ['kill:server@first-start+5s'],
    for: '1s',
    seed: 2,
  })
  expect(properties).toContainEqual(
    expect.objectContaining({ name: 'one holder at a time', verdict: 'held' }),
  )
})

test('a supervised process that can never start again keeps crashing', async () => {
  const system = smallService({ start: migration('isRestart'), role: "restart: 'always'" })
  const { properties } = await testProgram({ system, fault: [beforeData], shrink: false })
  expect(properties).toMatchObject([
    {
      name: 'no process keeps crashing after the faults',
      detail: expect.stringMatching(/has failed to start \d+ times in 1\d\d s/),
    },
  ])
})

test('a report names the request that a restarted worker only repeats', async () => {
  const system = smallService({
    members: `roles: {
      server: { start },
      worker: {
        async start({ servers: [server] }) {
          ${sleep}
          const isLocked = fs.existsSync('lock')
          fs.writeFileSync('lock', '')
          fs.rmSync('lock')
          for (; isLocked; await sleep(2_000))
            await text(connect(server.port, server.name).end('acquire'))
          createServer((socket) => socket.end()).listen(7000)
        },
      },
    },
    client: () => ({ ask: () => text(connect(7000, 'n1')) })`,
  })
  const fault = ['kill:worker@first-start,before-worker-removes-lock+1s']
  const { explanation, warnings } = await testProgram({ system, fault, for: '1s' })
  expect(JSON.stringify(explanation)).toContain('worker has only repeated')
  expect(warnings.join()).not.toContain('settleMs')
})
