import { join } from 'node:path'
import type { Protocol } from '@quorate/protocol-api'
import { check, run } from 'quorate/engines'
import { expect, test } from 'vitest'
import { judgeExplanation } from './explanation-judge.ts'

// One case for each source of evidence. The long test has every planted bug.

test.for([
  ['roles/leased-cache.ts', 'leases-forgotten-at-restart', 'operations'],
  ['specifications/or-set.ts', 'version-vector-overwritten', 'events'],
  ['specifications/election.ts', 'old-heartbeat-accepted', 'events'],
  ['everyday-mistakes.ts', 'second-write-dropped', 'operations'],
] as const)('the report on %s+%s has %s that fail alone', async ([path, bug, evidence]) => {
  const file = join(import.meta.dirname, path)
  const protocol: Protocol = (await import(file)).default
  expect(judgeExplanation(await check(`${file}+${bug}`, { threads: 1 }), protocol)).toBe(evidence)
})

const explanationOf = async (subject: string) =>
  (await check(join(import.meta.dirname, subject), { threads: 1 })).explanation

test('a message that arrives twice is among the faults', { tags: 'long' }, async () => {
  const explanation = await explanationOf('roles/leased-cache.ts+old-ack-counted')
  expect(explanation?.faults.map(({ text }) => text).join()).toMatch(
    /invalidated .*(again|duplicate)/,
  )
})

test('a goal that is never reached shows the fields that it reads, and where they last changed', {
  tags: 'long',
}, async () => {
  const explanation = await explanationOf('roles/kafka-partition.ts+truncates-to-high-watermark')
  expect(explanation?.states).toContainEqual(
    expect.stringMatching(/^broker \d: log \[], highWatermark 1$/),
  )
  const losses = explanation?.steps.filter(({ effects }) => effects.includes('log loses')) ?? []
  expect(losses.length).toBeGreaterThan(1)
  expect(losses.filter(({ isFolded }) => isFolded)).toEqual([])
})

test.for([true, false])(
  'a stale read of Raft has operations that fail alone (shrunk: %s)',
  async (shrink) => {
    const result = await run(
      { protocol: 'raft+read-without-quorum', chaos: true, seed: 7 },
      { shrink },
    )
    expect(judgeExplanation(result, {})).toBe('operations')
    // The whole run has dozens of operations.
    expect(result.explanation?.operations.length).toBeLessThanOrEqual(shrink ? 2 : 4)
  },
)
