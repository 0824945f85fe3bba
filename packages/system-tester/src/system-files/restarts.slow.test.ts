import { runJob } from '@quorate/jobs/job'
import { UsageError } from '@quorate/primitives/usage-error'
import { describe, expect, test } from 'vitest'
import { testProgram } from '../job/test.ts'
import { testResult } from '../job/test-document.ts'
import { type Finding, figureRows, totalRows, warnings } from '../job/test-finding.ts'
import type { TestOptions } from '../job/test-options.ts'
import { smallService } from './testing/small-service.ts'

async function run(system: string, options: TestOptions = {}) {
  const given = { system, fault: ['delay:1ms@0s'], for: '3s', rate: 5, shrink: false, ...options }
  const finding = await runJob(
    {},
    async (job) => (await testProgram(given, { replayOf: () => '' }, job))?.finding as Finding,
  )
  const { trace, supervisor } = finding.shown.run
  return {
    ...testResult(finding),
    violation: finding.shown.report.properties.find(({ verdict }) => verdict === 'violated'),
    report: [
      ...warnings(finding),
      ...[...totalRows(finding), ...figureRows(finding)].map((row) => row.join(': ')),
    ],
    /** Each end of a process that was no violation, with its time in whole seconds. */
    endings: supervisor.exits.map(
      ({ node, what, atMicros }) => `${Math.floor(atMicros / 1e6)} s: ${node} ${what}`,
    ),
    restartsAndCrashes: trace.events
      .filter(({ kind, atMicros }) => atMicros > 0 && (kind === 'start' || kind === 'crash'))
      .map(({ kind, who }) => `${kind} ${who}`),
  }
}

const crashOnce = "if (!isRestart) setTimeout(() => { throw new Error('lost the lease') }, 1_500)"

describe('a supervisor', () => {
  test('restarts a process, and the report has its exit and its exception', async () => {
    const { verdict, exits, report } = await run(
      smallService({ role: "restart: 'always'", start: crashOnce }),
    )
    expect(verdict).toBe('held')
    expect(exits).toMatchObject([{ role: 'server', exits: 1, uncaughtExceptions: [{ count: 1 }] }])
    expect(report).toContain('exits: server exited and was restarted once')
    expect(report.filter((line) => line.includes('lost the lease'))).toEqual([
      expect.stringMatching(/^an uncaught exception ended server once, in seed 1: Error: lost/),
    ])
  })

  test.for([
    ["restart: 'no'", 1, 'violated'],
    ["restart: 'on-failure'", 0, 'violated'],
    ["restart: 'on-failure'", 1, 'held'],
  ] as const)('with %s, the exit code %i gives %s', async ([role, code, verdict]) => {
    const start = `if (!isRestart) setTimeout(() => process.exit(${code}), 1_500)`
    expect(await run(smallService({ role, start }))).toMatchObject({ verdict })
  })

  test.for([
    ['as it starts', "if (isRestart) throw new Error('the lock file exists')"],
    ['after it has served for a while', 'if (isRestart) setTimeout(() => process.exit(1), 40_000)'],
  ])('blames a process that keeps crashing %s', async ([, start = '']) => {
    const system = smallService({ role: "restart: 'always'", start })
    expect((await run(system, { fault: ['kill:server@2s'] })).violation).toMatchObject({
      name: 'no process keeps crashing after the faults',
      detail: expect.stringMatching(/^n0 exited with code 1, and has crashed \d+ times/),
    })
  })

  test.for([
    "process.on('SIGTERM', () => server.close()); if (!isRestart) setTimeout(() => process.kill(process.pid), 1_000)",
    'if (!isRestart) setTimeout(() => server.close(), 1_000)',
  ])('restarts a process with a client when it runs out of work: %s', async (start) => {
    const system = smallService({ role: "restart: 'always'", start, members: "clients: 'server'" })
    expect(await run(system)).toMatchObject({ verdict: 'held', exits: [{ exits: 1 }] })
  })

  test('lets a client keep a process alive that has only probed a port', async () => {
    const start = 'await new Promise((done) => server.listen(0, () => server.close(done))); return'
    const members = "clients: 'server', client: () => ({ ask: () => 1 })"
    const result = await run(smallService({ role: "restart: 'always'", start, members }))
    expect(result).toMatchObject({ verdict: 'held', endings: [] })
  })

  test('blames a process that keeps crashing after the restart of another role', {
    tags: 'long',
  }, async () => {
    const start = `if (name === 'n0' && isRestart) createServer((socket) => socket.on('error', () => {})).listen(9_000)
      if (name === 'n1') setInterval(() => connect(9_000, 'n0', () => process.exit(1)).on('error', () => {}), 40_000)`
    const system = smallService({
      start,
      members: "roles: { store: { start }, worker: { start, restart: 'always' } }",
    })
    const { violation } = await run(system, { fault: ['kill:store@1s+100ms'] })
    expect(violation?.name).toBe('no process keeps crashing after the faults')
  })

  test('restarts a process whose start throws, even if it listens for rejections', async () => {
    const start = `process.on('unhandledRejection', () => {})
      if (isRestart && !fs.existsSync('failed')) { fs.writeFileSync('failed', ''); throw new Error('down') }`
    const system = smallService({ role: "restart: 'always'", start })
    const result = await run(system, { fault: ['kill:server@1s+100ms'] })
    expect(result).toMatchObject({ verdict: 'held', endings: ['1 s: n0 exited with code 1'] })
  })

  test('does not blame crashes that end by themselves', async () => {
    const start = 'if (isRestart && Date.now() < Date.UTC(2030, 0, 1, 0, 0, 15)) process.exit(1)'
    const system = smallService({ role: "restart: 'always'", start })
    const { verdict, endings } = await run(system, { fault: ['kill:server@1s+1s'] })
    expect(verdict).toBe('held')
    expect(endings.map((text) => Number.parseInt(text, 10))).toEqual([2, 3, 5, 9])
  })

  test('restarts a process before the test begins, but one that never starts is a setup error', {
    tags: 'long',
  }, async () => {
    const role = "restart: 'always'"
    const late = smallService({ role, start: 'if (!isRestart) process.exit(1)' })
    expect(await run(late)).toMatchObject({ verdict: 'held', exits: [{ exits: 1 }] })
    const never = run(smallService({ role, start: "throw new Error('no such setting')" }))
    await expect(never).rejects.toThrow(UsageError)
    await expect(never).rejects.toThrow(/while it was starting: Error: no such setting/)
  })
})

