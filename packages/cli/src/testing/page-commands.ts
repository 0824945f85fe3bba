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
      const ended = await exitCodeFrom(runner, { folder, words: withShortDeepSearch(words) })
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

/** The deep search of a protocol that holds takes a minute, or its whole budget. */
function withShortDeepSearch(words: readonly string[]): readonly string[] {
  const has = (...flags: string[]) => flags.some((flag) => words.includes(flag))
  if (words[0] !== 'check' || expectedOf(words.join(' ')).exitCode === exitCodes.violated)
    return words
  if (has('--budget')) return words.with(words.indexOf('--budget') + 1, '1s')
  if (has('--steps')) return words
  if (has('--search')) return has('deep', 'guided') ? [...words, '--steps', '50000'] : words
  return has('--symmetry', '--reduction') ? words : [...words, '--steps', '0']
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
