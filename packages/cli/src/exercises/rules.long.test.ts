import { loadExercise } from '@quorate/teaching/exercises/exercise'
import { describe, expect, test } from 'vitest'
import { firstFailure } from './testing/first-failure.ts'
import { paxosMistakes } from './testing/paxos-mistakes.ts'
import { raftMistakes } from './testing/raft-mistakes.ts'
import { onlyScripts, solvedExercise } from './testing/solved-exercise.ts'
import { unfinishedSolutions } from './testing/unfinished-solutions.ts'

describe.each([
  { name: 'paxos', mistakes: paxosMistakes },
  { name: 'raft', mistakes: raftMistakes },
] as const)('the $name exercise', ({ name, mistakes }) => {
  test.each(mistakes)(
    'names rule $rule, and no earlier one, for a node that $name',
    async ({ rule, edits }) => {
      const exercise = await onlyScripts(solvedExercise(name, edits))
      expect(await firstFailure(exercise, 1, Number.parseInt(rule, 10))).toBe(rule)
    },
  )

  test('passes a solution that is written differently', async () => {
    const exercise = await loadExercise(solvedExercise(name, [], 'other-solution'))
    expect(await firstFailure(exercise, 1, exercise.stages.length - 1)).toBeUndefined()
  })

  test.each(unfinishedSolutions(name))(
    'passes stage $stage with only the rules up to it, and then names a rule of the next',
    async ({ stage, edits }) => {
      const exercise = await loadExercise(solvedExercise(name, edits))
      expect(await firstFailure(exercise, stage, stage + 1)).toMatch(new RegExp(`^${stage + 1}\\.`))
    },
  )
})

test('the Raft exercise passes a leader that sends one entry per heartbeat', async () => {
  const edit = ['slice(prevLogIndex)', 'slice(prevLogIndex, prevLogIndex + 1)'] as const
  expect(
    await firstFailure(await loadExercise(solvedExercise('raft', [edit])), 3, 8),
  ).toBeUndefined()
})
