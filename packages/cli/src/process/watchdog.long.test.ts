import { redisFound } from '@quorate/jobs/testing/redis-server'
import { describe, test } from 'vitest'
import { expectEndedBy, expectFullHeapExplained, expectLoopNamed } from './testing/faulty-runs.ts'
import { type WayName, waysIn } from './testing/ways-in.ts'

const names = (Object.keys(waysIn) as WayName[]).filter(
  (name) => redisFound || !('hasWorker' in waysIn[name]),
)

describe.runIf(process.platform === 'linux').each(names)('%s (needs Linux)', (name) => {
  test('names an endless loop', () => expectLoopNamed(name))
  test('explains a full heap', () => expectFullHeapExplained(name))
  test('ends on Ctrl-C', () => expectEndedBy(name, 'SIGINT'))
  test('ends on SIGTERM', () => expectEndedBy(name, 'SIGTERM'))
})
