import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { Session } from 'node:inspector/promises'
import { basename, join } from 'node:path'
import { runInThisContext } from 'node:vm'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, onTestFinished, test } from 'vitest'
import { test as testSystem } from '../job/test.ts'
import type { TestResult } from '../job/test-document.ts'
import { smallService } from '../system-files/testing/small-service.ts'
import { FunctionRecorder } from './function-recorder.ts'

/** Each function begins with `ran`, on its first line. No function that never runs is within another such function. */
const judged = {
  'package.json': '{}',
  'ran.cjs': `exports.ran = (id) => globalThis.ranInHarness?.add(id) ?? console.error('ran', id)`,
  'shared.ts': `import { ran } from './ran.cjs'

    interface Unused { readonly text: string }
    export const inProperty = (): undefined => void ran('inProperty')
    export function inCommand(): string { ran('inCommand')
      return './server.cts'
    }
    export const [used, unused] = [(_?: Unused) => ran('used'), () => ran('unused')]
    export class Account {
      constructor(readonly owner: string) { ran('constructor') }
      deposit() { ran('deposit') }
      get balance() { return ran('balance') }
    }`,
  'plain.mjs': `import { ran } from './ran.cjs'
    export function beforeExit() { ran('beforeExit') }
    export async function* neverCalled() { ran('neverCalled') }`,
  'server.cts': `import * as net from 'node:net'
    import { ran } from './ran.cjs'
    import { Account, used } from './shared.ts'
    export { unused } from './shared.ts'

    const decorate = (_method: unknown, _context: unknown) => void ran('decorate')
    class Routes {
      @decorate
      missed() { ran('missed') }
    }
    used(new Routes() as never)
    new Account('a').deposit()
    net.createServer((socket) => { ran('connection')
      socket.on('error', () => {}).end()
      socket.on('timeout', () => ran('timeout'))
    }).listen(Number(process.argv[2]))
    const beforeKill = () => ran('beforeKill')
    const isFirstStart = Date.now() % 60_000 < 500
    if (isFirstStart) setTimeout(beforeKill, 900)
    setTimeout(() => ran('tomorrow'), 86_400_000)`,
  'judged.system.mts': `import { connect } from 'node:net'
    import { text } from 'node:stream/consumers'
    import { beforeExit } from './plain.mjs'
    import { ran } from './ran.cjs'
    import { inCommand, inProperty } from './shared.ts'

    function startWorker() { ran('startWorker')
      process.on('exit', beforeExit)
      if (Date.now() % 60_000 < 500) setTimeout(process.exit, 600)
      else process.off('exit', beforeExit)
      setInterval(Date.now, 60_000)
    }
    export default {
      roles: {
        server: { command: ({ port }) => [inCommand(), port] },
        worker: { start: startWorker, restart: 'always' },
      },
      clients: 1,
      client: ({ server }) => ({
        ask: () => text(connect(server.port, server.name)),
        forget: () => ran('forget'),
      }),
      requests: () => () => ({ type: 'ask' }),
      properties: { 'any reply is right': () => inProperty() },
    }`,
}

const short = { for: '2s', rate: 5, shrink: false } as const

const locationsIn = ({ coverage }: TestResult) =>
  coverage?.functionsNeverRun.map(({ file, line }) => `${basename(file)}:${line}`)

test('names exactly the functions that have not logged that they ran', async () => {
  const folder = temporaryFolder()
  for (const [name, text] of Object.entries(judged)) writeFileSync(join(folder, name), text)
  const ran = new Set<string>()
  Reflect.set(globalThis, 'ranInHarness', ran)
  onTestFinished(() => void Reflect.deleteProperty(globalThis, 'ranInHarness'))
  const system = join(folder, 'judged.system.mts')
  const store = temporaryFolder()
  const result = await testSystem({
    system,
    ...short,
    runs: 1,
    fault: ['crash:n0@1s+100ms'],
    store,
  })

  const logs = join(result.store ?? '', 'node-logs')
  for (const name of readdirSync(logs))
    for (const [, id] of readFileSync(join(logs, name), 'utf8').matchAll(/ran (\w+)/g)) ran.add(id!)
  const silent = Object.entries(judged).flatMap(([name, text]) =>
    text
      .split('\n')
      .flatMap((line, index) =>
        [...line.matchAll(/ran\('(\w+)'/g)].flatMap(([, id]) =>
          ran.has(id!) ? [] : `${name}:${index + 1}`,
        ),
      ),
  )
  expect([...ran]).toEqual(
    expect.arrayContaining(['beforeKill', 'beforeExit', 'inProperty', 'inCommand']),
  )
  expect(result.verdict).toBe('held')
  expect(locationsIn(result)?.sort()).toEqual(silent.sort())
  expect(result.coverage).toMatchObject({ hostsWithoutCoverage: [], filesWithoutCoverage: [] })
})

test('joins the coverage and the counts of the seeds that run in threads', async () => {
  const system = smallService({ start: `const neverRuns = () => name` })
  const more = `
    import { isMainThread } from 'node:worker_threads'
    const inThread = () => undefined
    const onlyInThreads = () => (isMainThread ? undefined : inThread())`
  const text = readFileSync(system, 'utf8').replace('() => undefined', '() => onlyInThreads()')
  writeFileSync(system, text + more)
  const result = await testSystem({ system, ...short, runs: 2, threads: 1, faults: ['pause'] })
  expect(result.coverage?.functionsNeverRun.map(({ name }) => name)).toEqual(['neverRuns'])
  expect(result.examinedInAllRuns?.['any reply is right']?.count).toBeGreaterThan(
    result.operations.ok,
  )
})

test('says so if a host has ended without its coverage', async () => {
  const system = smallService({
    role: `restart: 'always'`,
    start: `if (!isRestart) setTimeout(() => process.removeAllListeners('exit').abort(), 500)`,
  })
  const result = await testSystem({ system, ...short, runs: 1, fault: ['pause:n0@1s+1ms'] })
  expect(result.coverage?.hostsWithoutCoverage).toEqual([{ seed: 1, host: 'n0' }])
})

test('leaves the counters of another tool as they are', async () => {
  const session = new Session()
  session.connect()
  onTestFinished(() => session.disconnect())
  await session.post('Profiler.enable')
  await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true })
  const filename = 'file:///project/counted.js'
  const counted = runInThisContext('(function counted() {})', { filename })
  counted()
  const recorder = FunctionRecorder.start()
  counted()
  const recorded = recorder?.take().find(({ url }) => url === filename)
  recorder?.stop()
  counted()
  const { result } = await session.post('Profiler.takePreciseCoverage')
  expect(recorded?.functions).toMatchObject([{ name: 'counted', hasRun: true }])
  expect(result.find(({ url }) => url === filename)?.functions[1]?.ranges[0]?.count).toBe(3)
})
