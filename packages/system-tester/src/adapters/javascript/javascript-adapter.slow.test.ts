import { expect, onTestFinished, test } from 'vitest'
import { lockstepProgramOf } from '../lockstep-program.ts'
import { commandFor, programOf, transcriptOf } from '../testing/scripted-node.ts'

async function run(name: string, text: string, inputs: Record<number, string> = {}) {
  return await transcriptOf(await programOf(commandFor(name, text)), inputs)
}

test('timers of all kinds fire in virtual time, in the order of Node.js', async () => {
  const { lines, failure } = await run(
    'timers.mjs',
    `import { setInterval as ticks, setTimeout as sleep } from 'node:timers/promises'
    import { promisify } from 'node:util'
    setTimeout(() => { console.log('first'); Promise.resolve().then(() => console.log('promise')) }, 10)
    setTimeout((word) => console.log(word), 10, 'second')
    setImmediate(() => console.log('immediate'))
    process.nextTick(() => console.log('tick'))
    clearTimeout(+setTimeout(() => console.log('cancelled'), 5))
    const refreshed = setTimeout(() => console.log('refreshed'), 30)
    setTimeout(() => refreshed.refresh(), 20)
    setInterval(() => {}, 1000).unref()
    await promisify(setTimeout)(100)
    await sleep(5000, 0, { signal: AbortSignal.timeout(100) }).catch((error) => console.log(error.name))
    let count = 0
    for await (const _ of ticks(400)) if (++count === 2) break
    console.log(new Date().toISOString(), Date.now() % 1e6, performance.now(), process.hrtime())`,
  )
  expect(lines).toEqual([
    '0 tick',
    '0 immediate',
    '10 first',
    '10 promise',
    '10 second',
    '50 refreshed',
    '200 AbortError',
    '1000 2030-01-01T00:00:01.000Z 1000 1000 [ 1, 0 ]',
  ])
  expect(failure).toBe('exited with code 0')
})

test.each([
  ['a.cjs', `require('readline').createInterface(process.stdin).on('line', console.log)`],
  ['a.js', `process.stdin.on('data', (data) => process.stdout.write(data))`],
  ['a.mjs', `for await (const data of process.stdin) process.stdout.write(data)`],
  [
    'a.mts',
    `import fs from 'node:fs'\nconst path: string = '/dev/stdin'\nfs.createReadStream(path).pipe(process.stdout)`,
  ],
  [
    'a.js',
    `const fs = require('fs'), b = Buffer.alloc(3)\nfor (;;) fs.writeSync(1, b, 0, fs.readSync(0, b))`,
  ],
])('%s reads and writes its standard streams: %s', async (name, text) => {
  expect(await run(name, text, { 5: 'héé', 70: 'two' })).toEqual({
    lines: ['5 héé', '70 two'],
    stderr: '',
  })
})

test('the seed decides every random number and the process id', async () => {
  const program = await programOf(
    commandFor(
      'random.mjs',
      `import { randomBytes, randomInt, randomUUID } from 'node:crypto'
      const values = [Math.random(), randomBytes(8).toString('hex'), randomInt(1e9), randomUUID(),
        crypto.randomUUID(), crypto.getRandomValues(new Uint32Array(2)).join(), process.pid]
      for (const value of values) console.log(value)`,
    ),
  )
  const linesOf = async (seed: number) => (await transcriptOf(program, {}, seed)).lines
  const lines = await linesOf(1)
  expect(lines).toHaveLength(7)
  expect(await linesOf(1)).toEqual(lines)
  expect((await linesOf(2)).filter((line) => lines.includes(line))).toEqual([])
})

test('generating a key does not change the other numbers of a seed', async () => {
  const draw = 'console.log(Math.random())'
  const { lines } = await run('a.cjs', `require('crypto').generateKeyPairSync('ed25519'); ${draw}`)
  expect(lines).toEqual((await run('a.cjs', draw)).lines)
})

test('a call that cannot follow the seed, or virtual time, is named', async () => {
  const program = await programOf(
    commandFor(
      'a.cjs',
      `const { generateKeyPairSync, generatePrimeSync, sign } = require('crypto')
      sign(null, Buffer.alloc(1), generateKeyPairSync('ed25519').privateKey)
      generatePrimeSync(8)
      new (require('wasi').WASI)({ version: 'preview1' })`,
    ),
  )
  const input = { monotonicMicros: 0, wallMicros: 0, line: undefined }
  expect(await program.start(1).step(input)).toMatchObject({
    warnings: [expect.stringContaining('called crypto.generatePrimeSync')],
    uncontrolled: [expect.stringContaining('used node:wasi')],
  })
})

test('a port that has a listener keeps the program alive until it closes', async () => {
  const { lines, failure } = await run(
    'a.cjs',
    `const channel = new BroadcastChannel('room')
    setTimeout(() => { console.log('alive'); channel.close() }, 5).unref()
    setTimeout(() => console.log('still alive'), 10).unref()`,
  )
  expect({ lines, failure }).toEqual({ lines: ['5 alive'], failure: 'exited with code 0' })
})

test('an exception in a timer reaches its handler in the timer’s context', async () => {
  const { lines } = await run(
    'a.cjs',
    `const storage = new (require('async_hooks').AsyncLocalStorage)()
    process.on('uncaughtException', () => console.log(storage.getStore()))
    storage.run('kept', () => setTimeout(() => { throw Error('bug') }, 5))`,
  )
  expect(lines).toEqual(['5 kept'])
})

