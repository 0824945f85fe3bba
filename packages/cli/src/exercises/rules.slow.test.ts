import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { checkStage } from '@quorate/engines/exercises/check-stage'
import { type Exercise, loadExercise } from '@quorate/engines/exercises/exercise'
import { Job } from '@quorate/engines/job'
import { describe, expect, test } from 'vitest'
import { readmeRules } from './readme-rules.ts'
import { paxosMistakes } from './testing/paxos-mistakes.ts'
import { raftMistakes } from './testing/raft-mistakes.ts'
import { newExercise, solvedExercise, withCases } from './testing/solved-exercise.ts'
import { unfinishedSolutions } from './testing/unfinished-solutions.ts'

const isLong = Boolean(process.env.QUORATE_LONG_TESTS)

/** All but the scripts take long, so only a long test keeps them. */
async function load(folder: string): Promise<Exercise> {
  const exercise = await loadExercise(folder)
  return isLong ? exercise : withCases(exercise, 'script')
}

/** The first of these stages that does not pass, with the rule that it names. */
async function firstFailure(exercise: Exercise, first: number, last: number) {
  for (let stage = first; stage <= last; stage++) {
    const result = await checkStage(exercise, stage, new Job())
    if (result.kind === 'failed') return result.brokenRule?.rule ?? result.message
    if (result.kind === 'inconclusive') return result.because
  }
  return undefined
}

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

  const onePerStage = [...new Map(mistakes.map((one) => [one.rule[0], one])).values()]

  test.each(isLong ? mistakes : onePerStage)(
    'names rule $rule for a node that $name',
    async ({ rule, edits }) => {
      const exercise = withCases(await loadExercise(solvedExercise(name, edits)), 'script')
      const stage = Number.parseInt(rule, 10)
      expect(await firstFailure(exercise, isLong ? 1 : stage, stage)).toBe(rule)
    },
  )

  test('passes a solution that is written differently', async () => {
    const exercise = await load(solvedExercise(name, [], 'other-solution'))
    expect(await firstFailure(exercise, 1, exercise.stages.length - 1)).toBeUndefined()
  })

  test.runIf(process.env.QUORATE_LONG_TESTS).each(unfinishedSolutions(name))(
    'passes stage $stage with only the rules up to it, and then names a rule of the next',
    async ({ stage, edits }) => {
      const exercise = await load(solvedExercise(name, edits))
      expect(await firstFailure(exercise, stage, stage + 1)).toMatch(new RegExp(`^${stage + 1}\\.`))
    },
  )
})

test.runIf(process.env.QUORATE_LONG_TESTS)(
  'the Raft exercise passes a leader that sends one entry per heartbeat',
  async () => {
    const edit = ['slice(prevLogIndex)', 'slice(prevLogIndex, prevLogIndex + 1)'] as const
    expect(await firstFailure(await load(solvedExercise('raft', [edit])), 3, 8)).toBeUndefined()
  },
)
