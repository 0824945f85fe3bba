import { expect, test } from 'vitest'
import { test as testProgram } from '../test.ts'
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
