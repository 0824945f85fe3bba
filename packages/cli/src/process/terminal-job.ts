import { Job } from '@quorate/jobs/job'
import { stoppable } from '@quorate/user-code/watchdog/watchdog'
import { acknowledgeInterruption, interruptions } from './child-process.ts'
import { Interrupted } from './interrupted.ts'

/** A command that takes longer than this shows its progress. */
const quietSeconds = 2

let isProgressShown = false

function showProgress(line: string): void {
  isProgressShown = true
  // A terminal that does not know its width reports 0.
  process.stderr.write(`\r\x1b[K${line.slice(0, (process.stderr.columns || 80) - 1)}`)
}

function clearProgress(): void {
  if (isProgressShown) process.stderr.write('\r\x1b[K')
  isProgressShown = false
}

/** Prints a sentence on stderr, in place of the progress line. */
export function printNotice(sentence: string): void {
  clearProgress()
  process.stderr.write(`${sentence}\n`)
}

/** Prints a part of the result on stdout, in place of the progress line. */
export function printResult(line: string): void {
  clearProgress()
  process.stdout.write(`${line}\n`)
}

/** Runs a job whose notices go to stderr. So does its progress, in one line, if that is a terminal. */
export async function withProgress<T>(
  act: (job: Job) => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  const show = (line: string) => {
    if (job.wallSeconds >= quietSeconds) showProgress(line)
  }
  const onProgress = process.stderr.isTTY ? show : undefined
  const job = new Job({ signal, onProgress, onNotice: printNotice })
  try {
    return await stoppable(() => act(job))
  } finally {
    clearProgress()
  }
}

/**
 * The same for a job that Ctrl-C, SIGTERM or a closed terminal aborts. The job's signal is not yet aborted when `act`
 * starts. A server announces itself inside `act`, because before that a signal kills the process.
 */
export async function untilInterrupted<T>(act: (job: Job) => Promise<T>): Promise<T> {
  const controller = new AbortController()
  const interrupt = () => {
    acknowledgeInterruption()
    // A second Ctrl-C or SIGTERM ends the process. A second SIGHUP must not: when a terminal closes, both
    // the shell and the kernel send one.
    process.off('SIGINT', interrupt).off('SIGTERM', interrupt)
    controller.abort()
  }
  try {
    return await withProgress((job) => {
      // The job may start in a later turn of the event loop, and would miss an abort before that.
      for (const signal of interruptions) process.on(signal, interrupt)
      return act(job)
    }, controller.signal)
  } catch (error) {
    // A terminal sends its Ctrl-C to the nodes too, and it kills those that have not started yet.
    if (controller.signal.aborted && error instanceof Error && error.name === 'NodeStartError')
      throw new Interrupted('interrupted while the nodes were starting')
    throw error
  } finally {
    for (const signal of interruptions) process.off(signal, interrupt)
  }
}
