import { UsageError } from '@quorate/primitives/usage-error'
import { catalogue } from '@quorate/protocols'
import { Command } from 'commander'
import { type Completion, type Shell, scripts } from '../completion/completion-scripts.ts'
import { exitCodes } from '../exit-codes.ts'
import { AliasOption } from '../input/alias-option.ts'

/** Adds every command, with its flags, to a program. */
type AddAll = (program: Command) => Promise<void>

export function addCompletion(program: Command, addAll: AddAll): void {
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
      process.stdout.write(scripts[shell as Shell](await completion(addAll)))
      process.exitCode = exitCodes.held
    })
}

async function completion(addAll: AddAll): Promise<Completion> {
  const program = new Command()
  await addAll(program)
  return {
    commands: program.commands.map((command) => ({
      name: command.name(),
      what: command.description(),
      flags: command.options
        .filter((option) => !(option instanceof AliasOption))
        .flatMap(({ long, description, required }) =>
          long ? [{ name: long, what: description, takesValue: required }] : [],
        ),
    })),
    protocols: catalogue
      .flatMap((protocol) => [
        protocol.name,
        ...protocol.mutants.map(({ name }) => `${protocol.name}+${name}`),
      ])
      .concat('bitcoin'),
  }
}
