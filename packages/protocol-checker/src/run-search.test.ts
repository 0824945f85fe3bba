import { Job } from '@quorate/jobs/job'
import { expect, test } from 'vitest'
import { runSearch } from './run-search.ts'

test('the speed of a continued search leaves out the states that it had before', async () => {
  const lines: string[] = []
  const job = new Job({ onProgress: (line) => lines.push(line) })
  const progress = () => ({ uniqueStates: 500_000, waiting: 1, depth: 9 })
  await runSearch({ advance: () => lines.length === 0, progress }, 'a world', job)
  expect(lines[0]).toContain('500,000 states, depth 9, 0 per second')
})
