import { checkShape, type JsonShape } from '@quorate/primitives/json-shape'
import { protocolErrorText } from '@quorate/protocol-api'
import { count, text } from '@quorate/simulator/sweep-rows/row-shape'
import { isCodeStopped } from '@quorate/user-code/watchdog/code-stopped'
import type { TrialResult, TrialTask } from '../trial-task.ts'

/** A trial, as it waits in Redis. */
interface TrialJob extends Omit<TrialTask, 'maxMs'> {
  /** When the time budget ends, by the server's clock. A duration would not count the time in the queue. */
  readonly deadlineMs?: number
}

/** A worker's answer to a job: the result, or the message of an error that the user has to correct. */
type TrialAnswer = TrialResult | { readonly usageError: string }

/** The search checks the content of the world, as it does for a file. */
const jobShape: JsonShape = {
  type: 'object',
  required: ['protocol', 'world', 'seed', 'steps', 'strategy', 'liveness'],
  properties: {
    protocol: text,
    world: { type: 'object' },
    seed: count,
    steps: count,
    strategy: count,
    liveness: { type: 'boolean' },
    deadlineMs: { type: 'number' },
  },
}

/** @param nowMs the time by the server's clock */
export function trialJobOf({ maxMs, ...task }: TrialTask, nowMs: number): TrialJob {
  return maxMs === undefined ? task : { ...task, deadlineMs: nowMs + maxMs }
}

/**
 * Runs a job that a worker has taken.
 * @param nowMs the time by the server's clock
 * @throws RangeError if the data is not a trial; also rethrows an error of `run` that is not the user's
 */
export async function performTrialJob(
  data: unknown,
  nowMs: number,
  run: (task: TrialTask) => Promise<TrialResult>,
): Promise<TrialAnswer> {
  checkShape(data, jobShape, 'the trial')
  const { deadlineMs, ...task } = data as TrialJob
  try {
    return await run(deadlineMs === undefined ? task : { ...task, maxMs: deadlineMs - nowMs })
  } catch (error) {
    const usageError = usageErrorText(error)
    if (usageError === undefined) throw error
    return { usageError }
  }
}

function usageErrorText(error: unknown): string | undefined {
  if (isCodeStopped(error) && !error.location)
    return 'a worker ran out of memory in a trial: start it with NODE_OPTIONS=--max-old-space-size=MEGABYTES'
  // Compares names, since an error that comes from another thread has lost its class.
  const isUsers = error instanceof Error && ['UsageError', 'UnsoundProtocol'].includes(error.name)
  return isUsers ? error.message : protocolErrorText(error)
}
