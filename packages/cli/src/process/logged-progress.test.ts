import { Job } from '@quorate/jobs/job'
import { expect, onTestFinished, test, vi } from 'vitest'
import { withLoggedProgress } from './logged-progress.ts'

test('progress is logged after two seconds, and then every thirty', () => {
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const lines: string[] = []
  const job = withLoggedProgress(new Job(), (line) => lines.push(line))
  for (let run = 0; run < 70; run++) {
    job.progress(() => `run ${run}`)
    vi.advanceTimersByTime(1_000)
  }
  expect(lines).toEqual(['after 2 s: run 2', 'after 32 s: run 32', 'after 62 s: run 62'])
})
