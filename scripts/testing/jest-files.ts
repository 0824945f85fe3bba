/** A project whose tests depend on what Jest's sandbox has its own copy of: classes, timers and the environment. */

/** Its monitor keeps a Set and a Map. Node 0 outputs each value that it is given, and refuses some by throwing. */
const protocol = `const { defineProtocol, machine, text, union } = require('quorate')

class Echo extends machine({
  state: {},
  message: union({}),
  record: union({}),
  command: union({ say: { value: text } }),
  timers: [],
  parameters: {},
}) {
  start() {}
  propose({ value }, request) {
    if (value === 'throw') throw new TypeError('cannot say that')
    this.host.output({ kind: 'custom', name: 'said', value })
    this.host.reply(request, { kind: 'done', result: new Uint8Array() })
  }
  receive() {}
  apply() {}
  timeout() {}
}

exports.echoOf = (...values) =>
  defineProtocol({
    name: 'echo',
    family: 'crash',
    shape: 'none',
    node: Echo,
    commands: values.map((value) => ({ kind: 'say', value })),
    monitors: [
      {
        property: 'one-value',
        initial: { said: new Set(), byNode: new Map() },
        output({ said, byNode }, { node, output }) {
          said.add(output.value)
          byNode.set(node, output.value)
          if (said.size > 1) return 'two values were said'
        },
      },
    ],
  })
`

const protocolTests = `const { writeFileSync } = require('node:fs')
const { check, UsageError } = require('quorate/engines')
const { echoOf } = require('./echo.cjs')

test.each([
  ['held', ['a']],
  ['violated', ['a', 'b']],
  ['violated', ['throw']],
])('a protocol from the sandbox is %s with %j, as it is by its path', async (verdict, values) => {
  const file = './echo-' + values.join('') + '.mjs'
  writeFileSync(file, "import echo from './echo.cjs'\\nexport default echo.echoOf(..." + JSON.stringify(values) + ')')
  const found = async (protocol) => {
    const { verdict, because, worlds } = await check(protocol, { steps: 0 })
    return { verdict, because, states: worlds.map((world) => world.uniqueStates) }
  }
  const byPath = await found(file)
  expect(byPath).toMatchObject({ verdict, states: expect.arrayContaining([expect.any(Number)]) })
  expect(await found(echoOf(...values))).toEqual(byPath)
})

test('fake timers do not stop a job', async () => {
  jest.useFakeTimers()
  expect(await check('paxos', { world: 1 })).toMatchObject({ verdict: 'held' })
})

test('a signal aborts a job', async () => {
  expect(await check('paxos', { signal: AbortSignal.abort() })).toMatchObject({ verdict: 'inconclusive' })
})

test('errors have the exported classes', async () => {
  await expect(check('paxos', { wrold: 1 })).rejects.toThrow(UsageError)
})
`

/** Throws the variable's value as it loads, which makes the value part of the job's error. */
const environmentProbe = "throw new Error('the variable is ' + process.env.SET_IN_TEST)"

const environmentTests = `const { execFileSync } = require('node:child_process')
const { check } = require('quorate/engines')

test('a job sees a variable that the test has set, and does not leave it to other files', async () => {
  process.env.SET_IN_TEST = 'here'
  await expect(check('./environment-probe.mjs')).rejects.toThrow('the variable is here')
  // By default, a child gets the real environment, which Jest copies for each file.
  const inChild = execFileSync(process.execPath, ['-p', '"" + process.env.SET_IN_TEST'], { encoding: 'utf8' })
  expect(inChild.trim()).toBe('undefined')
})
`

const typedTests = `import { protocolNamed } from 'quorate'
import { assertHeld, check } from 'quorate/engines'

test('the imports have their types', async () => {
  expect(protocolNamed('paxos')?.name).toBe('paxos')
  assertHeld(await check('paxos', { world: 1 }))
  // @ts-expect-error
  await expect(check('paxos', { steps: 'none' })).rejects.toThrow('steps')
})
`

export const jestFiles = {
  'jest.config.json': JSON.stringify({ transform: { '\\.ts$': 'ts-jest' }, testTimeout: 100_000 }),
  'tsconfig.json': JSON.stringify({
    compilerOptions: { module: 'commonjs', target: 'es2022', skipLibCheck: true, types: ['jest'] },
  }),
  'echo.cjs': protocol,
  'protocol.test.cjs': protocolTests,
  'environment-probe.mjs': environmentProbe,
  'environment.test.cjs': environmentTests,
  'typed.test.ts': typedTests,
}
