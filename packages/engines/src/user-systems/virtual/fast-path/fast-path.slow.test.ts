import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runInVirtualTime, testReportOf } from '@quorate/core/user-systems/index'
import { describe, expect, onTestFinished, test } from 'vitest'
import { emptyDirectory } from '../../node-directory.ts'
import { loadSystem } from '../../systems/system-file.ts'
import { test as testProgram } from '../../test.ts'
import type { TestOptions } from '../../test-options.ts'
import { plansOf } from '../../test-plans.ts'
import { lockstepProgramOf, systemProgramOf } from '../lockstep-program.ts'

const root = join(import.meta.dirname, '../../../../../..')
const register = join(root, 'examples/systems/register/register.system.ts')
const ids = { workload: 'unique-ids', nodeCount: 3, timeLimit: 2, rate: 10 }
const proceed = async () => true

function folderWith(files: { readonly [name: string]: string }): string {
  const folder = mkdtempSync(join(realpathSync(tmpdir()), 'quorate-fast-path-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text)
  return folder
}

/** A node that makes ids. `observe` is evaluated for each request, and its value is in the reply, and so in the trace. */
function idNode(setUp: string, observe = '0', files = {}): string {
  const source = `
    import { createInterface } from 'node:readline'
    ${setUp}
    createInterface({ input: process.stdin }).on('line', async (line) => {
      const { src, dest, body: { type, msg_id } } = JSON.parse(line)
      const seen = type === 'generate' ? ${observe} : 0
      const id = type === 'generate' ? JSON.stringify([src, msg_id, seen]) : undefined
      const body = { type: type + '_ok', in_reply_to: msg_id, id }
      console.log(JSON.stringify({ src: dest, dest: src, body }))
    })`
  return join(folderWith({ 'node.mjs': source, ...files }), 'node.mjs')
}

/** Prepares a program or a system for runs on both paths. */
async function bothPaths(options: TestOptions, stepTimeoutMs?: number) {
  const directory = join(folderWith({}), 'nodes')
  mkdirSync(directory)
  const { bin = '', args = [] } = options
  const system = options.system === undefined ? undefined : await loadSystem(options.system)
  const adapter = system
    ? systemProgramOf(system, directory)
    : await lockstepProgramOf({ bin, args, directory }, new AbortController().signal, stepTimeoutMs)
  if ('unsupported' in adapter) throw new Error(adapter.unsupported)
  onTestFinished(() => adapter.close())
  const planOf = await plansOf(options, system)
  const fastPath = adapter.fastPath!
  const freshPlan = () => {
    emptyDirectory(directory)
    return planOf(0, true)
  }
  return {
    async fast() {
      const fast = await fastPath.run(freshPlan(), proceed)
      return 'run' in fast ? fast.run : undefined
    },
    inProcesses: () => runInVirtualTime(freshPlan(), adapter.program),
  }
}

async function expectSameTraces(options: TestOptions) {
  const { fast, inProcesses } = await bothPaths(options)
  const expected = await inProcesses()
  // The second run would see what the first has left behind.
  expect((await fast())?.trace.hash).toBe(expected.trace.hash)
  expect((await fast())?.trace.hash).toBe(expected.trace.hash)
  return expected
}

describe('the fast path gives the trace of a run in processes', () => {
  test('for a Maelstrom node under partitions and kills', async () => {
    const bin = join(root, 'bench/nodes/broadcast.mjs')
    const nemesis = ['partition', 'kill'] as const
    await expectSameTraces({
      bin,
      workload: 'broadcast',
      nodeCount: 3,
      timeLimit: 8,
      nemesis,
      nemesisInterval: 2,
    })
  })

  test('for a system under kills and power loss', async () => {
    const fault = ['kill:0@1s+500ms', 'power-loss:1@2s,write+500ms']
    const run = await expectSameTraces({ system: register, timeLimit: 4, fault })
    expect(run.nemesis.lostWrites.length).toBeGreaterThan(0)
  })

  test('for a node that has state in modules, globals, the process and its directory', async () => {
    const setUp = `
      import { appendFileSync, statSync } from 'node:fs'
      import { createRequire } from 'node:module'
      import { count } from './counter.ts'
      import imported from './counter.cjs'
      const required = createRequire(import.meta.url)('./counter.cjs')
      globalThis.loads = (globalThis.loads ?? 0) + 1
      let events = 0
      process.on('counted', () => events++)`
    const observe = `[
      count(), imported.count(), required.count(), await required.countLater(), ++globalThis.loads,
      (process.env.COUNT += 'x'), process.argv.push('x'), process.emit('counted') && events,
      appendFileSync('log', 'x'), statSync('log').size, process.cwd().slice(-2),
      process.pid, Math.random(), performance.now(),
    ]`
    const bin = idNode(setUp, observe, {
      'counter.ts': 'let calls: number = 0; export const count = () => ++calls',
      'counter.cjs': `let calls = 0; exports.count = () => ++calls
        exports.countLater = async () => (await import('./counter.ts')).count()`,
    })
    const run = await expectSameTraces({ ...ids, bin, fault: ['kill:0@1s+100ms'] })
    expect(testReportOf(run).verdict).toBe('held')
  })

  test('for a node that requires ES modules, and imports one of them too', async () => {
    const setUp = `
      import { createRequire } from 'node:module'
      import { count } from './counter.mjs'
      const require = createRequire(import.meta.url)
      const [counter, user] = [require('./counter.mjs'), require('./user.mjs')]`
    const observe = '[count(), counter.count(), counter.calls, Object.keys(counter), user()]'
    const bin = idNode(setUp, observe, {
      'counter.mjs': 'export let calls = 0; export const count = () => ++calls; export default 1',
      'user.mjs': `import { count } from './counter.mjs'; import step from './step.cjs'
        const use = () => count() * step; export { use as 'module.exports' }`,
      'step.cjs': 'module.exports = 10',
    })
    expect(testReportOf(await expectSameTraces({ ...ids, bin })).verdict).toBe('held')
  })

  test('for a node that replaces globals while it loads', async () => {
    const setUp = `
      const { Response: Original, structuredClone: clone } = globalThis
      let clones = 0
      Object.defineProperty(globalThis, 'Response', { value: class extends Original {} })
      globalThis.structuredClone = (value) => clone(value + ++clones)`
    const bin = idNode(setUp, '[structuredClone(0), await new Response(dest).text()]')
    const run = await expectSameTraces({ ...ids, bin, fault: ['kill:0@1s+100ms'] })
    expect(testReportOf(run).verdict).toBe('held')
  })

  test('for a node that waits by polling the clock', async () => {
    const setUp = 'const wait = (end) => { while (Date.now() < end); return Date.now() }'
    await expectSameTraces({ ...ids, rate: 30, bin: idNode(setUp, 'wait(Date.now() + 40)') })
  })
})

describe('the fast path gives up', () => {
  test.for([
    ['patches a prototype', 'Array.prototype.last = () => 1', '0'],
    ['patches a module', "import os from 'node:os'; os.type = () => 'mine'", '0'],
    ['replaces a global after it has loaded', '', '(globalThis.atob = () => 1)()'],
    [
      'changes how values print',
      "import util from 'node:util'",
      'util.inspect.defaultOptions.depth++',
    ],
    ['changes a setting', "import events from 'node:events'; events.defaultMaxListeners = 1", '0'],
    ['adds a global after it has loaded', '', '(globalThis.late = 1)'],
    ['opens a channel to other nodes', "new BroadcastChannel('all').unref()", '0'],
    ['imports a module that has state', "import 'node:domain'", '0'],
    ['exits', '', 'process.exit(0)'],
    ['has nothing left to wait for', '', 'process.stdin.destroy() && 0'],
    ['throws', '', 'null.field'],
    ['escapes', "import { execSync } from 'node:child_process'", "execSync('true')"],
    ['spins', 'const spin = () => { for (;;); }', 'spin()'],
  ] as const)('on a node that %s', async ([what, setUp, observe]) => {
    const timeoutMs = what === 'spins' ? 3_000 : undefined
    const { fast } = await bothPaths({ ...ids, bin: idNode(setUp, observe) }, timeoutMs)
    expect(await fast()).toBeUndefined()
  })
})

describe('a test that tries the fast path', () => {
  const resultOf = (bin: string) =>
    testProgram({ ...ids, bin, nodeCount: 2, testCount: 6, shrink: false })

  async function noticesOfSearch(options: TestOptions): Promise<string[]> {
    const bin = idNode('Array.prototype.last = () => 1')
    const notices: string[] = []
    await testProgram(
      { ...ids, bin, budget: '1h', testCount: 5, threads: 1, nemesis: [], ...options },
      { onNotice: (text) => notices.push(text) },
    )
    return notices
  }

  test('does not start it if the option fastPath is false', async () => {
    expect(await noticesOfSearch({ fastPath: false })).toEqual([])
  })

  test('says why a search cannot use it', async () => {
    expect(await noticesOfSearch({})).toEqual([
      expect.stringMatching(
        /cannot use the fast path, because a node changed .*prototype\.last\. /,
      ),
    ])
  })

  // In some seeds the node loads a module, which breaks the protocol only in processes.
  test.for([{}, { budget: '1h', threads: 1, nemesis: [] }])(
    'finds a failure that the fast path hides, in a search or not: %j',
    async (search) => {
      const setUp = 'const isRare = Math.random() < 0.4'
      const bin = idNode(setUp, "isRare && (await import('./rare.mjs')).default", {
        'rare.mjs': "if (process.execArgv.includes('--import')) console.log('not JSON')",
      })
      const options = { ...ids, ...search, bin, nodeCount: 1, testCount: 11, shrink: false }
      let seed = 1
      while ((await testProgram({ ...options, seed, testCount: 1 })).verdict !== 'held') seed += 1
      const { runs } = await testProgram({ ...options, seed })
      expect(runs.map(({ verdict }) => verdict)).toContain('violated')
    },
  )

  test('does not trust the fast path with a single seed', async () => {
    const bin = idNode("import './other.mjs' with { type: 'json' }", '0', { 'other.mjs': '' })
    const { verdict } = await testProgram({ ...ids, bin, nodeCount: 10, shrink: false })
    expect(verdict).toBe('violated')
  })

  test('reports a node that exits', async () => {
    const { verdict, properties } = await resultOf(idNode('', 'process.exit(3)'))
    expect(verdict).toBe('violated')
    expect(JSON.stringify(properties)).toContain('exited with code 3')
  })

  test('falls back to real time for a node that escapes', async () => {
    const bin = idNode("import { execSync } from 'node:child_process'; execSync('exit 0')")
    const options = { ...ids, bin, nodeCount: 2, testCount: 6, timeLimit: 1 }
    expect(await testProgram(options)).toMatchObject({ time: 'real', verdict: 'held' })
  })

  test('shows a shrunk run that was made in processes', async () => {
    const setUp = `
      let requests = 0
      const count = () => {
        console.error(process.execArgv.includes('--import') ? 'in a process' : 'on the fast path')
        if (++requests === 3) console.log('not JSON')
      }`
    const store = folderWith({})
    const result = await testProgram({
      ...ids,
      nodeCount: 1,
      bin: idNode(setUp, 'count()'),
      store,
    })
    expect(result.shrunk?.requests.length).toBeLessThanOrEqual(3)
    const page = readFileSync(join(store, 'latest/report.html'), 'utf8')
    expect(page).toContain('in a process')
    expect(page).not.toContain('on the fast path')
  })
})
