import { realpathSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pluralize, shellWord } from '@quorate/core/experiments'
import type { CaseResult } from '@quorate/engines/exercises/case-result'
import { checkStage } from '@quorate/engines/exercises/check-stage'
import { loadExercise } from '@quorate/engines/exercises/exercise'
import { unlessEndlessLoop } from '@quorate/engines/process/endless-loop'
import { UsageError } from '@quorate/engines/usage-error'
import { exitCodes } from '../exit-codes.ts'
import { foundViolation, showFound } from '../lab/found.ts'
import { printNotice, untilInterrupted } from '../process/terminal-job.ts'
import { failedText, passedText } from './stage-text.ts'

interface ExerciseFlags {
  readonly stage?: number
  readonly open?: boolean
}

/** Checks the stages of an exercise in order, up to the first that fails, and returns the exit code. */
export async function checkExercise(folder: string, flags: ExerciseFlags): Promise<number> {
  const exercise = await loadExercise(folder, printNotice)
  const { protocol, stages } = exercise
  if (flags.stage !== undefined && flags.stage > stages.length)
    throw new UsageError(`--stage ${flags.stage}: ${folder} has the stages 1 to ${stages.length}`)
  const summarise = (passed: number, advice = '') => {
    if (flags.stage !== undefined) return
    process.stdout.write(`\nPassed ${passed} of ${pluralize(stages.length, 'stage')}.${advice}\n`)
  }
  for (const [index, stage] of stages.entries()) {
    const number = index + 1
    if (flags.stage !== undefined && flags.stage !== number) continue
    const result = await untilInterrupted(async (job) => {
      const checked = await unlessEndlessLoop<CaseResult>(
        join(dirname(realpathSync(protocol)), 'node.ts'),
        () => checkStage(protocol, stage, job),
        ({ symptom, advice }) => ({
          kind: 'failed',
          situation: `A method of your node ${symptom}.`,
          message: advice,
        }),
      )
      return job.signal.aborted ? undefined : checked
    })
    if (result === undefined) return exitCodes.interrupted
    const heading = `Stage ${number}: ${stage.title}`
    if (result.kind === 'passed') {
      process.stdout.write(passedText(heading, result))
      continue
    }
    process.stdout.write(failedText(heading, result, exercise))
    summarise(index, ` The rules for stage ${number} are in README.md.`)
    const command = `quorate check ${shellWord(folder)} --stage ${number} --open`
    await showFound(result.replay && foundViolation(result.replay, protocol, command), flags)
    return exitCodes.violated
  }
  summarise(stages.length)
  await showFound(undefined, flags)
  return exitCodes.held
}
