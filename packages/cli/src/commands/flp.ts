import { UsageError } from '@quorate/primitives/usage-error'
import { FlpDemonstration, flpSettings } from '@quorate/teaching/flp'
import type { Command } from 'commander'
import { exitCodes } from '../exit-codes.ts'
import { flpText } from '../flp/flp-text.ts'
import { jsonText } from '../output/json-text.ts'
import { untilInterrupted } from '../process/terminal-job.ts'
import { loadNamedProtocols } from '../protocol-arguments/named-protocols.ts'
import { integerFlag } from '../run/run-flags.ts'

/** The flags of `quorate run flp`. */
export interface FlpFlags {
  readonly protocol?: string
  readonly steps?: number
  readonly nodes?: number
  readonly seed?: number
  readonly json?: boolean
}

const flpFlagNames = ['protocol', 'steps', 'nodes', 'seed', 'json']

/** Adds the flags that only `run flp` has. */
export function addFlpFlags(command: Command): Command {
  return command
    .option(
      '--protocol <name>',
      'with flp: the protocol that the adversary prevents from deciding (default: paxos)',
    )
    .option(
      '--steps <n>',
      'with flp: the minimum number of steps in the run (default: 200)',
      integerFlag('steps'),
    )
}

/** @throws UsageError for a flag that only flp has */
export function refuseFlpFlags(flags: FlpFlags): void {
  for (const flag of ['protocol', 'steps'] as const) {
    if (flags[flag] !== undefined)
      throw new UsageError(`--${flag} goes with flp: quorate run flp --protocol paxos --steps 200`)
  }
}

/** Demonstrates the theorem of Fischer, Lynch and Paterson on a protocol. Returns the exit code. */
export async function flp(flags: FlpFlags): Promise<number> {
  const other = Object.entries(flags).find(
    // Without --no-shrink, commander sets `shrink` to true.
    ([flag, value]) => !flpFlagNames.includes(flag) && !(flag === 'shrink' && value === true),
  )
  if (other) {
    const name = other[0] === 'shrink' ? 'noShrink' : other[0]
    const typed = name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)
    throw new UsageError(
      `--${typed} does not apply to flp, which takes --protocol, --nodes, --steps, --seed and --json`,
    )
  }
  const { protocol = 'paxos', nodes, steps, seed } = flags
  await loadNamedProtocols([protocol])
  const demonstration = new FlpDemonstration(
    flpSettings({
      protocol,
      ...(nodes === undefined ? {} : { nodes }),
      ...(steps === undefined ? {} : { steps }),
      ...(seed === undefined ? {} : { seed }),
    }),
  )
  const { wallSeconds, interrupted } = await untilInterrupted((job) =>
    job.inSlices(
      () => demonstration.advance(),
      () => demonstration.progress,
    ),
  )
  const report = demonstration.report(wallSeconds)
  process.stdout.write(flags.json ? jsonText(report) : flpText(report))
  return interrupted ? exitCodes.interrupted : exitCodes[report.verdict]
}
