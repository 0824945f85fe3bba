import { runJob } from '@quorate/jobs/job'
import { explore } from '@quorate/model-checker'
import { expect, test } from 'vitest'
import { BreadthFirstSearch } from './breadth-first-search.ts'
import { prepareCheck } from './check.ts'
import type { CheckedWorld } from './check-subject.ts'
import { noisyProtocol } from './testing/noisy-protocol.ts'

test('a search that is continued repeats no work, and ends like one that never paused', async () => {
  const protocol = noisyProtocol('paused', { atStart: 3 })
  const { subject, choice } = await prepareCheck(protocol, { world: 2 }, () => {})
  const world = subject.worlds[0] as CheckedWorld
  const whole = explore(world.options)
  const { result } = await runJob({}, async (job) => {
    const search = new BreadthFirstSearch(world, choice, job)
    await search.continueWhile(() => search.work.states < 1000)
    expect(search.searched.result.complete).toBe(false)
    await search.continueWhile(() => true)
    expect(search.workByDepth.at(-1)).toEqual({ states: whole.uniqueStates, runs: whole.runs })
    return search.searched
  })
  expect(result).toMatchObject({ complete: true, depth: whole.depth, runs: whole.runs })
})