describe('a shutdown', () => {
  const ignoreSignal = "process.on('SIGTERM', () => {})"

  test.for([
    ['', '', '1 s: n0 was ended by SIGTERM, for which it has no listener'],
    ["process.on('SIGTERM', () => server.close())", '', '1 s: n0 exited with code 0'],
    [ignoreSignal, '', '31 s: n0 was ended by SIGKILL'],
    [ignoreSignal, 'gracePeriodMs: 5_000', '6 s: n0 was ended by SIGKILL'],
  ])('of a server with %j and %j ends as: %s', async ([start = '', role = '', ending]) => {
    const result = await run(smallService({ start, role }), { fault: ['shutdown:server@1s'] })
    expect(result).toMatchObject({ verdict: 'held', endings: [ending] })
    expect(result.restartsAndCrashes).toEqual(['crash n0', 'start n0'])
  })

  test('takes the hosts of a role in turn, even after the faults have ended', async () => {
    const system = smallService({ start: ignoreSignal, role: 'count: 2, gracePeriodMs: 4_000' })
    const { restartsAndCrashes, report } = await run(system, { fault: ['shutdown:server@1s+1s'] })
    expect(restartsAndCrashes).toEqual(['crash n0', 'start n0', 'crash n1', 'start n1'])
    expect(report).toContain(
      'server did not exit within its grace period after SIGTERM, and was killed 2 times',
    )
  })

  test('may end with any exit code, and the report counts those other than 0', async () => {
    const start = "process.on('SIGTERM', () => process.exit(name === 'n0' ? 0 : 10))"
    const system = smallService({ start, role: 'count: 2' })
    const { verdict, report } = await run(system, { fault: ['shutdown:server@1s'] })
    expect(verdict).toBe('held')
    expect(report).toContain(
      'shutdowns: server was shut down 2 times, and exited with an error code once',
    )
  })

  test('waits for a paused process, and ends with a process that a fault kills', async () => {
    const paused = await run(smallService(), { fault: ['pause:n0@0.5s+2s', 'shutdown:n0@1s'] })
    expect(paused.endings).toEqual(['2 s: n0 was ended by SIGTERM, for which it has no listener'])
    const fault = ['shutdown:n0@1s', 'kill:n0@2s+100ms']
    const killed = await run(smallService({ start: ignoreSignal }), { fault })
    expect(killed).toMatchObject({ verdict: 'held', endings: [] })
    expect(killed.restartsAndCrashes).toEqual(['crash n0', 'start n0'])
  })

  test('of the default search is repeated only if the role has a listener', {
    tags: 'long',
  }, async () => {
    const search = {
      fault: [],
      for: '16s',
      rate: 1,
      seed: 5,
      runs: 1,
      faults: ['kill', 'shutdown'],
    }
    const start = "process.on('SIGTERM', () => process.exit())"
    expect((await run(smallService({ start }), search)).endings.length).toBeGreaterThan(1)
    expect((await run(smallService(), search)).report).toContain(
      'shutdowns: server was shut down once, and had no listener for SIGTERM',
    )
  })

  test('sends no further request to a client inside the process', async () => {
    const system = smallService({
      start: `process.on('SIGTERM', () => { globalThis.isClosed = true; setTimeout(() => server.close(), 1_000) })`,
      members: `clients: 'server', client: () => ({ ask: () => globalThis.isClosed && process.exit(7) })`,
    })
    const { endings, operations } = await run(system, { fault: ['shutdown:server@1s'] })
    expect(endings).toEqual(['2 s: n0 exited with code 0'])
    expect(operations.fail).toBeGreaterThan(0)
  })
})

