import { catalogue } from '@quorate/core/protocols'
import { Command } from 'commander'
import { addCommands } from '../commands.ts'
import { type Completion, type Shell, scripts } from '../completion/completion-scripts.ts'
import { exitCodes, UsageError } from '../process/exit-codes.ts'

export function addCompletion(program: Command): void {
  program
    .command('completion')
    .argument('<shell>', 'bash, zsh or fish')
    .addHelpText(
      'after',
      `
Completes commands, flags, protocols and planted bugs.

Examples:
  echo 'source <(quorate completion bash)' >> ~/.bashrc
  echo 'source <(quorate completion zsh)' >> ~/.zshrc
  quorate completion fish > ~/.config/fish/completions/quorate.fish`,
    )
    .action(async (shell: string) => {
      if (!Object.hasOwn(scripts, shell))
        throw new UsageError(`the shell is '${shell}': it must be bash, zsh or fish`)
      process.stdout.write(scripts[shell as Shell](await completion()))
      process.exitCode = exitCodes.held
    })
}

async function completion(): Promise<Completion> {
  const program = new Command()
  await addCommands(program, () => true)
  return {
    commands: program.commands.map((command) => ({
      name: command.name(),
      what: command.description(),
      flags: command.options.flatMap(({ long, description, required }) =>
        long ? [{ name: long, what: description, takesValue: required }] : [],
      ),
    })),
    protocols: catalogue.flatMap(({ name, mutants }) => [
      name,
      ...mutants.map((mutant) => `${name}+${mutant.name}`),
    ]),
  }
}
