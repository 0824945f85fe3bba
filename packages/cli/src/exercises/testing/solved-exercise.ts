import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { type Exercise, loadExercise, type StageCase } from '@quorate/teaching/exercises/exercise'
import { type ExerciseName, writeExercise } from '../write-exercise.ts'
import { type Edit, edited } from './edits.ts'

/** Writes an exercise into a temporary folder named `mine`, and returns that. */
export function newExercise(name: ExerciseName): string {
  const folder = join(temporaryFolder(), 'mine')
  writeExercise(folder, name)
  return folder
}

/** The same, with a solution as its node. */
export function solvedExercise(
  name: ExerciseName,
  edits: readonly Edit[] = [],
  solution: 'solution' | 'other-solution' = 'solution',
): string {
  const folder = newExercise(name)
  const text = readFileSync(new URL(`./${name}-${solution}.ts`, import.meta.url), 'utf8')
  writeFileSync(join(folder, 'node.ts'), edited(text, edits))
  return folder
}

/** An exercise with only some kinds of cases, each named by a member that only that kind has. */
export function withCases(exercise: Exercise, ...kinds: string[]): Exercise {
  const isKept = (one: StageCase) => kinds.some((kind) => kind in one)
  const stages = exercise.stages.map((stage) => ({ ...stage, cases: stage.cases.filter(isKept) }))
  return { ...exercise, stages }
}

/** Loads an exercise with only its scripted cases, which are the cheap ones. */
export async function onlyScripts(folder: string): Promise<Exercise> {
  return withCases(await loadExercise(folder), 'script')
}
