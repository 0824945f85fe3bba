import {
  livenessWith,
  shortestCounterexample,
  stepsToHopeless,
  type WorldCounts,
} from '@quorate/model-checker/testing/small-worlds'
import { testWorlds } from '@quorate/model-checker/testing/world-tests'
import { describe, expect, test } from 'vitest'
import { failureDetector } from '../failure-detector.declaration.ts'
import { perfectFailureDetector } from '../perfect-failure-detector.declaration.ts'

const counts = [
  ['two processes, a crash, five ticks', { uniqueStates: 759, generatedStates: 1_785, depth: 10 }],
  [
    'two processes, eight ticks, a message lost',
    { uniqueStates: 3_862, generatedStates: 10_655, depth: 14 },
  ],
  [
    'two processes, a time-out shorter than the period of heartbeats, six ticks',
    { uniqueStates: 456, generatedStates: 825, depth: 9 },
  ],
  [
    'three processes, a crash, three ticks',
    { uniqueStates: 25_213, generatedStates: 87_658, depth: 11 },
  ],
] satisfies [string, WorldCounts][]

const perfectCounts = [
  [
    'three processes, a crash before the first tick',
    { uniqueStates: 256, generatedStates: 769, depth: 7 },
  ],
  [
    'two processes in lockstep, a crash, sixteen ticks',
    { uniqueStates: 732, generatedStates: 1_047, depth: 27 },
  ],
  [
    'three processes in lockstep, two crashes, twelve ticks',
    { uniqueStates: 29_885, generatedStates: 128_443, depth: 32 },
  ],
] satisfies [string, WorldCounts][]

describe('◊P eventually suspects exactly the crashed processes, in every interleaving', () => {
  testWorlds(failureDetector, counts, { tags: 'long' })
})

describe('P is accurate if messages are timely, in every interleaving', () => {
  testWorlds(perfectFailureDetector, perfectCounts, { tags: 'long' })

  test.for([
    ['bound-forgotten', 11],
    ['suspected-until-heard', 0],
  ] as const)(
    'P is inaccurate if its timeout is too short, or it starts out suspecting: %s',
    ([name, steps]) => {
      const found = shortestCounterexample(perfectFailureDetector, name)
      expect(found).toEqual({ property: 'strong accuracy', steps })
    },
  )
})

// Not included: timeouts that never grow. Suspicions then come and go forever, and the liveness check accepts a
// goal that is reached repeatedly.
describe('a planted bug keeps the detector from becoming accurate', () => {
  test.for([
    ['never-trusts-again', 10],
    ['never-suspects', 7],
    ['heartbeat-resets-all-timeouts', 6],
  ] as const)('◊P: %s', ([name, steps]) => {
    expect(stepsToHopeless(failureDetector, name)).toBe(steps)
  })

  test.for([
    ['never-suspects', 5],
    ['heartbeat-resets-all-timeouts', 3],
  ] as const)('P: %s', ([name, steps]) => {
    expect(stepsToHopeless(perfectFailureDetector, name)).toBe(steps)
  })

  // The count of silent ticks grows for ever, so no state repeats. The simulator finds both bugs.
  test('without a loop, the verdict is inconclusive', () => {
    const verdicts = [
      ...livenessWith(failureDetector, 'no-heartbeats-to-suspects'),
      ...livenessWith(perfectFailureDetector, 'single-silence-ignored'),
    ].map(({ verdict, stepLimit }) => stepLimit ?? verdict)
    expect(verdicts).toEqual(['held', 'held', 10_000, 'held', 10_000, 10_000, 'held'])
  })
})
