import assert from 'node:assert/strict'
import { test } from 'node:test'
import { testMachine } from 'quorate/cluster'
import { machine } from './queue-2.ts'

await test('every job is in exactly one place', () => {
  testMachine(machine, {
    commands: {
      add: (random) => [`job ${random.below(100)}`],
      take: (random) => [random.below(60_000)],
      finish: (random, { nextId }) => [random.below(nextId)],
      requeue: () => [],
      retry: () => [],
    },
    invariant({ nextId, waiting, running, failed, done }) {
      assert.equal(waiting.size + running.size + failed.length + done, nextId - 1)
    },
  })
})
