// The same failures occur on real etcd and Redis, without the simulator: see tests/locks.
import { redisFound, unlessRedis } from '@quorate/jobs/testing/redis-server'
import { describe, expect, test } from 'vitest'
import { runExample, testExample } from './testing/lock-examples.ts'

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

const seed = (number: number) => ['--seed', String(number), '--runs', '1', '--no-shrink']

test("etcd3's issue 158: a restart of etcd leaves two leaders", async () => {
  const result = await testExample('locks/etcd3-election', {}, seed(5))
  expect(result.runs).toMatchObject([{ property: 'a replaced leader steps down' }])
})

test("etcd3's issue 176: in 1.1.0, the loss of a waiting candidate does too", async () => {
  const result = await testExample(
    'locks/etcd3-election',
    { ETCD3: 'etcd3-1.1.0', GUARDED: '1' },
    seed(2),
  )
  expect(result.runs).toMatchObject([{ property: 'a replaced leader steps down' }])
})

test('a fenced lock on three members holds through a power loss of all, and repeats its trace', async () => {
  // Seed 1 would add a minute of heartbeats for its second look.
  const flags = '--fault power-loss:0,1,2@3s+1s --for 6s --rate 3 --latency 5 --seed 3'.split(' ')
  const run = () => testExample('locks/etcd3-lock', { FENCED: '1', MEMBERS: '3' }, flags)
  const { verdict, traceHash } = await run()
  expect(verdict).toBe('held')
  expect((await run()).traceHash).toBe(traceHash)
})

test("a diagram names etcd's calls, and folds the traffic between its members", async () => {
  const flags = [
    '--fault',
    'pause:holder@0s,acting+7s',
    '--for',
    '9s',
    '--rate',
    '2',
    '--no-shrink',
  ]
  const { stdout } = await runExample('locks/etcd3-lock', { MEMBERS: '3' }, flags)
  expect(stdout).toMatch(/receives LeaseGrant from client.*Txn reply from etcd/s)
  expect(stdout).not.toMatch(/receives data|sends data/)
})

test.runIf(redisFound)(`redlock needs a fence${unlessRedis}`, async () => {
  const verdictWith = async (env: Record<string, string>) =>
    (await testExample('locks/redlock', env, seed(1))).verdict
  expect([await verdictWith({}), await verdictWith({ FENCED: '1' })]).toEqual(['violated', 'held'])
})
