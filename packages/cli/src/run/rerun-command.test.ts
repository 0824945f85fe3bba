import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { planOf, replayCommand, type Scenario } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'
import { rerunCommand } from './rerun-command.ts'
import { givenScenario, type RunFlags } from './run-flags.ts'

const network = {
  regions: ['a', 'b'],
  roundTripMs: [
    [0, 5],
    [5, 0],
  ],
}

/** Splits a command into arguments with a POSIX shell. */
function wordsOf(command: string): string[] {
  const script = `quorate() { printf '%s\\0' "$@"; }; ${command}`
  return execFileSync('sh', ['-c', script], { encoding: 'utf8' }).split('\0').slice(0, -1)
}

function written(name: string, content: unknown): string {
  const path = join(temporaryFolder(), name)
  writeFileSync(path, JSON.stringify(content))
  return path
}

test('includes the scenario file and the extra flags, whatever their names', async () => {
  const faults = Array.from({ length: 10_000 }, (_, i) => `loss:1%@${i}ms`)
  const path = written(`it's "my" $(scenario) \\ 1.json`, { protocol: 'raft', faults })
  const flags: RunFlags = { seed: 7, fault: ['crash:0,1@1s'], chaos: true, network: 'wan' }
  const command = rerunCommand(path, flags, await givenScenario(path, flags))
  expect(command.length).toBeLessThan(300)
  expect(wordsOf(command)).toEqual([
    'run',
    path,
    '--seed',
    '7',
    '--network',
    'wan',
    '--fault',
    'crash:0,1@1s',
    '--chaos',
  ])
})

test('includes the network file, with flags or with a scenario that flags cannot express', async () => {
  const path = written('my network.json', network)
  const scenario = await givenScenario('raft', { network: path, nodes: 3 })
  expect(wordsOf(rerunCommand('raft', {}, planOf(scenario).scenario))).toEqual([
    'run',
    'raft',
    '--nodes',
    '3',
    '--network',
    path,
  ])
  const stepped: Scenario = { ...scenario, steps: ['timeout:1:election@150ms'] }
  const { network: _, ...others } = stepped
  expect(wordsOf(replayCommand(stepped))).toEqual([
    'run',
    JSON.stringify(others),
    '--network',
    path,
  ])
})

test('contains the scenario itself if there is no file to name', () => {
  const scenario = { protocol: 'raft', nodes: 3 }
  const path = written('a\x1b[31m\n.json', scenario)
  expect(rerunCommand(path, {}, scenario)).toBe('quorate run raft --nodes 3')
  expect(rerunCommand('/dev/null', {}, scenario)).toBe('quorate run raft --nodes 3')
  const inline = JSON.stringify({ ...scenario, title: 'long '.repeat(1_000) })
  expect(rerunCommand(inline, {}, scenario)).toBe('quorate run raft --nodes 3')
})
