import { protocolFile } from '@quorate/core/user-protocols'
import { unlessEndlessLoop } from '@quorate/engines/process/endless-loop'
import { exitCodes } from '../exit-codes.ts'
import { printNotice } from './terminal-job.ts'

/**
 * An endless loop in a user's protocol would otherwise block the command, and Ctrl-C too.
 * @param cleanUp runs before such a loop ends the process
 * @param verdictCode reports a verdict that is already known, and returns its exit code
 */
export function withWatchdog<T>(
  protocol: string,
  cleanUp: () => void,
  work: () => Promise<T>,
  verdictCode?: () => number | undefined,
): Promise<T> {
  const file = protocolFile(protocol)
  if (file === undefined) return work()
  return unlessEndlessLoop(file, work, ({ symptom, advice }) => {
    cleanUp()
    printNotice(`quorate: a method of ${file} ${symptom}: ${advice}`)
    // The command's timers and threads are still there, and nothing will end them.
    process.exit(verdictCode?.() ?? exitCodes.wrongUse)
  })
}
