import { expect, test, vi } from 'vitest'
import { checkoutBuild } from './testing/builds.ts'
import { judge } from './testing/judge.ts'

vi.setConfig({ maxConcurrency: 3 })

test.concurrent.for(Array.from({ length: 100 }, (_, index) => String(index + 1)))(
  'the cluster is healthy after the sequence %s',
  async (seed) => {
    const { failure } = await judge(seed, { build: checkoutBuild, timeoutMs: 120_000 })
    expect(failure?.report).toBeUndefined()
  },
)
