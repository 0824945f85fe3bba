import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'
import { folderWithLog, withBrokenRestore } from './testing/edited-log.ts'

const repository = join(import.meta.dirname, '../../../..')
const mistakes = './bench/bugs/everyday-mistakes.ts'

for (const [mistake, property] of [
  ['second-write-dropped', 'linearizability'],
  ['result-of-another-client', 'linearizability'],
  ['gap-in-the-log', 'prefix order'],
  ['lease-read-at-any-node', 'linearizability'],
] as const) {
  test(
    `${mistake} is found before any long trial, and reported in few lines`,
    longUnless(mistake === 'result-of-another-client'),
    async () => {
      const words = ['check', `${mistakes}+${mistake}`, '--steps', '2000000', '--threads', '1']
      const { exitCode, stdout } = await quorateIn(repository, ...words)
      expect([exitCode, stdout]).toEqual([
        1,
        expect.stringContaining(`breaks the property ‘${property}’`),
      ])
      expect(stdout.split('\n').length).toBeLessThan(90)
    },
  )
}

test('a failed simulation names its small counts, is drawn, and replays', async () => {
  const folder = folderWithLog('application.snapshot()', 'application.snapshots()')
  const flags = ['--trace', 'bug.trace', '--svg', 'bug.svg', '--threads', '1']
  const { exitCode, stdout, stderr } = await quorateIn(folder, 'check', './log.ts', ...flags)
  expect([exitCode, stdout]).toEqual([
    1,
    expect.stringMatching(/shrunk to .*with snapshotEntries=\d\b/s),
  ])
  expect(stderr).toContain('quorate lab bug.trace')
  expect(readFileSync(join(folder, 'bug.svg'), 'utf8')).toContain('<svg')
  const replayed = await quorateIn(folder, 'replay', 'bug.trace')
  expect([replayed.exitCode, replayed.stdout]).toEqual([1, expect.stringContaining('snapshots')])
})

test('followers that stop committing are found', { tags: 'long' }, async () => {
  const folder = folderWithLog('Math.min(leaderCommit, index)', 'Math.min(leaderCommit, index, 1)')
  const { exitCode, stdout } = await quorateIn(folder, 'check', './log.ts', '--json', '--threads=1')
  expect([exitCode, JSON.parse(stdout).because]).toEqual([
    1,
    expect.stringMatching(/replicas catch up: node \d stayed at index 1 /),
  ])
})

test("the user's --param stays, and the verdict says that lines never ran", {
  tags: 'long',
}, async () => {
  const folder = withBrokenRestore()
  // Only the random searches draw small counts, and the default worlds would take most of the time.
  const world = "{ name: 'small', nodes: 3, commands: [{ write: 'a' }], bounds: { timeouts: 1 } }"
  const file = join(folder, 'log.ts')
  writeFileSync(
    file,
    readFileSync(file, 'utf8').replace('defineProtocol({', `$& worlds: [${world}],`),
  )
  const flags = ['--param', 'snapshotEntries=10000', '--steps', '400000', '--details']
  const { exitCode, stdout } = await quorateIn(folder, 'check', './log.ts', ...flags)
  expect([exitCode, stdout]).toEqual([
    0,
    expect.stringMatching(/^✓ held: [^✓]* \d+ lines never ran/),
  ])
  expect(stdout).toMatch(/^Simulations/m)
})

test('the simulations check only the --property that is named', { tags: 'long' }, async () => {
  // These limits shorten only the other searches.
  const limits = ['--steps', '1000', '--states', '1000']
  const words = ['check', `${mistakes}+gap-in-the-log`, ...limits, '--json', '--property']
  const simulated = async (property: string) =>
    JSON.parse((await quorateIn(repository, ...words, property)).stdout).simulations
  expect(await simulated('prefix order')).toMatchObject({ failure: { property: 'prefix order' } })
  const { runs, failure } = await simulated('validity')
  expect([runs > 2, failure]).toEqual([true, undefined])
})

test('after a stall, the report has a command that checks safety alone', async () => {
  const folder = temporaryFolder()
  writeFileSync(
    join(folder, 'mute.ts'),
    `import { bytes, defineProtocol, machine, union } from 'quorate'
const none = union({})
const command = union({ propose: { value: bytes } })
class Mute extends machine({ state: {}, message: none, record: none, command, timers: [], parameters: {} }) {
  start() {}
  apply() {}
  timeout() {}
  receive() {}
  propose() {}
}
export default defineProtocol({ name: 'mute', family: 'crash', shape: 'decision', node: Mute })`,
  )
  const stalled = await quorateIn(folder, 'check', './mute.ts', '--steps', '1000')
  expect([stalled.exitCode, stalled.stdout]).toEqual([
    1,
    expect.stringContaining("replaces: 'termination'"),
  ])
  const [, command = ''] = /safety alone:\n\s*quorate (.*)/.exec(stalled.stdout) ?? []
  expect(command).toMatch(/^check \.\/mute\.ts --steps 1000 .*--property agreement/)
  const words = [...command.matchAll(/'([^']*)'|\S+/g)].map(([word, quoted]) => quoted ?? word)
  const { exitCode, stdout } = await quorateIn(folder, ...words)
  expect([exitCode, stdout]).toEqual([3, expect.not.stringContaining('safety alone')])
})

test('a named world or search gets no simulations', { tags: 'long' }, async () => {
  const file = `${mistakes}+second-write-dropped`
  for (const flags of ['--timeouts 1 --nodes 2', '--search deep --steps 1000']) {
    const { stdout } = await quorateIn(repository, 'check', file, '--json', ...flags.split(' '))
    expect(JSON.parse(stdout)).not.toHaveProperty('simulations')
  }
})

for (const [name, from, to, cause] of [
  [
    'messages that cause each other',
    'if (last <= after) return []',
    'return []',
    "'appendEntries' messages multiply",
  ],
  [
    'timers in the wrong unit',
    'Math.floor(electionMicros * (',
    'Math.floor((electionMicros / 2000) * (',
    'it decided nothing',
  ],
] as const) {
  test(
    `${name} make the check inconclusive, and the other searches still run`,
    longUnless(name.startsWith('messages')),
    async () => {
      const folder = folderWithLog(from, to)
      const { exitCode, stdout } = await quorateIn(
        folder,
        'check',
        './log.ts',
        '--json',
        '--threads=1',
        '--steps=20000',
        '--states=2000',
      )
      const { because, deepSearch } = JSON.parse(stdout)
      expect([exitCode, deepSearch]).toEqual([3, expect.objectContaining({ healedStates: 0 })])
      expect(because).toMatch(
        new RegExp(`^a simulation was given up, since ${cause}.*quorate run ./log.ts`),
      )
    },
  )
}

test.each(['check', 'run'])(
  '%s names a method that never returns',
  { tags: 'long' },
  async (command) => {
    const folder = folderWithLog('if (last <= after) return []', 'while (last > after) {}')
    const { exitCode, stderr } = await quorateIn(folder, command, './log.ts')
    const message = /did not return.*stopped in entriesBetween \(log\.ts:\d+\), called from/
    expect([exitCode, stderr]).toEqual([2, expect.stringMatching(message)])
  },
)
