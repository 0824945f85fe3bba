// One cell for each mechanism. `watchdog.long.test.ts` crosses every way in with every mistake.

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect, test } from 'vitest'
import { quorate } from '../testing/command.ts'
import {
  expectEndedBy,
  expectFullHeapExplained,
  expectLoopNamed,
  startWith,
} from './testing/faulty-runs.ts'

describe.runIf(process.platform === 'linux')('the watchdog (needs Linux)', () => {
  test.each([
    'run, while loading',
    'sweep',
    'linearizable',
    'test',
    'test, in a later seed',
    'up',
    'check() of an object',
    'run() of a coin',
  ] as const)('names an endless loop: %s', (name) => expectLoopNamed(name))

  test.each(['loop of promises', 'loop of ticks', 'loop through the host'] as const)(
    'names a %s',
    (mistake) => expectLoopNamed('run', mistake),
  )

  test.each(['run', 'incentives', 'run() of an object'] as const)(
    'explains a full heap: %s',
    expectFullHeapExplained,
  )

  test('Ctrl-C ends a command whose main thread spins', () => expectEndedBy('test', 'SIGINT'))

  test('one Ctrl-C that npm repeats does not kill the command', async () => {
    const { folder, children, ended } = await startWith('run', 'loop that says so', '1h')
    await expect.poll(() => existsSync(join(folder, 'spinning')), { timeout: 120_000 }).toBe(true)
    children[0]?.kill('SIGINT')
    children[0]?.kill('SIGTERM')
    expect((await ended()).output).toContain('interrupted while')
  })

  test('SIGTERM ends a command whose other thread spins', () =>
    expectEndedBy('test, in a later seed', 'SIGTERM'))

  test('a command that is killed leaves no spinning child', async () => {
    const { folder, children, ended } = await startWith('run', 'loop that says so', '1h')
    await expect.poll(() => existsSync(join(folder, 'spinning')), { timeout: 120_000 }).toBe(true)
    children[0]?.kill('SIGKILL')
    expect(await ended()).toMatchObject({ exitCode: 'SIGKILL' })
  })

  test.each(['slow calls', 'blocked call'] as const)('does not blame %s', async (mistake) => {
    const { ended } = await startWith('check, in an invariant', mistake, '1s', { VIOLATES: 'yes' })
    const { output, exitCode } = await ended()
    expect([exitCode, output]).toEqual([1, expect.not.stringContaining('did not return')])
  })

  test('does not count the time in which a command is suspended', async () => {
    const { folder, children, ended } = await startWith('run', 'slow call that says so', '2s')
    await expect.poll(() => existsSync(join(folder, 'computing')), { timeout: 120_000 }).toBe(true)
    const group = -Number(children[0]?.pid)
    process.kill(group, 'SIGSTOP')
    await sleep(3000)
    process.kill(group, 'SIGCONT')
    expect((await ended()).output).toContain('trace hash')
  })

  test.each([
    ['run', 6, 'the run was not shrunk'],
    ['sweep', 6, 'error in the protocol'],
    ['test', 1, 'the run was not shrunk'],
  ] as const)('keeps the violation of %s if a later run loops', async (name, calls, notice) => {
    const environment = { VIOLATES: 'yes', AFTER: String(calls) }
    const { output, exitCode } = await (await startWith(name, 'loop', '200ms', environment)).ended()
    expect(output).toMatch(new RegExp(`${notice}: .* did not return`))
    expect(exitCode).toBe(1)
  })
})

test('a limit that is no time is refused', async () => {
  expect(await quorate('run', 'raft', '--call-limit', 'soon')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringMatching(/^quorate: --call-limit.*\n$/),
  })
})
