import type { Job } from '@quorate/jobs/job'
import { formatInteger } from '@quorate/primitives/quantity'
import { oneLine } from '@quorate/primitives/usage-error'
import { protocolErrorText } from '@quorate/protocol-api'
import { isCodeStopped } from '@quorate/user-code/watchdog/code-stopped'
import {
  type Scenario,
  Shrinking,
  type ShrinkOptions,
  type Shrunk,
  sizeText,
} from '../experiments/index.ts'

/** Events between two checks of the clock, the terminal and the signals. */
const eventsPerSlice = 20_000

/**
 * Shrinks a failing run completely. An abort ends it early, with the best so far.
 * @returns `shrunk` is undefined if it was interrupted before the original run had been repeated, or
 * if an error in a user's protocol ended it
 */
export async function shrinkToEnd(
  scenario: Scenario,
  job: Job,
  options?: ShrinkOptions,
): Promise<{ readonly shrunk: Shrunk | undefined; readonly interrupted: boolean }> {
  const shrinking = new Shrinking(scenario, options)
  try {
    const { interrupted } = await job.inSlices(
      () => shrinking.advance(eventsPerSlice),
      () => liveLine(shrinking),
    )
    return { shrunk: shrinking.result, interrupted }
  } catch (error) {
    const cause = isCodeStopped(error) ? error.message : protocolErrorText(error)
    if (cause === undefined) throw error
    // The verdict of the original run stands.
    job.notify(`quorate: the run was not shrunk: ${oneLine(cause)}`)
    return { shrunk: undefined, interrupted: job.signal.aborted }
  }
}

function liveLine({ result, tests }: Shrinking): string {
  const so = result ? `shrinking, so far to ${sizeText(result.to)}` : 'shrinking'
  return `${so}, ${formatInteger(tests)} runs tried`
}
