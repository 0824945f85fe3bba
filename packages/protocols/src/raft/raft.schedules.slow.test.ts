import { scaled } from '@quorate/primitives/testing/scaled'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { RandomSchedule, type ScheduleOptions } from './testing/random-schedule.ts'

/** Checks safety under faults, then ends the faults and checks progress. */
function holdsAndRecovers(options: ScheduleOptions): void {
  const schedule = new RandomSchedule(options).run()
  expect(schedule.violation).toBeUndefined()
  schedule.recover()
  expect(schedule.violation).toBeUndefined()
}

const seed = fc.nat(2 ** 31)

describe('with lost, duplicated and reordered messages, partitions, crashes and slow disks', () => {
  test('three servers stay safe, and recover', () => {
    fc.assert(
      fc.property(seed, (seed) => holdsAndRecovers({ seed, steps: 2_000 })),
      { numRuns: scaled(60) },
    )
  })

  test('five servers stay safe while their members change, and recover', () => {
    fc.assert(
      fc.property(seed, fc.integer({ min: 2, max: 5 }), (seed, initialVoters) =>
        holdsAndRecovers({
          seed,
          steps: 3_000,
          nodes: 5,
          membership: true,
          parameters: { initialVoters },
        }),
      ),
      { numRuns: scaled(60) },
    )
  })

  test('with few sessions and narrow windows all servers still converge', () => {
    fc.assert(
      fc.property(seed, fc.integer({ min: 8, max: 200 }), (seed, maxBytesInFlight) =>
        holdsAndRecovers({
          seed,
          steps: 2_000,
          nodes: 4,
          membership: true,
          fewSessions: true,
          parameters: {
            maxBytesInFlight,
            maxBytesPerAppend: 50,
            maxUncommittedEntries: 5,
          },
        }),
      ),
      { numRuns: scaled(30) },
    )
  })
})
