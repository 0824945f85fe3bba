import { expect, test } from 'vitest'
import { searchOf, type TrialTask } from '../trial-task.ts'
import { trialResultFrom } from './trial-answer.ts'

const task: TrialTask = {
  protocol: 'raft+two-votes-in-a-term',
  world: { name: 'two elections', nodes: 3, bounds: { timeouts: { election: 2 } } },
  seed: 1,
  steps: 100_000,
  strategy: 0,
  liveness: false,
}

/** The result of the task, as it comes back from Redis. */
function sentResult() {
  const search = searchOf(task)
  search.advance(task.steps)
  return JSON.parse(JSON.stringify(search.result()))
}

test('a violation from a worker counts only if its steps lead to it', () => {
  const result = sentResult()
  expect(trialResultFrom({ result }, task).result.violation?.property).toBe('election safety')
  result.violation.path.pop()
  expect(() => trialResultFrom({ result }, task)).toThrow("do not violate 'election safety'")
})

test('an answer that is not a result of the trial is refused', () => {
  const result = sentResult()
  expect(() => trialResultFrom(null, task)).toThrow('a worker sent an invalid result')
  expect(() => trialResultFrom({ result: { ...result, depth: 'x' } }, task)).toThrow('result.depth')
  expect(() => trialResultFrom({ result }, { ...task, seed: 2 })).toThrow('another search')
})
