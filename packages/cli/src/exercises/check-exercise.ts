import type { Job } from '@quorate/jobs/job'
import { pluralize } from '@quorate/primitives/quantity'
import { shellWord } from '@quorate/primitives/shell-word'
import { UsageError } from '@quorate/primitives/usage-error'
import type { CaseFailure, CaseResult, Problem } from '@quorate/teaching/exercises/case-result'
import { checkStage } from '@quorate/teaching/exercises/check-stage'
import { type Exercise, loadExercise } from '@quorate/teaching/exercises/exercise'
import { isCodeStopped, stopText } from '@quorate/user-code/watchdog/code-stopped'
import { stoppable } from '@quorate/user-code/watchdog/watchdog'
import { exitCodes } from '../exit-codes.ts'
import { type Found, foundViolation, showFound } from '../lab/found.ts'
import { printNotice, untilInterrupted } from '../process/terminal-job.ts'
import { failedText, inconclusiveText, passedText } from './stage-text.ts'

interface ExerciseFlags {
  readonly stage?: number
  readonly open?: boolean
}

/** Checks the stages of an exercise in order, up to the first that does not pass, and returns the exit code. */
export async function checkExercise(folder: string, flags: ExerciseFlags): Promise<number> {
  const exercise = await loadExercise(folder, printNotice)
  const { protocol, stages } = exercise
  if (flags.stage !== undefined && flags.stage > stages.length)
    throw new UsageError(`--stage ${flags.stage}: ${folder} has the stages 1 to ${stages.length}`)
  const summarise = (passed: number, advice = '') => {
    if (flags.stage !== undefined) return
    process.stdout.write(`\nPassed ${passed} of ${pluralize(stages.length, 'stage')}.${advice}\n`)
  }
  for (const [index, { title }] of stages.entries()) {
    const number = index + 1
    if (flags.stage !== undefined && flags.stage !== number) continue
    const result = await untilInterrupted(async (job) => {
      const checked = await checkWatchedStage(exercise, number, job)
      return job.signal.aborted ? undefined : checked
    })
    if (result === undefined) return exitCodes.interrupted
    const heading = `Stage ${number}: ${title}`
    if (result.kind === 'passed') {
      process.stdout.write(passedText(heading, number, result))
      continue
    }
    if (result.kind === 'inconclusive') {
      process.stdout.write(inconclusiveText(heading, result.because))
      summarise(index, ` Stage ${number} is inconclusive.`)
      await showFound(undefined, flags)
      return exitCodes.inconclusive
    }
    process.stdout.write(failedText(heading, result, exercise))
    const stageOfRule = Number.parseInt(result.brokenRule?.rule ?? String(number), 10)
    summarise(index, ` The rules for stage ${stageOfRule} are in README.md.`)
    const command = `quorate check ${shellWord(folder)} --stage ${number} --open`
    await showFound(foundFailure(result, protocol, command), flags)
    return exitCodes.violated
  }
  summarise(stages.length)
  await showFound(undefined, flags)
  return exitCodes.held
}

/** A method that does not return, or that fills the heap, fails the stage. */
async function checkWatchedStage(exercise: Exercise, stage: number, job: Job): Promise<CaseResult> {
  let failureOfLatestRun: ((problem: Problem) => CaseFailure) | undefined
  try {
    return await stoppable(() =>
      checkStage(exercise, stage, job, (failure) => {
        failureOfLatestRun = failure
      }),
    )
  } catch (error) {
    if (!isCodeStopped(error) || !error.location || !failureOfLatestRun || job.signal.aborted)
      throw error
    const message = stopText(error.stop, { ...error.location, file: 'your node' })
    return { kind: 'failed', ...failureOfLatestRun({ message }) }
  }
}

function foundFailure({ run: { replay } }: CaseFailure, protocol: string, command: string): Found {
  if (replay.kind !== 'recording') return foundViolation(replay, protocol, command)
  return {
    command,
    address: async (files) =>
      (await import('../lab/lab-address.ts')).recordingAddress(files, 'run', replay.record()),
  }
}
