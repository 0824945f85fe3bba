import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Job } from '@quorate/jobs/job'
import { checkStage } from '@quorate/teaching/exercises/check-stage'
import { loadExercise } from '@quorate/teaching/exercises/exercise'
import { describe, expect, test } from 'vitest'
import { readmeRules } from './readme-rules.ts'
import { firstFailure } from './testing/first-failure.ts'
import { paxosMistakes } from './testing/paxos-mistakes.ts'
import { raftMistakes } from './testing/raft-mistakes.ts'
import { newExercise, onlyScripts, solvedExercise, withCases } from './testing/solved-exercise.ts'

describe.each([
  { name: 'paxos', mistakes: paxosMistakes },
  { name: 'raft', mistakes: raftMistakes },
] as const)('the $name exercise', ({ name, mistakes }) => {
  test('has a section in its README for each stage, and a check and a mistake for each rule', async () => {
    const folder = newExercise(name)
    const { stages, rules } = await loadExercise(folder)
    const readme = readFileSync(join(folder, 'README.md'), 'utf8')
    for (const [index, { title }] of stages.entries())
      expect(readme).toContain(`## Stage ${index + 1}: ${title}\n`)
    const numbers = new Set(readmeRules(folder).keys())
    expect(new Set(rules.map(({ rule }) => rule))).toEqual(numbers)
    expect(new Set(mistakes.map(({ rule }) => rule))).toEqual(numbers)
  })

  test('has no stage that the skeleton passes', async () => {
    const exercise = await loadExercise(newExercise(name))
    for (let stage = 1; stage < exercise.stages.length; stage++)
      expect(await firstFailure(withCases(exercise, 'script', 'walks'), stage, stage)).toBeDefined()
  })

  // rules.long.test.ts tries every mistake, from the first stage on.
  const onePerStage = [...new Map(mistakes.map((one) => [one.rule[0], one])).values()]

  test.each(onePerStage)('names rule $rule for a node that $name', async ({ rule, edits }) => {
    const exercise = await onlyScripts(solvedExercise(name, edits))
    const stage = Number.parseInt(rule, 10)
    expect(await firstFailure(exercise, stage, stage)).toBe(rule)
  })

  test('passes the scripts with a solution that is written differently', async () => {
    const exercise = await onlyScripts(solvedExercise(name, [], 'other-solution'))
    expect(await firstFailure(exercise, 1, exercise.stages.length - 1)).toBeUndefined()
  })
})

test.each([0, 9, 1.5])(
  'stage %s, which the Paxos exercise does not have, is refused',
  async (stage) => {
    const exercise = await loadExercise(newExercise('paxos'))
    await expect(checkStage(exercise, stage, new Job())).rejects.toThrow(
      `there is no stage ${stage}: the exercise has the stages 1 to 8`,
    )
  },
)
