import { join } from 'node:path'
import { expect, test } from 'vitest'
import { test as testProgram } from '../test.ts'

const examples = join(import.meta.dirname, '../../../../../examples/systems')

test.each(['editor', 'job-queue'])(
  'the example %s holds under faults, and repeats its trace',
  async (name) => {
    const system = join(examples, name, `${name}.system.ts`)
    const fault = ['isolate:0@1s+2s', 'power-loss:0@4s+1s']
    const run = () =>
      testProgram({ system, fault, timeLimit: 6, latency: 10, latencyDist: 'uniform' })
    const { verdict, traceHash } = await run()
    expect(verdict).toBe('held')
    const again = await run()
    expect(again, JSON.stringify(again.properties)).toMatchObject({ verdict, traceHash })
  },
)
