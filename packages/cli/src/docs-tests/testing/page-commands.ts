import { quorateIn } from '../../testing/command.ts'
import { expectedOf } from './printed-command-exceptions.ts'
import type { PrintedCommand } from './printed-commands.ts'

/**
 * Runs what the pages print.
 * @returns a line for each command that does not end as it should
 */
export async function brokenCommands(commands: readonly PrintedCommand[]): Promise<string[]> {
  const broken: string[] = []
  for (const { page, folder, words } of commands) {
    const command = words.join(' ')
    const expected = expectedOf(command).exitCode
    const { exitCode } = await quorateIn(folder, ...words)
    if (exitCode !== expected)
      broken.push(`${page}: quorate ${command}: exit code ${exitCode}, not ${expected}`)
  }
  return broken
}
