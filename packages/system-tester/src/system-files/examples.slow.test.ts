import { join } from 'node:path'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { expect, test } from 'vitest'
import { test as testProgram } from '../job/test.ts'

const examples = join(import.meta.dirname, '../../../../examples/systems')

for (const name of ['editor', 'job-queue'])
  test(
    `the example ${name} holds under faults, and repeats its trace`,
    longUnless(name === 'editor'),
    async () => {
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
