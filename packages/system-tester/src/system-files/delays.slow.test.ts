import { randomUUID } from 'node:crypto'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { test as testProgram } from '../job/test.ts'
import type { TestOptions } from '../job/test-options.ts'
import { loadSystem } from './system-file.ts'

/** A server that hands out 1, 2, 3 and so on. `next` is the body of the async function that gives the next number. */
function numbers(next: string, start = ''): string {
  const system = join(temporaryFolder(), 'numbers.system.mjs')
  writeFileSync(
    system,
    `import fs from 'node:fs'
    import { connect, createServer } from 'node:net'
    import { tmpdir } from 'node:os'
    import { text } from 'node:stream/consumers'
    import { defineSystem } from 'quorate/system'

    let count = 0
    async function next() { ${next} }
    export default defineSystem({
      roles: { server: { start({ port }) {
        ${start}
        createServer(async (socket) => socket.on('error', () => {}).end(String(await next()))).listen(port)
      } } },
      clients: 2,
      client: ({ server }) => ({ next: async () => JSON.parse(await text(connect(server.port, '127.0.0.1'))) }),
      requests: () => () => ({ type: 'next' }),
      faults: [],
      model: { initial: 0, step: (count) => [count + 1, count + 1] },
    })`,
  )
  return system
}

const run = (system: string, options: TestOptions = {}) =>
  testProgram({ system, timeLimit: 2, testCount: 1, threads: 1, shrink: false, ...options })

describe('a server that awaits a file between its read and its write', () => {
  const increment = `const read = count
    await fs.promises.writeFile('count', String(read + 1))
    return (count = read + 1)`

  test('loses an update in a seed that delays its files', async () => {
    const { verdict, store } = await run(numbers(increment), { seed: 4, store: temporaryFolder() })
    expect(verdict).toBe('violated')
    const page = readFileSync(join(store as string, 'report.html'), 'utf8')
    expect(page).toMatch(/in this order: open count, (open|write) count/)
  })

  test('loses an update, and the shrunk plan keeps only the delay that this needs', {
    tags: 'long',
  }, async () => {
    const store = temporaryFolder()
    const system = numbers(increment)
    const found = await run(system, { testCount: 10, shrink: true, store })
    expect(found).toMatchObject({
      verdict: 'violated',
      shrunk: { faults: [], delays: ['files:n0'] },
    })
    const page = readFileSync(join(found.store as string, 'report.html'), 'utf8')
    expect(page).toMatch(/in this order: open count, (open|write) count/)
    const file = join(found.store as string, 'shrunk.json')
    const { delays, ...plan } = JSON.parse(readFileSync(file, 'utf8'))

    const again = () => testProgram({ system, plan: file, testCount: 1, shrink: false })
    expect((await again()).traceHash).toBe(found.shrunk?.traceHash)
    // Without delays, work takes no time.
    writeFileSync(file, JSON.stringify(plan))
    expect((await again()).verdict).toBe('held')
    writeFileSync(file, JSON.stringify({ ...plan, delays: { ...delays, only: ['disk:n0'] } }))
    await expect(again()).rejects.toThrow("delays.only has 'disk:n0'")
  })

  test('holds with a lock', { tags: 'long' }, async () => {
    const locked = `return (globalThis.lock = Promise.resolve(globalThis.lock).then(async () => { ${increment} }))`
    expect((await run(numbers(locked), { rate: 50, testCount: 2 })).verdict).toBe('held')
  })
})

test('an asynchronous sync waits for a stalled disk, while the timers of its host go on', async () => {
  const system = numbers(
    `const before = ticks
    await fs.promises.appendFile('log', '+', { flush: true })
    if (ticks - before > 5) console.log('[quorate] sometimes true ticks during a sync')
    return ++count`,
    'globalThis.ticks = 0; setInterval(() => ticks++, 100)',
  )
  const { verdict, properties, sometimes } = await run(system, { fault: ['disk-stall:n0@0.5s+1s'] })
  expect(verdict).toBe('held')
  expect(properties).toContainEqual(
    expect.objectContaining({ name: 'slow disks delay syncs', verdict: 'held' }),
  )
  expect(sometimes).toEqual({ 'ticks during a sync': true })
})

describe('a write outside the working directory', () => {
  const beside = "import.meta.dirname + '/value'"

  test.for([
    `fs.writeFileSync(${beside}, '1')`,
    `fs.symlinkSync(${beside}, 'link'); await fs.promises.open('link', 'w')`,
    "fs.symlinkSync(import.meta.dirname, 'link'); fs.writeFileSync('link/../' + import.meta.dirname.split('/').at(-1) + '/value', '1')",
    `fs.writeFileSync(new TextEncoder().encode(${beside}), '1')`,
    `fs.writeFileSync('draft', '1'); fs.rename('draft', ${beside}, () => {})`,
  ])('is stopped and named: %s', async (write) => {
    const system = numbers(write)
    await expect(run(system)).rejects.toThrow(/n0 was about to change .*value, which is outside/)
    expect(existsSync(join(dirname(system), 'value'))).toBe(false)
  })

  test.for([
    `await fs.promises.writeFile(${beside}, '1').catch(() => {})`,
    `fs.createWriteStream(${beside})`,
    `void fs.promises.appendFile(${beside}, '1')`,
  ])('is also stopped while the system’s file is loaded: %s', async (write) => {
    const system = numbers('return 1')
    writeFileSync(system, `${readFileSync(system, 'utf8')}\n${write}`)
    await expect(run(system)).rejects.toThrow(/about to change .*value while it was loaded/)
    expect(existsSync(join(dirname(system), 'value'))).toBe(false)
  })

  test('is not blamed on the file if the compiler trims its cache', async () => {
    const cache = join(import.meta.dirname, '../../../../node_modules/.cache', randomUUID())
    vi.stubEnv('XDG_CACHE_HOME', cache)
    onTestFinished(() => {
      vi.unstubAllEnvs()
      rmSync(cache, { recursive: true, force: true })
    })
    const system = numbers('return 1').replace(/mjs$/, 'ts')
    writeFileSync(system, readFileSync(system.replace(/ts$/, 'mjs')))
    await loadSystem(system)
    expect(existsSync(join(cache, 'quorate/typescript.trimmed'))).toBe(true)
  })

  test('is allowed in the temporary directory, which is empty in each run', async () => {
    const system = numbers(
      "fs.appendFileSync(tmpdir() + '/count', '+'); return fs.statSync(tmpdir() + '/count').size",
      `fs.mkdirSync(import.meta.dirname, { recursive: true }); fs.rmSync(${beside}, { force: true })`,
    )
    expect((await run(system, { testCount: 2 })).verdict).toBe('held')
  })
})

test('a file keeps its time of modification through a power loss', async () => {
  const system = numbers(
    'return ++count',
    `if (fs.existsSync('kept')) {
      const ageMs = Date.now() - fs.statSync('kept').mtimeMs
      console.log('[quorate] sometimes', ageMs > 1400 && ageMs < 1600, 'the file has its age')
    } else {
      fs.writeFileSync('kept', '', { flush: true })
      fs.fsyncSync(fs.openSync('.', 'r'))
      for (let i = 0; i < 10; i++) fs.writeFileSync('lost' + i, 'unsynced')
    }`,
  )
  const { sometimes, lostWrites } = await run(system, { fault: ['power-loss:n0@1s+0.5s'] })
  expect(lostWrites).not.toEqual([])
  expect(sometimes).toEqual({ 'the file has its age': true })
})
