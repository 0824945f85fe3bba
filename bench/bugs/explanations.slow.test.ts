import { join } from 'node:path'
import type { Protocol } from '@quorate/core/model'
import { check, run } from '@quorate/engines'
import { expect, test } from 'vitest'
import { judgeExplanation } from './explanation-judge.ts'

// One case for each source of evidence. The long test has every planted bug.

test.for([
  ['roles/leased-cache.ts', 'leases-forgotten-at-restart', 'operations'],
  ['roles/kafka-partition.ts', 'truncates-to-high-watermark', 'events'],
  ['specifications/election.ts', 'vote-sent-before-fsync', 'events'],
  ['everyday-mistakes.ts', 'second-write-dropped', 'operations'],
] as const)('the report on %s+%s has %s that fail alone', async ([path, bug, evidence]) => {
  const file = join(import.meta.dirname, path)
  const protocol: Protocol = (await import(file)).default
  expect(judgeExplanation(await check(`${file}+${bug}`, { threads: 1 }), protocol)).toBe(evidence)
})

test.for([true, false])(
  'a stale read of Raft has operations that fail alone (shrunk: %s)',
  async (shrink) => {
    const result = await run(
      { protocol: 'raft+read-without-quorum', chaos: true, seed: 7 },
      { shrink },
    )
    expect(judgeExplanation(result, {})).toBe('operations')
    expect(result.explanation?.operations.length).toBeLessThanOrEqual(3)
  },
)
