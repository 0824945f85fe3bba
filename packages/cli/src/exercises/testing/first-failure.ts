import { Job } from '@quorate/jobs/job'
import { checkStage } from '@quorate/teaching/exercises/check-stage'
import type { Exercise } from '@quorate/teaching/exercises/exercise'

/** The first of these stages that does not pass, with the rule that it names. */
export async function firstFailure(exercise: Exercise, first: number, last: number) {
  for (let stage = first; stage <= last; stage++) {
    const result = await checkStage(exercise, stage, new Job())
    if (result.kind === 'failed') return result.brokenRule?.rule ?? result.message
    if (result.kind === 'inconclusive') return result.because
  }
  return undefined
}
