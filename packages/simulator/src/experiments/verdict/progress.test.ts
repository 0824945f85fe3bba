import { describe, expect, test } from 'vitest'
import { Progress } from './progress.ts'

const second = 1_000_000
const examined = { count: 1, text: '1 answer' }

/** The report if so many of three clients have had no answer yet. */
function report(progress: Progress, waiting: number, nowMicros: number, obstacle?: string) {
  const stall = progress.stall(`${waiting} of 3 clients had no answer`, 0, nowMicros)
  return progress.report('progress', { examined, ...(waiting > 0 && { stall }) }, obstacle)
}

describe('progress', () => {
  test('holds once no client is waiting, despite other faults', () => {
    const progress = new Progress(5 * second, 'the last fault')
    expect(report(progress, 0, second, 'an obstacle').held).toBe(true)
  })

  test('is inconclusive while its premise is not met, or the time is too short', () => {
    const progress = new Progress(5 * second, 'the last fault')
    expect(report(progress, 2, second, 'an obstacle').undecided).toBe('an obstacle')
    expect(report(progress, 2, second).undecided).toBe('the run ended before the last fault')
    progress.mark(5 * second)
    expect(report(progress, 2, 64 * second).undecided).toBe(
      'the run ended too soon after the last fault: 2 of 3 clients had no answer; run it with --for 65s to decide',
    )
    expect(report(progress, 2, 64 * second).neededSeconds).toBe(65)
  })

  test('is violated if a client waits longer than the bound', () => {
    const progress = new Progress(5 * second, 'the last fault')
    progress.mark(5 * second)
    expect(report(progress, 2, 65 * second)).toEqual({
      name: 'progress',
      kind: 'liveness',
      held: false,
      examined,
      witness: {
        message: '2 of 3 clients had no answer within 1min after the last fault',
        nodes: [],
        events: [],
      },
    })
  })

  test('uses the configured time bound', () => {
    const progress = new Progress(5 * second, 'the last fault', 200 * second)
    progress.mark(5 * second)
    expect(report(progress, 2, 204 * second).undecided).toBeDefined()
    expect(report(progress, 2, 205 * second).witness?.message).toBe(
      '2 of 3 clients had no answer within 200s after the last fault',
    )
  })

  test('counts from the end of the last fault, even of one that is added later', () => {
    const progress = new Progress(5 * second, 'the last fault')
    expect(progress.postpone(3 * second)).toBe(false)
    expect(progress.postpone(5 * second)).toBe(false)
    progress.mark(5 * second)
    expect([progress.sinceMicros, progress.marked]).toEqual([5 * second, true])
    expect(progress.postpone(9 * second)).toBe(true)
    expect([progress.sinceMicros, progress.marked]).toEqual([9 * second, false])
    progress.mark(9 * second)
    expect(report(progress, 1, 68 * second).witness).toBeUndefined()
    expect(report(progress, 1, 69 * second).witness).toBeDefined()
  })
})
