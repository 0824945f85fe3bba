import { type ChildProcess, fork } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { deferred } from '@quorate/engines/process/deferred'
import { exitCodes } from '../exit-codes.ts'
import type { Asked } from './many-commands.ts'
import { expectedOf } from './printed-command-exceptions.ts'
import type { PrintedCommand } from './printed-commands.ts'

/**
 * Runs what the pages print, all in one process.
 * @returns a line for each command that does not end as it should
 */
export async function brokenCommands(commands: readonly PrintedCommand[]): Promise<string[]> {
  const broken: string[] = []
  let runner: ChildProcess | undefined
  try {
    for (const { page, folder, words } of commands) {
      const command = words.join(' ')
      const { exitCode } = expectedOf(command)
      runner ??= started()
      const ended = await exitCodeFrom(runner, { folder, words })
      if (ended !== exitCode)
        broken.push(`${page}: quorate ${command}: exit code ${ended}, not ${exitCode}`)
      // A protocol loaded from a file stays registered until the process exits.
      if (runner.exitCode !== null || /\.ts\b/.test(command)) {
        runner.kill()
        runner = undefined
      }
    }
  } finally {
    runner?.kill()
  }
  return broken
}

function started(): ChildProcess {
  return fork(fileURLToPath(new URL('./many-commands.ts', import.meta.url)), {
    execArgv: ['--conditions=quorate-source'],
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
  })
}

/** @returns its exit code; that of the process, if it has ended with the command */
function exitCodeFrom(runner: ChildProcess, asked: Asked): Promise<number> {
  const { promise, resolve } = deferred<number>()
  runner.once('message', (exitCode) => resolve(Number(exitCode)))
  runner.once('exit', (exitCode) => resolve(exitCode ?? exitCodes.internalError))
  runner.send(asked)
  return promise.finally(() => runner.removeAllListeners())
}
