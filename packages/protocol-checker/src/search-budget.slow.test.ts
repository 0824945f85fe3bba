import { runJob } from '@quorate/jobs/job'
import { expect, test } from 'vitest'
import { BreadthFirstSearch } from './breadth-first-search.ts'
import { prepareCheck } from './check.ts'
import type { CheckedWorld } from './check-subject.ts'
import { SearchBudget } from './search-budget.ts'
import { smallWork, totalBudget } from './search-work.ts'
import { noisyProtocol } from './testing/noisy-protocol.ts'

test('once a proof has used up the budget, a world still gets its search for a counterexample', async () => {
  const protocol = noisyProtocol('spent', { atStart: 3 })
  const { subject, choice } = await prepareCheck(protocol, { world: 2 }, () => {})
  const world = subject.worlds[0] as CheckedWorld
  const completed = await runJob({}, async (job) => {
    const budget = new SearchBudget()
    const proof = new BreadthFirstSearch(world, choice, job)
    await budget.spend(proof, { work: smallWork, onlyToFinish: true })
    proof.work = totalBudget
    const results: boolean[] = []
    for (const onlyToFinish of [true, false]) {
      const search = new BreadthFirstSearch(world, choice, job)
      await budget.spend(search, { work: smallWork, onlyToFinish })
      results.push(search.searched.result.complete)
    }
    return results
  })
  expect(completed).toEqual([false, true])
})
