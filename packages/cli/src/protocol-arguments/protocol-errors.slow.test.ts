import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { describe, expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'

const page = readFileSync(
  new URL('../../../../docs/design/first-protocol.md', import.meta.url),
  'utf8',
)
const [, correct = ''] = [...page.matchAll(/```ts\n(.*?)```/gs)].map(([, code]) => code)

type Edit = readonly [from: string, to: string]

const inReceive = (code: string): Edit => ["if (kind === 'ask')", `${code}; if (kind === 'ask')`]
const declared = (member: string): Edit => ['node: FirstCome,', `node: FirstCome, ${member},`]
const withTimer: Edit = ['timers: []', "timers: ['again']"]

/** The tutorial's protocol with a mistake, which the first edit makes. */
function protocolWith(mistake: Edit, ...others: readonly Edit[]) {
  const folder = temporaryFolder()
  const text = [mistake, ...others].reduce((so, [from, to]) => so.replace(from, to), correct)
  writeFileSync(join(folder, 'mine.ts'), text)
  const line = text.slice(0, text.indexOf(mistake[1])).split('\n').length
  return {
    location: `at mine.ts:${line}`,
    quorate: (command: string, ...flags: string[]) =>
      quorateIn(folder, command, './mine.ts', ...flags),
  }
}

test('run warns of a call that a seed cannot repeat', { tags: 'long' }, async () => {
  const { quorate, location } = protocolWith(inReceive('Math.random()'))
  expect((await quorate('run')).stderr).toContain(`${location.slice(3)} calls Math.random()`)
})

test('run warns of such a call in an imported file too', async () => {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'mine.ts'), `import './ids.mjs'\n${correct}`)
  writeFileSync(join(folder, 'ids.mjs'), "\nexport const newId = () => 'https://a/' + Date.now()")
  const { stderr } = await quorateIn(folder, 'run', './mine.ts')
  expect(stderr).toContain('warning: ids.mjs:2 calls Date.now()')
})

describe('an error in a step is reported as a violation, with its cause and line', () => {
  const mistakes: ['ci' | 'long', string, Edit][] = [
    ['long', "Cannot read properties of undefined (reading 'x')", inReceive('this.nothing.x')],
    ['long', 'send(7, ask): there is no node 7 (the nodes are 0 to 2)', ['send(0,', 'send(7,']],
    // This message waits for the disk, and leaves in a later event.
    [
      'ci',
      'send(-1, chosen): there is no node -1 (the nodes are 0 to 2)',
      ['send(from,', 'send(-1,'],
    ],
    ['ci', "message.value is 'a', but its type is bytes", ['this.chosen ?? value', "'a' as never"]],
    [
      'long',
      'outcome.result is undefined, but its type is bytes',
      ['result: this.chosen', 'result: this.x'],
    ],
    [
      'ci',
      "setTimer('again', NaN): the delay must be a number of microseconds",
      inReceive("this.host.setTimer('again', undefined * 1000)"),
    ],
  ]
  for (const [tier, cause, mistake] of mistakes) {
    test(cause, longUnless(tier === 'ci'), async () => {
      const { quorate, location } = protocolWith(mistake, withTimer)
      for (const command of ['run', 'check']) {
        const { exitCode, stdout } = await quorate(command, '--json')
        expect(JSON.parse(stdout).because).toContain(`${cause}, ${location}`)
        expect(exitCode).toBe(1)
      }
    })
  }

  test('a timer that never lets time advance', async () => {
    const again = "this.host.setTimer('again', 0)"
    const loop: Edit = ['timeout() {}', `timeout() { ${again} }`]
    const { quorate, location } = protocolWith(loop, withTimer, inReceive(again))
    const { because } = JSON.parse((await quorate('run', '--json', '--no-shrink')).stdout)
    expect(because).toContain('time never advances')
    expect(because).toContain(location)
  })
})

