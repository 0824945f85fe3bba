import { redisFound, unlessRedis } from '@quorate/engines/testing/redis-server'
import { describe, expect, test } from 'vitest'
import { testExample } from './testing/lock-examples.ts'

type Example = readonly [name: string, env: Record<string, string>]

const timeout = 1_800_000

function testAll(flawed: readonly Example[], correct: readonly Example[]): void {
  test.for(flawed)(
    'a default search of %s with %j finds its bug',
    { timeout },
    async ([name, env]) => {
      expect(await testExample(name, env)).toMatchObject({ verdict: 'violated', replayable: true })
    },
  )

  test.for(correct)(
    '%s with %j holds for 100 seeds, and 30 of them repeat',
    { timeout },
    async ([name, env]) => {
      const { verdict, runs } = await testExample(name, env, ['--runs', '100'])
      expect([verdict, runs.length]).toEqual(['held', 100])
      expect((await testExample(name, env, ['--threads', '1'])).runs).toEqual(runs.slice(0, 30))
    },
  )
}

describe('on etcd', () => {
  testAll(
    [
      ['locks/etcd3-election', {}],
      ['locks/etcd3-election', { ETCD3: 'etcd3-1.1.0', GUARDED: '1' }],
      ['locks/etcd3-lock', {}],
      ['locks/etcd3-lock', { LEASE_SECONDS: '60' }],
    ],
    [['locks/etcd3-lock', { FENCED: '1' }]],
  )
})

describe.runIf(redisFound)(`on Redis${unlessRedis}`, () => {
  testAll(
    [
      ['locks/redlock', {}],
      ['locks/redlock', { LEASE_SECONDS: '60' }],
    ],
    [
      ['locks/redlock', { FENCED: '1' }],
      ['bullmq/bullmq', {}],
    ],
  )
})
