// One cell for each mechanism. `watchdog.long.test.ts` crosses every way in with every mistake.

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { describe, expect, test } from 'vitest'
import { quorate } from '../testing/command.ts'
import { expectFullHeapExplained, expectLoopNamed, startWith } from './testing/faulty-runs.ts'

describe.runIf(process.platform === 'linux')('the watchdog (needs Linux)', () => {
  test.each(['sweep', 'check() of an object'] as const)('names an endless loop: %s', (name) =>
    expectLoopNamed(name),
  )

  for (const mistake of ['loop of promises', 'loop of ticks', 'loop through the host'] as const) {
    test(`names a ${mistake}`, longUnless(mistake === 'loop of ticks'), () =>
      expectLoopNamed('run', mistake),
    )
  }

  test.each(['run', 'incentives'] as const)('explains a full heap: %s', expectFullHeapExplained)

  test('one Ctrl-C that npm repeats does not kill the command', async () => {
    const { folder, children, ended } = await startWith('run', 'loop that says so', '1h')
    await expect.poll(() => existsSync(join(folder, 'spinning')), { timeout: 120_000 }).toBe(true)
    children[0]?.kill('SIGINT')
    children[0]?.kill('SIGTERM')
    expect((await ended()).output).toContain('interrupted while')
  })

  test('a command that is killed leaves no spinning child', async () => {
    const { folder, children, ended } = await startWith('run', 'loop that says so', '1h')
    await expect.poll(() => existsSync(join(folder, 'spinning')), { timeout: 120_000 }).toBe(true)
    children[0]?.kill('SIGKILL')
    expect(await ended()).toMatchObject({ exitCode: 'SIGKILL' })
  })

  for (const mistake of ['slow calls', 'blocked call'] as const) {
    test(`does not blame ${mistake}`, longUnless(mistake === 'blocked call'), async () => {
      const { ended } = await startWith('check, in an invariant', mistake, '1s', {
        VIOLATES: 'yes',
      })
      const { output, exitCode } = await ended()
      expect([exitCode, output]).toEqual([1, expect.not.stringContaining('did not return')])
    })
  }

  test('does not count the time in which a command is suspended', { tags: 'long' }, async () => {
    const { folder, children, ended } = await startWith('run', 'slow call that says so', '2s')
    await expect.poll(() => existsSync(join(folder, 'computing')), { timeout: 120_000 }).toBe(true)
    const group = -Number(children[0]?.pid)
    process.kill(group, 'SIGSTOP')
    await sleep(3000)
    process.kill(group, 'SIGCONT')
    expect((await ended()).output).toContain('✓ held')
  })

  for (const [name, calls, notice] of [
    ['run', 6, 'the run was not shrunk'],
    ['sweep', 6, 'error in the protocol'],
    ['test', 1, 'the run was not shrunk'],
  ] as const) {
    test(
      `keeps the violation of ${name} if a later run loops`,
      longUnless(name === 'test'),
      async () => {
        const environment = { VIOLATES: 'yes', AFTER: String(calls) }
        const { output, exitCode } = await (
          await startWith(name, 'loop', '200ms', environment)
        ).ended()
        expect(output).toMatch(new RegExp(`${notice}: .* did not return`))
        expect(exitCode).toBe(1)
      },
    )
  }
})

test('a limit that is no time is refused', async () => {
  expect(await quorate('run', 'raft', '--call-limit', 'soon')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringMatching(/^quorate: --call-limit.*\n$/),
  })
})
