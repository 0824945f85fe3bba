import { join } from 'node:path'
import { UsageError } from '@quorate/primitives/usage-error'
import { type Command, Option } from 'commander'
import { exitCodes } from '../exit-codes.ts'
import { layOutHelp } from '../input/help-layout.ts'
import { appFiles } from '../lab/app-files.ts'
import { exportSite } from '../lab/export-site.ts'
import { subjectAddress } from '../lab/lab-address.ts'
import type { ServedFiles } from '../lab/lab-server.ts'
import { repositoryUrlOf, siteUrlOf, withAddresses } from '../lab/published-addresses.ts'
import { showLab } from '../lab/show-lab.ts'
import { addScenarioFlags, givenWords, integerFlag, type RunFlags } from '../run/run-flags.ts'
import { scenarioGroups } from '../run/scenario-groups.ts'

interface LabFlags extends RunFlags {
  readonly port?: number
  /** False for `--no-open`. */
  readonly open: boolean
  readonly export?: string
  readonly siteUrl?: string
  readonly repositoryUrl?: string
}

const helpLayout = {
  examples: `\
quorate lab
quorate lab raft --nodes 7 --chaos --seed 4
quorate lab ./my-protocol.ts
quorate lab run.trace
quorate lab --port 8080 --no-open
quorate lab --export public`,
  main: ['--port', '--no-open', '--nodes', '--seed', '--network', '--chaos', '--faults', '--fault'],
  groups: {
    'Exporting the site:': ['--export', '--site-url', '--repository-url'],
    ...scenarioGroups,
  },
}

export function addLab(program: Command): void {
  const command = program
    .command('lab')
    .argument(
      '[protocol|file]',
      'what the lab shows: a protocol, a scenario, a recorded run, a counterexample or a history (default: the site’s landing page)',
    )
    .option(
      '--port <n>',
      'port to serve on (default: any free port)',
      integerFlag('port', 1, 65_535),
    )
    .option('--no-open', 'only print the address')
    .addOption(
      new Option(
        '--export <folder>',
        'write the site as static files, instead of serving it',
      ).conflicts('port'),
    )
    .option(
      '--site-url <url>',
      'the URL at which you will publish the export. Links to the site then get a preview image, and introduction.html links to the site',
    )
    .option(
      '--repository-url <url>',
      'the URL of the repository, for the export’s links and installation instructions',
    )
  layOutHelp(addScenarioFlags(command), helpLayout)
    .addHelpText(
      'after',
      `
The site is served only to this machine, until you press Ctrl-C. An export works
in any folder of a web server. The export's introduction.html also works on its
own, opened from disk.`,
    )
    .action(async (subject: string | undefined, flags: LabFlags) => {
      process.exitCode = await lab(subject, flags)
    })
}

async function lab(subject: string | undefined, flags: LabFlags): Promise<number> {
  const [flag] = givenWords(flags)
  if (flags.export !== undefined) return exportTo(flags.export, flags, subject ?? flag)
  if (flags.siteUrl !== undefined)
    throw new UsageError('--site-url applies only to an export: add --export FOLDER')
  if (flags.repositoryUrl !== undefined)
    throw new UsageError('--repository-url applies only to an export: add --export FOLDER')
  if (subject === undefined && flag !== undefined)
    throw new UsageError(`${flag} of what? Name a protocol: quorate lab raft ${flag}`)
  const own: ServedFiles = new Map()
  const address = subject === undefined ? '' : await subjectAddress(own, subject, flags)
  await showLab(own, address, { ...flags, output: process.stdout })
  return exitCodes.held
}

/** @param scenario the first word of a scenario, if the user gave one */
function exportTo(
  folder: string,
  { siteUrl, repositoryUrl }: LabFlags,
  scenario: string | undefined,
): number {
  if (scenario !== undefined)
    throw new UsageError(`--export writes the whole site, not one run: leave out ${scenario}`)
  if (folder === '') throw new UsageError('--export needs a folder, such as --export public')
  const addresses = {
    ...(siteUrl !== undefined && { site: siteUrlOf(siteUrl) }),
    ...(repositoryUrl !== undefined && { repository: repositoryUrlOf(repositoryUrl) }),
  }
  const files = withAddresses(appFiles(), addresses)
  exportSite(files, folder)
  process.stdout.write(
    `Wrote ${files.size} files to ${folder}. Copy them to any folder of a web server.
${join(folder, 'introduction.html')} needs no server: open it from disk, or send it to somebody.\n`,
  )
  return exitCodes.held
}