describe('shrinking', () => {
  const mistake = inReceive("if (from === 2) throw new Error('first')")

  test.each<[string, Edit]>([
    [
      'another exception',
      ['start() {', "start() { if (this.host.nodes.length < 3) throw new Error('second')"],
    ],
    [
      'a checker that fails',
      declared(
        "checkers: ({ nodes }) => [{ property: 'p', kind: 'safety', stepped() { nodes[2].toFixed() } }]",
      ),
    ],
  ])('keeps the original exception if a smaller run has %s', async (_, other) => {
    const { quorate, location } = protocolWith(
      mistake,
      other,
      declared('defaultNodes: 5, minNodes: 1'),
    )
    const { exitCode, stdout, stderr } = await quorate('run', '--json')
    const { shrunk } = JSON.parse(stdout)
    expect(shrunk.because).toContain(`first, ${location}`)
    expect(shrunk.to.nodes).toBe(3)
    expect({ exitCode, stderr }).toEqual({ exitCode: 1, stderr: '' })
  })
})

describe('an error outside a step prints one line and exits with code 2', () => {
  const checker = declared(
    "checkers: () => [{ property: 'p', kind: 'safety', output() { null.x } }]",
  )

  test.each<[string, string, Edit]>([
    ['run', "output() of the checker 'p' failed", checker],
    [
      'check',
      "broken() of the invariant 'p' failed",
      declared("invariants: [{ property: 'p', broken: (nodes) => nodes.get(9).chosen }]"),
    ],
    ['check', 'must be declared in its state', ['start() {', 'count = 0; start() {']],
    ['run', 'cannot be loaded: TypeError', ['const Record', 'null.x; const Record']],
    ['run', 'cannot be loaded: SyntaxError', ['const Record', 'const const Record']],
  ])('%s: %s', async (command, cause, mistake) => {
    const { quorate, location } = protocolWith(mistake)
    const { exitCode, stderr } = await quorate(command)
    expect(stderr).toMatch(/^quorate: .*\n$/)
    expect(stderr).toContain(cause)
    expect(stderr).toContain(location)
    expect(exitCode).toBe(2)
  })

  test.each<[string, Edit, ...string[]]>([
    [
      "broken() of the invariant 'p' failed",
      declared("invariants: [{ property: 'p', broken: (nodes) => nodes.get(9).chosen }]"),
    ],
    // The deep search trusts the protocol, and only its replay of a violation runs a step twice.
    ['is not deterministic', inReceive('throw new Error(String(Math.random()))')],
    ['the deep search takes at most', ['', ''], '--nodes', '40'],
  ])('in a thread of the deep search: %s', { tags: 'long' }, async (cause, mistake, ...flags) => {
    const search = ['--search', 'deep', '--steps', '50000', ...flags]
    const { exitCode, stderr } = await protocolWith(mistake).quorate('check', ...search)
    expect(stderr).toMatch(/^quorate: .*\n$/)
    expect(stderr).toContain(cause)
    expect(exitCode).toBe(2)
  })

  test('a promise that is rejected after its step', async () => {
    const { quorate, location } = protocolWith(inReceive("Promise.reject(new Error('too late'))"))
    const { exitCode, stderr } = await quorate('run', '--json')
    expect(stderr).toBe(`quorate: too late, ${location}\n`)
    expect(exitCode).toBe(2)
  })

  test('an invariant that returns a boolean', async () => {
    const { quorate } = protocolWith(
      declared("invariants: [{ property: 'p', broken: () => true }]"),
    )
    expect(await quorate('check')).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('it returned true, but must return { nodes, message }'),
    })
  })

  test('a sweep attributes the error to the protocol', async () => {
    const { quorate, location } = protocolWith(checker)
    const { exitCode, stdout } = await quorate('sweep', '--runs', '2', '--threads', '1')
    expect(stdout).toMatch(/error in the protocol: .*checker 'p' failed/)
    expect(stdout).toContain(location)
    expect(exitCode).toBe(2)
  })
})

test('a violation prints values as the diagram does', async () => {
  const { quorate } = protocolWith(['if (this.chosen === undefined) this.record', 'this.record'])
  const { because } = JSON.parse((await quorate('check', '--json')).stdout)
  expect(because).toContain("node 0 decided 'a', and then 'b'")
})
