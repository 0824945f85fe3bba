import { labelled } from '@quorate/reports/output/text-layout'
import { version } from '@quorate/user-code/version'
import type { Command } from 'commander'
import { parseCommandLine } from './config-file.ts'
import { Settings } from './settings.ts'

interface CoreCommand {
  readonly name: string
  /** What `-version` calls the program. */
  readonly role: string
  readonly usage: string
  readonly help: () => string
  /** @returns the exit code */
  readonly run: (settings: Settings, words: readonly string[]) => Promise<number>
}

/** Adds a command that takes Bitcoin Core's flags. They have their own syntax, so commander passes them on unread. */
export function addCoreCommand(
  program: Command,
  { name, role, usage, help, run }: CoreCommand,
): void {
  program.enablePositionalOptions()
  const command = program
    .command(name)
    .usage(usage)
    .argument('[words...]')
    .allowUnknownOption()
    .passThroughOptions()
    .addHelpText('after', help)
    .action(async (words: readonly string[]) => {
      const { flags, rest } = parseCommandLine(words)
      const has = (...wanted: string[]) => flags.some((flag) => wanted.includes(flag.name))
      if (has('help', 'h', '?')) command.outputHelp()
      else if (has('version'))
        process.stdout.write(`Bitcoin Core ${role} version v30.0.0 (Quorate ${version})\n`)
      else process.exitCode = await run(new Settings(flags), rest)
    })
}

/** A titled list of flags, for the help. */
export function flagList(title: string, flags: readonly string[]): string {
  return `${title}:\n${labelled('', 2, flags.map((flag) => `-${flag}`).join(' '), 80)}`
}
