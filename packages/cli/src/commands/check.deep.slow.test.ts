import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'

const repository = join(import.meta.dirname, '../../../..')

/** Node 0 tells everybody its value, once. The line with `unreachable` never runs. */
const protocol = `import { bool, bytes, defineProtocol, machine, union } from 'quorate'
class Announcer extends machine({
  state: { isDecided: bool },
  message: union({ chosen: { value: bytes } }), record: union({}), command: union({ propose: { value: bytes } }),
  timers: [], parameters: { repeats: { what: '', unit: '', initial: 0, minimum: 0, maximum: 1 } },
}) {
  start() {}
  apply() {}
  timeout() {
    throw new Error('unreachable')
  }
  propose({ value }) {
    if (this.host.self !== 0 || this.isDecided) return
    this.broadcast({ kind: 'chosen', value })
    this.receive(0, { value })
  }
  receive(from, { value }) {
    if (this.parameters.repeats && !this.isDecided) this.host.output({ kind: 'decided', value })
    if (!this.isDecided) this.host.output({ kind: 'decided', value })
    this.isDecided = true
  }
}
export default defineProtocol({
  name: 'announcer', family: 'crash', shape: 'decision', crashes: 'stop', channels: 'reliable', node: Announcer,
  sometimes: [{ property: 'NODES nodes have decided', holds: ({ nodes }) => [...nodes.values()].filter((node) => node.isDecided).length === NODES }],
})`

function checkAnnouncer(deciders: number, ...flags: string[]) {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'announcer.mjs'), protocol.replaceAll('NODES', String(deciders)))
  return quorateIn(folder, 'check', './announcer.mjs', ...flags)
}

test('a verdict comes with its evidence, and only the deep search has five nodes', async () => {
  const shortTrials = ['--steps', '2000000', '--threads', '1']
  const { exitCode, stdout } = await checkAnnouncer(5, ...shortTrials, '--json')
  const { evidence, linesNeverRun, deepSearch } = JSON.parse(stdout)
  expect(exitCode).toBe(0)
  expect(evidence).toEqual([
    { name: 'a decision', reached: true },
    { name: '5 nodes have decided', reached: true },
  ])
  expect(linesNeverRun).toEqual({ 'announcer.mjs': [9, 10] })
  expect(deepSearch.worlds).toContain('5 nodes, crashes')
})

test('a condition that is never reached makes the verdict inconclusive', {
  tags: 'long',
}, async () => {
  const { exitCode, stdout } = await checkAnnouncer(9, '--steps', '20000', '--details')
  expect(exitCode).toBe(3)
  expect(stdout).toContain("no state satisfies '9 nodes have decided'")
  expect(stdout).toMatch(/not reached +9 nodes have decided/)
})

test('a node that decides twice violates integrity, also in a world given by flags', async () => {
  const { exitCode, stdout } = await checkAnnouncer(3, '--nodes', '3', '--param', 'repeats=1')
  expect([exitCode, stdout]).toEqual([1, expect.stringContaining('‘integrity’: node 0 decided')])
})

test('a finding does not depend on the number of threads, and replays with a lane for each copy of the twin', {
  tags: 'long',
}, async () => {
  const folder = temporaryFolder()
  copyFileSync(join(repository, 'bench/bugs/tuning/dbft.ts'), join(folder, 'dbft.ts'))
  const found = async (threads: string) => {
    const flags = ['--search', 'deep', '--threads', threads, '--trace', `${threads}.json`]
    expect((await quorateIn(folder, 'check', './dbft.ts', ...flags)).exitCode).toBe(1)
    return readFileSync(join(folder, `${threads}.json`), 'utf8')
  }
  expect(await found('2')).toBe(await found('1'))
  const { exitCode, stdout } = await quorateIn(folder, 'replay', '1.json')
  expect([exitCode, stdout]).toEqual([1, expect.stringMatching(/ 3 +0'\n/)])
})

test.each([
  ['--budget soon', "--budget 'soon': expected a duration"],
  ['--budget 1m --steps 5', 'give --steps or --budget, not both'],
  ['--budget 1m --search bitstate', '--budget goes with --search deep, not bitstate'],
])('check paxos %s is refused', async (flags, message) => {
  const { exitCode, stderr } = await quorateIn(
    temporaryFolder(),
    'check',
    'paxos',
    ...flags.split(' '),
  )
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining(message)])
})
