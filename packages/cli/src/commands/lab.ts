import type { Command } from 'commander'
import { exitCodes, UsageError } from '../exit-codes.ts'
import { subjectAddress } from '../lab/lab-address.ts'
import type { ServedFiles } from '../lab/lab-server.ts'
import { showLab } from '../lab/show-lab.ts'
import { addScenarioFlags, givenWords, integerFlag, type RunFlags } from '../run/run-flags.ts'

interface LabFlags extends RunFlags {
  readonly port?: number
  /** False for `--no-open`. */
  readonly open: boolean
}

export function addLab(program: Command): void {
  const command = program
    .command('lab')
    .argument(
      '[protocol|file]',
      'what to show: a protocol, a scenario, a recorded run, a counterexample or a history',
    )
    .option(
      '--port <n>',
      'port to serve on (default: any free port)',
      integerFlag('port', 1, 65_535),
    )
    .option('--no-open', 'only print the address')
  addScenarioFlags(command)
    .addHelpText(
      'after',
      `
The scenario flags are the same as for quorate run. The lab is served only to
this machine, until Ctrl-C.

Examples:
  quorate lab
  quorate lab raft --nodes 7 --chaos --seed 4
  quorate lab ./my-protocol.ts
  quorate lab run.trace
  quorate lab --port 8080 --no-open`,
    )
    .action(async (subject: string | undefined, flags: LabFlags) => {
      process.exitCode = await lab(subject, flags)
    })
}

async function lab(subject: string | undefined, flags: LabFlags): Promise<number> {
  const [flag] = givenWords(flags)
  if (subject === undefined && flag !== undefined)
    throw new UsageError(`${flag} of what? Name a protocol: quorate lab raft ${flag}`)
  const own: ServedFiles = new Map()
  const address = subject === undefined ? '' : await subjectAddress(own, subject, flags)
  await showLab(own, address, { ...flags, output: process.stdout })
  return exitCodes.held
}
