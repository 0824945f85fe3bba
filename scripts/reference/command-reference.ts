import { Command } from 'commander'
import { addCommands } from '../../packages/cli/src/commands.ts'

/** The command reference: the help of every command and subcommand, grouped as in `quorate --help`. */
export async function commandPage(): Promise<string> {
  const program = new Command('quorate')
  await addCommands(program, () => true)
  const groups = Map.groupBy(program.commands, (command) => command.helpGroup().replace(/:$/, ''))
  const sections = [...groups].map(
    ([group, commands]) => `## ${group}\n\n${commands.flatMap(sectionsOf).join('\n')}`,
  )
  return `# Commands

\`npm run reference\` generates this page from the help of each command.

${sections.join('\n')}`
}

function sectionsOf(command: Command): string[] {
  let help = ''
  command.configureOutput({
    writeOut: (text) => {
      help += text
    },
    getOutHelpWidth: () => 80,
    getOutHasColors: () => false,
  })
  command.outputHelp()
  const parent = command.parent?.parent ? `${command.parent.name()} ` : ''
  return [
    `### quorate ${parent}${command.name()}\n\n\`\`\`text\n${help}\`\`\`\n`,
    ...command.commands.flatMap(sectionsOf),
  ]
}
