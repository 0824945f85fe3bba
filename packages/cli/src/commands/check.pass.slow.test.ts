import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { folderWith } from '@quorate/operating-system/testing/folder-with'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { expect, test } from 'vitest'
import { prose, quorate, quorateIn, withoutProgress } from '../testing/command.ts'

/** Node 0 chooses the first value that it gets, and the others ask it. The nodes in `alone` choose by themselves. */
const protocol = (alone: number[], more = '') => `
import { bytes, defineProtocol, durable, machine, option, union } from 'quorate'
class Leader extends machine({
  state: { chosen: durable(option(bytes)) },
  message: union({ ask: { value: bytes }, chosen: { value: bytes } }),
  record: union({ chosen: { value: bytes } }), command: union({ propose: { value: bytes } }),
  timers: [], parameters: {},
}) {
  start() { this.durable() }
  propose({ value }) {
    if (${JSON.stringify([0, ...alone])}.includes(this.host.self)) this.choose(value)
    else this.host.send(0, { kind: 'ask', value })
  }
  receive(from, { kind, value }) {
    this.choose(value)
    if (kind === 'ask') this.host.send(from, { kind: 'chosen', value: this.chosen })
  }
  choose(value) { if (this.chosen === undefined) this.record({ kind: 'chosen', value }) }
  apply({ value }) { this.chosen = value }
  durable() { if (this.chosen) this.host.output({ kind: 'decided', value: this.chosen }) }
  timeout() {}
}
export default defineProtocol({ name: 'leader', family: 'crash', shape: 'decision', node: Leader, ${more} })`

const check = (source: string, ...flags: string[]) =>
  quorateIn(folderWith({ 'p.mjs': source }), 'check', './p.mjs', '--threads', '1', ...flags)

function expectOneScreen(stdout: string) {
  const lines = stdout.trimEnd().split('\n')
  expect(lines.length).toBeLessThanOrEqual(16)
  expect(lines.filter(({ length }) => length > 80)).toEqual([])
}

test('the model checker sends requests to the last node too', async () => {
  const { exitCode, stdout } = await check(protocol([2]), '--steps', '0')
  expect(prose(stdout)).toContain("node 0 decided 'a' and node 2 decided 'b'")
  expect(exitCode).toBe(1)
})

test('a claim names the nodes that get the requests', async () => {
  const { stdout } = await check(protocol([2]), '--world', '2', '--steps', '0')
  expect(prose(stdout)).toContain(
    'Proved for all runs of 3 nodes, with up to 2 proposals (1 at node 0, 1 at node 1), where',
  )
})

test('the headline says if no proof has two requests', async () => {
  const { stdout } = await check(protocol([2]), '--world', '1', '--steps', '0')
  expect(prose(stdout)).toMatch(/^✓ held: .*, but nothing is proved for two competing requests/)
})

test('a pass separates what was proved from what was tested, with each limit beside its claim', async () => {
  const { exitCode, stdout } = await check(protocol([]), '--steps', '100000')
  expect(exitCode).toBe(0)
  expectOneScreen(stdout)
  expect(prose(stdout)).toContain(
    'Proved for all runs of 3 nodes, with up to 2 proposals at any node, 1 crash and 1 lost message, where disk writes are instant: ✓ agreement ✓ validity ✓ integrity Only tested, in random runs: ✓ termination, but not demanded while node 0 is down',
  )
  expect(prose(stdout)).toMatch(/Not proved for: more nodes.*duplicated messages/)
})

test('the bounds of different worlds are never merged', async () => {
  const two = "[{ propose: 'a', node: 0 }, { propose: 'b', node: 1 }]"
  const worlds = `worlds: [
    { name: 'five', nodes: 5, commands: ${two} },
    { name: 'crash', nodes: 3, commands: ${two}, bounds: { crashes: 1 } },
  ]`
  const { stdout } = await check(protocol([], worlds), '--steps', '0', '--json')
  const { claims, properties, leftOut } = JSON.parse(stdout)
  expect(claims).toMatchObject([
    { world: 'five', nodes: 5, bounds: { crashes: 0 }, requests: [{ nodes: [0] }, { nodes: [1] }] },
    { world: 'crash', nodes: 3, bounds: { crashes: 1 }, conditions: { instantDisk: true } },
  ])
  expect(properties[0].bounds).toMatch(/^3 nodes, .* and 1 crash/)
  expect(leftOut).toContain('runs that combine several configurations')
  const text = prose((await check(protocol([], worlds), '--steps', '0')).stdout)
  expect(text).toContain('Proved for all runs of 3 nodes')
  expect(text).not.toMatch(/5 nodes|combine/)
})

