import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { check } from './check.ts'

const options = { steps: 2_000, threads: 1, states: 500 }

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }))
afterEach(() => void vi.useRealTimers())

/** Runs a check, in which the timers advance by this much while its searches run. */
async function checkedWhileWaiting(waitMs: number) {
  const notices: string[] = []
  let hasEnded = false
  const checked = check('paxos', { ...options, onNotice: (one) => notices.push(one) })
  const report = checked.finally(() => {
    hasEnded = true
  })
  while (!hasEnded && vi.getTimerCount() === 0) await new Promise(setImmediate)
  vi.advanceTimersByTime(waitMs)
  const { verdict } = await report
  vi.advanceTimersByTime(60_000)
  return { verdict, notices }
}

test('a long check says once that it has found no violation so far, and keeps its verdict', async () => {
  const short = await checkedWhileWaiting(14_000)
  const long = await checkedWhileWaiting(40_000)
  expect(short.notices).toEqual([])
  expect(long).toEqual({
    verdict: short.verdict,
    notices: ['after 15 s: no violation so far; the check continues'],
  })
})
