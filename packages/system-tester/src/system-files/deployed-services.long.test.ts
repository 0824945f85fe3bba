import { join } from 'node:path'
import { expect, test } from 'vitest'
import { redisFound, unlessRedis } from '../../testing/redis-server.ts'
import { test as testProgram } from '../test.ts'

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