test('--details and --html have each world, and a page is written for a pass', async () => {
  const folder = folderWith({ 'p.mjs': protocol([], "title: '<b>Leader</b>'") })
  const flags = ['--steps', '0', '--details', '--html', 'report.html']
  const { exitCode, stdout, stderr } = await quorateIn(folder, 'check', './p.mjs', ...flags)
  const page = readFileSync(join(folder, 'report.html'), 'utf8')
  expect([exitCode, withoutProgress(stderr)]).toEqual([0, ''])
  for (const text of [stdout, page]) {
    expect(text).toContain('3 nodes, with up to 1 proposal at node 0')
    expect(text).toContain('Not covered by this verdict')
  }
  expect(page).toContain('✓ held: &lt;b&gt;Leader&lt;/b&gt; broke none')
})

test('a pass names the properties that its searches do not check', async () => {
  const { stdout } = await quorate('check', 'raft', '--timeouts', 'election=1', '--json')
  expect(JSON.parse(stdout).notChecked).toContain('vote durability')
})

test('the steps of the deep search have one total', async () => {
  const flags = ['--search', 'deep', '--world', '3', '--steps', '60000', '--json']
  const { worlds, deepSearch } = JSON.parse((await check(protocol([]), ...flags)).stdout)
  const steps = worlds.map(({ certainty }: { certainty: { steps: number } }) => certainty.steps)
  expect(steps.reduce((sum: number, count: number) => sum + count)).toBe(deepSearch.steps)
})

test('partial-order reduction is refused at the start if there are only invariants', async () => {
  const { exitCode, stderr } = await quorate(
    'check',
    '--model',
    'two-phase-commit',
    '--reduction',
    'partial-order',
  )
  expect(stderr).toContain('partial-order reduction cannot check invariants')
  expect(exitCode).toBe(2)
})

const quick = [
  'raft --timeouts election=1',
  '--model paxos-register --param clients=1',
  'paxos --states 100',
]
const slow = ['raft --steps 20000', 'pbft --steps 20000', 'nakamoto --steps 20000']

for (const words of [...quick, ...slow])
  test(`check ${words} fits on one screen`, longUnless(quick.includes(words)), async () => {
    const { stdout } = await quorate('check', ...words.split(' '))
    expectOneScreen(stdout)
    expect(stdout).not.toContain('Only --details has room')
  })

const withWindow = protocol([]).replace(
  'parameters: {}',
  "parameters: { window: { what: 'w', unit: 'items', initial: 100, minimum: 1, maximum: 100, valuesToTry: [1, 2] } }",
)

test('a proof names the value of a parameter that only the random runs vary', async () => {
  const { stdout } = await check(withWindow, '--steps', '20000')
  expect(prose(stdout)).toContain('where disk writes are instant and window=100: ✓ agreement')
})

test('a check does not list the declared values of a parameter that the user has set', async () => {
  const { stdout } = await check(withWindow, '--steps', '20000', '--param', 'window=7', '--json')
  expect(JSON.parse(stdout).parameters).toEqual([{ name: 'window', values: [7] }])
})

test('a sweep says that it has not tried the declared values', async () => {
  const flags = ['--runs', '3', '--threads', '1']
  const { stdout } = await quorateIn(
    folderWith({ 'p.mjs': withWindow }),
    'sweep',
    './p.mjs',
    ...flags,
  )
  expect(prose(stdout)).toContain('Not varied: window (--vary param.window=…)')
})

test('a property that needs random runs says so', async () => {
  const { stdout } = await check(protocol([]), '--steps', '0', '--details')
  expect(prose(stdout)).toContain('termination, since the check saw no random run that tests it')
  expect(stdout).not.toContain('--liveness')
})

test('a claim says if its proposals are equal', async () => {
  const { stdout } = await check(protocol([2]), '--propose', 'a', '--propose', 'a', '--steps', '0')
  expect(prose(stdout)).toMatch(
    /nothing is proved for two competing requests.* 2 equal proposals at any node/,
  )
})

test('a world that its author has capped keeps the nodes of its requests', async () => {
  const commands = "[{ propose: 'a', node: 0 }, { propose: 'b', node: 1 }]"
  const world = `{ name: 'own', nodes: 3, capped: true, commands: ${commands}, opening: [{ put: 0 }] }`
  const { stdout } = await check(protocol([2], `worlds: [${world}]`), '--steps', '0', '--json')
  expect(JSON.parse(stdout)).toMatchObject({ verdict: 'held', claims: [{ world: 'own' }] })
})

test('declared values that checkParameters refuses are named', async () => {
  const refusing = withWindow.replace(
    'node: Leader,',
    "node: Leader, checkParameters({ window }) { if (window < 2) throw new RangeError('too small') },",
  )
  const { stdout } = await check(refusing, '--steps', '20000', '--details')
  expect(prose(stdout)).toContain(
    'varied as declared window (2, 100) refused, or never drawn window (1)',
  )
})