describe('a role', () => {
  test("with crashes: 'never' is spared by a fault that is aimed at it", async () => {
    const system = smallService({
      members: "roles: { store: { start, crashes: 'never' }, server: { start } }",
      start: "if (name === 'n0') console.log('[quorate] leader 1')",
    })
    const fault = ['kill:leader@1s+100ms', 'power-loss:all@2s+100ms']
    expect(await run(system, { fault })).toMatchObject({
      missedFaults: ['crash:leader@1s+100ms'],
      restartsAndCrashes: ['crash n1', 'start n1'],
    })
  })

  test("with crashes: 'stop' loses no more than maxFaulty hosts", async () => {
    const role = "count: 3, crashes: 'stop', maxFaulty: 2"
    const start = "if (name === 'n2') console.log('[quorate] leader 1')"
    const system = smallService({ role, start, members: 'clients: 3' })
    const result = await run(system, { fault: ['kill:leader@1s', 'kill:0,1@2s'] })
    expect(result).toMatchObject({ verdict: 'held', restartsAndCrashes: ['crash n2', 'crash n0'] })
    await expect(run(system, { fault: ['kill:all@1s'] })).rejects.toThrow('has maxFaulty 2')
    const drawn = await run(system, { fault: ['kill:0,1@1s', 'kill:majority@2s'] })
    expect(new Set(drawn.restartsAndCrashes)).toEqual(new Set(['crash n0', 'crash n1']))
  })

  test("with crashes: 'stop' is spared by a restart that is aimed at it", async () => {
    const system = smallService({
      start: "if (name === 'n1') console.log('[quorate] leader 1')",
      members: "roles: { server: { start }, old: { start, crashes: 'stop', maxFaulty: 1 } }",
    })
    const result = await run(system, { fault: ['kill:leader@1s', 'restart:leader@2s'] })
    expect(result.restartsAndCrashes).toEqual(['crash n1'])
  })

  test('is inconclusive if the server of every client stays down', async () => {
    const system = smallService({ role: 'count: 2, maxFaulty: 1', members: 'clients: 2' })
    const result = await run(system, { fault: ['kill:server-0@1s'], clients: 1 })
    expect(result.verdict).toBe('inconclusive')
  })

  test('keeps maxFaulty hosts down after the faults, and the other clients must be served', async () => {
    const role = 'count: 2, maxFaulty: 1'
    const fault = ['kill:server@1s']
    const spread = await run(smallService({ role, members: 'clients: 2' }), { fault })
    expect(spread.verdict).toBe('held')
    expect(spread.restartsAndCrashes).toEqual(['crash n0', 'crash n1', 'start n1'])
    const members = "clients: 2, client: () => ({ ask: () => text(connect(8000, 'n0')) })"
    expect((await run(smallService({ role, members }), { fault })).violation?.name).toBe(
      'every client is served after the faults',
    )
  })
})
