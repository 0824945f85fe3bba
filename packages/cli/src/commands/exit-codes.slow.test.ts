import { spawnSync } from 'node:child_process'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Writable } from 'node:stream'
import { setTimeout as sleep } from 'node:timers/promises'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { describe, expect, test } from 'vitest'
import { launcher, quorate, start } from '../testing/command.ts'

const staleRead = [
  { process: 0, type: 'invoke', f: 'write', value: 1 },
  { process: 0, type: 'ok', f: 'write', value: 1 },
  { process: 1, type: 'invoke', f: 'read', value: null },
  { process: 1, type: 'ok', f: 'read', value: 2 },
]
const abortedRead = [
  { process: 0, type: 'invoke', f: 'txn', value: [['append', 1, 1]] },
  { process: 0, type: 'fail', f: 'txn', value: [['append', 1, 1]] },
  { process: 1, type: 'invoke', f: 'txn', value: [['r', 1, null]] },
  { process: 1, type: 'ok', f: 'txn', value: [['r', 1, [1]]] },
]

function folderWithHistories(): string {
  const folder = temporaryFolder()
  for (const [name, events] of Object.entries({ staleRead, abortedRead }))
    writeFileSync(
      join(folder, `${name}.jsonl`),
      events.map((one) => JSON.stringify(one)).join('\n'),
    )
  return folder
}

const planted = 'run raft+vote-not-persisted --chaos --seed 2 --no-shrink'
const commands = [
  [`${planted} --trace run.trace`, 1],
  [`${planted} --json`, 1],
  ['check raft+two-votes-in-a-term --timeouts election=2', 1],
  ['sweep raft+vote-not-persisted --chaos --seeds 2 --threads 1', 1],
  ['linearizable staleRead.jsonl staleRead.jsonl', 1],
  ['transactions abortedRead.jsonl abortedRead.jsonl', 1],
  ['run raft --fault crash:0,1,2@0s --for 2s', 3],
  ['run raft --for 3s --think-time 100ms', 0],
  ['list', 0],
] as const

describe('a reader that has gone does not change the exit code', () => {
  for (const [command, exitCode] of commands) {
    test(`of ${command}`, longUnless(exitCode === 1), async () => {
      const folder = folderWithHistories()
      const running = start(command.split(' '), {}, folder)
      running.process.stdout?.destroy()
      const result = await running.result
      expect(result.exitCode).toBe(exitCode)
      expect(result.stderr).not.toContain('EPIPE')
      expect(existsSync(join(folder, 'run.trace'))).toBe(command.includes('--trace'))
    })
  }

  test('and a long listing stops', async () => {
    const trace = join(temporaryFolder(), 'run.trace')
    await quorate('run', 'raft', '--for', '3s', '--think-time', '5ms', '--trace', trace)
    const running = start(['replay', trace, '--events', '0-9999999'])
    running.process.stdout?.destroy()
    expect((await running.result).exitCode).toBe(0)
  })
})

describe.runIf(existsSync('/dev/full'))(
  'a result that is not written whole is an error (needs /dev/full)',
  () => {
    const inShell = (script: string, cwd: string) =>
      spawnSync('sh', ['-c', script], {
        cwd,
        env: {
          NODE: process.execPath,
          LAUNCHER: launcher,
          NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
        },
        encoding: 'utf8',
      })

    for (const [command] of commands) {
      test(`on a full disk: ${command}`, longUnless(command.includes('--json')), () => {
        const { status, stderr } = inShell(
          `"$NODE" "$LAUNCHER" ${command} > /dev/full`,
          folderWithHistories(),
        )
        expect([status, stderr]).toEqual([2, expect.stringContaining('cannot write the result')])
      })
    }

    test('if only its beginning fits', () => {
      const script = 'ulimit -f 1; "$NODE" "$LAUNCHER" list --json > list.json'
      const { status, stderr } = inShell(script, temporaryFolder())
      expect([status, stderr]).toEqual([2, expect.stringContaining('cannot write the result')])
    })
  },
)

test.each([
  ['linearizable -', staleRead, 1, 'not linearizable'],
  ['transactions -', abortedRead, 1, 'G1a'],
  ['bitcoin verify -', [], 2, 'quorate: -: '],
])('%s waits for a slow writer', async (command, events, exitCode, text) => {
  const running = start(command.split(' '))
  const input = (running.process.stdin as Writable).on('error', () => {})
  // A pipe holds less than this, so the write ends only after the command has begun to read.
  await new Promise((resolve) => input.write('\n'.repeat(1 << 20), resolve))
  await sleep(200)
  input.end(events.map((one) => JSON.stringify(one)).join('\n'))
  const result = await running.result
  expect(result.stdout + result.stderr).toContain(text)
  expect(result.exitCode).toBe(exitCode)
})

/** CI sends each command one signal. The long tier sends the others. */
const endlessCommands = [
  ['run raft --for 100h', 'SIGHUP'],
  ['check pbft --world 9', 'SIGTERM'],
  ['sweep raft --chaos --runs 100000 --threads 1', 'SIGTERM'],
  ['compare mysticeti --nodes 40', 'SIGINT'],
] as const

describe.each(['SIGINT', 'SIGTERM', 'SIGHUP'] as const)('%s is no success', (signal) => {
  for (const [command, signalInCi] of endlessCommands) {
    test(`for ${command}`, longUnless(signal === signalInCi), async () => {
      const running = start(command.split(' '))
      // Usually the work has begun by then. If it has not, the signal must still end the command.
      await sleep(1_500)
      running.process.kill(signal)
      const { exitCode, stderr } = await running.result
      // A command that does not handle the signal is killed by it, and has no exit code.
      expect([130, null], stderr).toContain(exitCode)
    })
  }
})

test.each([
  ['run raft --duration 10s', '(Did you mean --for?); see quorate run --help'],
  ['run raft -nodes 5', '(Did you mean --nodes?)'],
  ['run raft —nodes 5', '(Did you mean --nodes?)'],
  ['run raft nodes=5', '(Did you mean --nodes?)'],
  ['run raft --chaos=true', '(--chaos takes no value)'],
  ['run raft --chaos true', '(--chaos takes no value)'],
  ['run raft --node-count 3', '(Did you mean --nodes?)'],
  ['test -w echo', 'see quorate test --help'],
  ['del', 'see quorate delete --help'],
  ['compare raft,pbft', 'separate several protocols with spaces'],
  ['sweep raft --vary heartbeatMs=20,50', '--vary param.heartbeatMs=20,50'],
  ['check raft --world 99', '--worlds lists its worlds 1 to'],
  ['etcd --config-file /dev/zero', 'is too large'],
  ['run raft --network /dev/zero', 'is too large'],
])('the mistake in %s gets a remedy', async (command, remedy) => {
  const { exitCode, stderr } = await quorate(...command.split(' '))
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining(remedy)])
  expect(stderr.length).toBeLessThan(200)
})

test('a sweep reports a figure that is zero, and its CSV has the same columns whatever the results', async () => {
  const chain = [
    'sweep',
    'nakamoto',
    '--network',
    'lan',
    '--nodes',
    '3',
    '--until',
    '5',
    '--runs',
    '2',
    '--threads',
    '1',
  ]
  expect((await quorate(...chain)).stdout).toContain('stale')
  const headerOf = async (...words: string[]) =>
    (await quorate(...words, '--csv')).stdout.split('\n')[0]
  expect(await headerOf(...chain)).toBe(
    await headerOf('sweep', 'paxos', '--runs', '2', '--threads', '1'),
  )
})
