// A real Redis is the judge of what the service `redis` keeps. Each case in testing/persistence-cases.ts runs under
// Quorate, and then against a real server in a real process. To repeat a power loss, the test kills the real server, and
// cuts its append-only file at the byte that the simulation has reported.

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { redisFound, unlessRedis } from '@quorate/jobs/testing/redis-server'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { describe, expect, test } from 'vitest'
import { test as testProgram } from '../../job/test.ts'
import { type Contents, type Group, groups, resultOf } from './testing/persistence-cases.ts'
import { faultsOf } from './testing/persistence-system.ts'
import { RealServer } from './testing/real-server.ts'

const maxSeeds = 10

interface Outcome {
  readonly result: unknown
  readonly lostWrites: readonly string[]
}

/** The outcome of each case, in order. */
async function underQuorate(group: Group, seed: number): Promise<Outcome[]> {
  const system = join(temporaryFolder(), 'persistence.system.mjs')
  const source = new URL('./testing/persistence-system.ts', import.meta.url)
  writeFileSync(system, `import { systemOf } from '${source}'\nexport default systemOf('${group}')`)
  const { verdict, explanation, lostWrites, store } = await testProgram({
    system,
    seed,
    fault: faultsOf(group),
    rate: 1,
    timeLimit: 1,
    shrink: false,
    store: temporaryFolder(),
  })
  expect(verdict, JSON.stringify(explanation)).toBe('held')
  const [, line = ''] = readFileSync(join(store!, 'history.jsonl'), 'utf8').split('\n')
  const reply = JSON.parse(line) as { type: string; value: unknown[] }
  expect(reply.type, line).toBe('ok')
  return reply.value.map((result, host) => ({
    result,
    lostWrites: lostWrites.filter(({ node }) => node === `n${host}`).map(({ what }) => what),
  }))
}

/** @returns for each case, its result and the logs of its real server */
async function expectRealResults(group: Group, seed = 1) {
  const simulated = await underQuorate(group, seed)
  const compared = Object.entries(groups[group]).map(async ([name, one], host) => {
    const { result, lostWrites } = simulated[host]!
    const server = new RealServer(one, lostWrites)
    await server.start()
    const label = `${name}, seed ${seed}`
    expect.soft(result, label).toEqual(await resultOf(one, server))
    expect.soft(server.lostWrites, `${label}: lost writes that fit no real file`).toEqual([])
    if (one.config.appendfsync === 'always') expect.soft(lostWrites, label).toEqual([])
    return { label, result, mode: one.config.appendfsync, logs: server.logs }
  })
  // No case may start a server after the test has ended.
  await Promise.allSettled(compared)
  return Promise.all(compared)
}

/** What the power losses of one seed have done to the append-only files. */
async function cutsOf(seed: number): Promise<string[]> {
  const outcomes = await expectRealResults('power-loss', seed)
  return outcomes.flatMap(({ label, result, mode, logs }) => {
    if (mode === undefined) return []
    const lastWrites = (result as Contents[]).map((contents) => contents['0/last'])
    // The real side only repeats the cut, so it cannot tell whether the cut has taken synced bytes.
    if (mode === 'always') expect.soft(lastWrites, label).toEqual(['second', 'third'])
    if (mode === 'everysec') expect.soft(lastWrites[0], label).toBeOneOf(['first', 'second'])
    const tail = lastWrites[0] === 'second' ? [] : [`${mode} loses a tail`]
    return [...tail, ...logs.flatMap(cutIn)]
  })
}

/** Where a real server has found the end of its append-only file. */
function cutIn(log: string): string[] {
  if (log.includes('Revert incomplete MULTI/EXEC')) return ['inside a MULTI']
  return log.includes('short read') ? ['inside a single command'] : []
}

describe.runIf(redisFound && process.platform === 'linux')(
  `the service redis keeps what a real Redis keeps${unlessRedis}`,
  () => {
    test.for([
      ['in each mode, after a kill', 'kill'],
      ['in each mode, after a shutdown', 'shutdown'],
      ['after SAVE, FLUSHALL and an expiry', 'commands'],
      ['with save points, and with a password', 'directives'],
    ] as const)('%s', async ([, group]) => {
      await expectRealResults(group)
    })

    test('in each mode, after a power loss', async () => {
      expect(await cutsOf(1)).not.toEqual([])
    })

    test('wherever a power loss cuts the file', { tags: 'long' }, async () => {
      const expected = new Set([
        'everysec loses a tail',
        'no loses a tail',
        'inside a MULTI',
        'inside a single command',
      ])
      const cuts = new Set<string>()
      for (let seed = 1; seed <= maxSeeds && cuts.size < expected.size; seed += 1)
        for (const cut of await cutsOf(seed)) cuts.add(cut)
      expect(cuts).toEqual(expected)
    })
  },
)