test('a loop of immediates costs virtual time', async () => {
  const text = `setTimeout(() => { console.log('timer'); process.exit() }, 4)
    ;(function spin() { setImmediate(spin) })()`
  expect((await run('polling.js', text)).lines).toEqual(['4 timer'])
})

test('console.log keeps to a corked stream, a replaced write and a group', async () => {
  const { lines } = await run(
    'console.js',
    `const { stdout } = process, { write } = stdout
    stdout.cork(); stdout.write('corked '); console.log('first'); stdout.uncork()
    stdout.write = (text) => write.call(stdout, text.toUpperCase())
    console.log('loud')
    stdout.write = write
    console.log('%d%%', 5)
    console.group()
    console.log('indented')`,
  )
  expect(lines).toEqual(['0 corked first', '0 LOUD', '0 5%', '0   indented'])
})

test.each([
  [
    `const { binding } = process; process.binding = (name) => name === 'fs' ? { ...binding(name) } : binding(name)`,
    'synchronous',
  ],
  [
    `Object.defineProperty(require('fs').promises, 'rename', { value: async (from, to) => require('fs').copyFileSync(from, to) })`,
    'promise',
  ],
])('a node says so if its file hooks do not work: %s', async (change, missed) => {
  const { bin } = commandFor('other-version.cjs', change)
  const program = await programOf(
    commandFor('node.js', `#!/usr/bin/env -S NODE_OPTIONS=--require=${bin} node`),
  )
  expect((await transcriptOf(program, {}, 1, { name: 'n0', reportsFiles: true })).escape).toBe(
    `runs on Node.js ${process.versions.node}, where Quorate's private hooks miss the ${missed} calls of node:fs`,
  )
})

test('an uncaught exception ends the node, with its output and the stack', async () => {
  const text = `process.stdin.on('data', function handle() { console.log('last'); throw Error('bug') })`
  expect(await run('throws.js', text, { 5: 'line' })).toEqual({
    lines: ['5 last'],
    stderr: expect.stringMatching(/Error: bug\n +at .*handle .*throws\.js:1/),
    failure: 'exited with code 1',
  })
})

test('an endless loop is reported with its line, also if the program listens for SIGINT', async () => {
  const text = `process.on('SIGINT', () => {})\nprocess.stdin.on('data', () => {\nfor (;;); })`
  const program = await programOf(commandFor('spins.js', text), 3_000)
  expect((await transcriptOf(program, { 5: 'line' })).failure).toContain('at spins.js:3')
})

test('an aborted job does not wait for the limit of an endless loop', async () => {
  const job = new AbortController()
  const prepared = await lockstepProgramOf(
    commandFor('spins.js', 'for (;;);'),
    job.signal,
    3_600_000,
  )
  if ('unsupported' in prepared) throw new Error(prepared.unsupported)
  onTestFinished(() => prepared.close())
  const transcript = transcriptOf(prepared.program)
  job.abort()
  expect((await transcript).failure).toContain('without waiting')
})

test('a full heap is reported in one line', async () => {
  const grows = 'for (const all = []; ; ) all.push(new Array(9999).fill(1))'
  const { bin, directory } = commandFor('grows.js', grows)
  const command = { bin: process.execPath, args: ['--max-old-space-size=48', bin], directory }
  expect(await transcriptOf(await programOf(command))).toMatchObject({
    stderr: '',
    failure: 'was ended by a full heap: look for data that grows without end',
  })
})

test('a flood of output is cut off', async () => {
  expect(await run('floods.js', `for (;;) console.log('a\\n'.repeat(99))`)).toMatchObject({
    lines: [],
    failure: expect.stringMatching(/^wrote more than 200,000 lines/),
  })
})

test.each([
  [`require('child_process').exec('true')`, 'started a child process'],
  [`new (require('worker_threads').Worker)('', { eval: true })`, 'started a worker thread'],
])('%s is an escape', async (text, action) => {
  expect(await run('escapes.js', text)).toEqual({ lines: [], stderr: '', escape: action })
})

const loadAddon = "process.dlopen({}, '/app/node_modules/codec/fast.node')"

test('a program that can do without a native addon goes on, with a warning', async () => {
  const program = await programOf(
    commandFor('a.cjs', `try { ${loadAddon} } catch {}; setTimeout(() => process.exit(1), 5)`),
  )
  const node = program.start(1)
  const stepAt = async (micros: number) =>
    await node.step({ monotonicMicros: micros, wallMicros: micros, line: undefined })
  expect((await stepAt(0)).warnings).toEqual([
    expect.stringContaining('ran without the native addon codec/fast.node'),
  ])
  expect(await stepAt(5_000)).toMatchObject({ failure: 'exited with code 1' })
})

test.each([
  ['exits without an addon', loadAddon, 'needs the native addon codec/fast.node'],
  [
    'answers with the error of an addon',
    `try { ${loadAddon} } catch (error) { console.log(error.message) }; process.stdin.resume()`,
    'needs the native addon codec/fast.node',
  ],
  [
    'waits for a native handle',
    `const { Pipe, constants } = process.binding('pipe_wrap'), pipe = new Pipe(constants.SERVER)
    pipe.bind('idle.sock'); pipe.listen(1)`,
    'kept a PipeWrap open',
  ],
])('a program escapes if it %s', async (_, text, words) => {
  expect(await run('a.cjs', text)).toMatchObject({ escape: words })
})

test('the signal 0 finds only the program’s own process', async () => {
  const text =
    'console.log(process.kill(process.pid, 0)); try { process.kill(process.pid + 1, 0) } catch ({ code }) { console.log(code) }'
  expect((await run('a.cjs', text)).lines).toEqual(['0 true', '0 ESRCH'])
})
