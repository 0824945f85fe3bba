import { join } from 'node:path'
import { redisFound, unlessRedis } from '@quorate/jobs/testing/redis-server'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { test as testProgram } from '../job/test.ts'

afterEach(() => void vi.unstubAllEnvs())

describe.runIf(redisFound && process.platform === 'linux')(`on Redis${unlessRedis}`, () => {
  for (const [name, mistake, property] of [
    ['queue', 'ack-first', 'each accepted job is paid'],
    ['tokens', 'snapshots', 'no token is given twice'],
    ['leader', 'late-step-down', 'a replaced leader steps down'],
  ] as const)
    test(
      `the default search of ${name} finds the mistake ${mistake}, and that seed holds without it`,
      longUnless(name === 'tokens'),
      async () => {
        const system = join(import.meta.dirname, `testing/${name}.system.ts`)
        vi.stubEnv('MISTAKE', mistake)
        const { runs, seed, replayable } = await testProgram({ system, shrink: false, threads: 1 })
        expect([runs.at(-1)?.property, replayable]).toEqual([property, true])
        vi.stubEnv('MISTAKE', '')
        const fixed = await testProgram({ system, seed, runs: 1 })
        expect(fixed.properties.filter(({ verdict }) => verdict === 'violated')).toEqual([])
      },
    )

  for (const [mistake, seed, words] of [
    ['slow-renewal', 7, 'side by side for more than 1 s without any fault'],
    ['setnx', 3, 'just before it sends PEXPIRE leader'],
  ] as const)
    test(
      `a search finds the mistake ${mistake} of an election`,
      longUnless(mistake === 'slow-renewal'),
      async () => {
        vi.stubEnv('MISTAKE', mistake)
        const system = join(import.meta.dirname, 'testing/election.system.ts')
        const { verdict, explanation } = await testProgram({
          system,
          seed,
          runs: 1,
          faults: ['kill'],
          shrink: false,
        })
        expect([verdict, JSON.stringify(explanation)]).toEqual([
          'violated',
          expect.stringContaining(words),
        ])
      },
    )

  test('a report says what Redis came back with', async () => {
    const system = join(import.meta.dirname, 'testing/tokens.system.ts')
    vi.stubEnv('MISTAKE', 'snapshots')
    const fault = ['kill:redis@1s+100ms', 'snapshot:redis@2s', 'kill:redis@3s+100ms']
    const { restarts, explanation } = await testProgram({ system, fault, for: '4s', shrink: false })
    expect(restarts.map(({ loaded }) => loaded)).toEqual(['no snapshot', 'snapshot'])
    expect(explanation?.faults.at(-1)?.text).toBe('redis restarts from its snapshot of 2.000 s')
  })
})
