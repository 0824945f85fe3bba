import { join } from 'node:path'
import { redisFound, unlessRedis } from '@quorate/jobs/testing/redis-server'
import { expect, test } from 'vitest'
import { test as testProgram } from '../job/test.ts'

test.runIf(redisFound).for(['queue', 'tokens', 'leader', 'election'])(
  `the correct %s holds for 30 seeds, whose hashes repeat${unlessRedis}`,
  { timeout: 1_800_000 },
  async (name) => {
    const system = join(import.meta.dirname, `testing/${name}.system.ts`)
    const { verdict, runs } = await testProgram({ system })
    expect([verdict, runs.length]).toEqual(['held', 30])
    expect((await testProgram({ system, threads: 1 })).runs).toEqual(runs)
  },
)
