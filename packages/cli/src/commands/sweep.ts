import { OutputFile } from '@quorate/reports/output/output-file'
import { columnsOf } from '@quorate/reports/output/text-layout'
import { maxSweepThreads, sweepAll } from '@quorate/simulator/sweep/sweep'
import { sweepCsv } from '@quorate/simulator/sweep/sweep-csv'
import { sweepPage } from '@quorate/simulator/sweep/sweep-page'
import { SweepPlan, type SweepReport } from '@quorate/simulator/sweep-rows'
import { loadedFiles } from '@quorate/user-code/loader/user-protocol'
import type { Command } from 'commander'
import { exitCodes } from '../exit-codes.ts'
import { layOutHelp } from '../input/help-layout.ts'
import { addFlags } from '../input/table-flags.ts'
import { type Found, showFound } from '../lab/found.ts'
import { csvOption } from '../output/csv-flag.ts'
import { jsonText } from '../output/json-text.ts'
import { printNotice, untilInterrupted } from '../process/terminal-job.ts'
import { addScenarioFlags, collect, integerFlag } from '../run/run-flags.ts'
import { scenarioGroups } from '../run/scenario-groups.ts'
import { checkEngine, type EngineFlags, engineFlags } from '../sweep/engine-flags.ts'
import { type SweepFlags, sweepOf } from '../sweep/sweep-flags.ts'
import { sweepSummaryText } from '../sweep/sweep-summary.ts'
import { sweepText } from '../sweep/sweep-text.ts'

interface Flags extends SweepFlags, EngineFlags {
  readonly results?: string
  readonly html?: string
  readonly csv?: boolean
  readonly open?: boolean
  readonly details?: boolean
}

const helpLayout = {
  examples: `\
quorate sweep raft --chaos --runs 1000
quorate sweep raft --vary nodes=3,5,7 --vary network=lan,wan --seeds 1-200
quorate sweep pbft+quorum-of-2f --chaos --runs 200 --html sweep.html
quorate sweep scenario.yaml --vary chaos=true,false --json
quorate sweep pbft --vary nodes=4,7,10 --runs 20 --csv > nodes.csv
quorate sweep raft --runs 10000 --engine bullmq --redis redis://10.0.0.5`,
  main: [
    '--runs',
    '--seeds',
    '--vary',
    '--nodes',
    '--for',
    '--chaos',
    '--faults',
    '--html',
    '--open',
  ],
  groups: {
    ...scenarioGroups,
    'Threads and workers:': ['--threads', '--engine', '--redis'],
    'Output:': ['--details', '--results', '--json', '--csv'],
  },
}

export function addSweep(program: Command): void {
  const command = program
    .command('sweep')
    .argument(
      '<scenario>',
      'a protocol, a scenario file (YAML or JSON), or a sweep file (with scenario, vary and seeds)',
    )
    .option(
      '--seeds <first-last>',
      'seeds to run for each combination of settings (default: 1-100)',
    )
    .option('--runs <n>', 'the same as --seeds 1-n', integerFlag('runs', 1))
    .option(
      '--vary <field=values>',
      'values to try, such as nodes=3,5,7 or param.heartbeatMs=20,50 (repeatable: every combination is run)',
      collect,
    )
    .option(
      '--results <file>',
      'append results to this file. If the file already has results, resume the sweep from them',
    )
    .option('--html <file>', 'also write an HTML report with plots')
    .option('--open', 'open the first failure in the lab')
    .option('--details', 'after a pass, print every property, figure and setting')
    .option('--json', 'print the result as JSON')
    .addOption(csvOption())
  addFlags(command, engineFlags).option(
    '--threads <n>',
    'number of threads (default: one per core)',
    integerFlag('threads', 1, maxSweepThreads),
  )
  addScenarioFlags(command)
  // `sweepOf` refuses --seed, and names the flags to use instead.
  command.options.find(({ long }) => long === '--seed')?.hideHelp()
  layOutHelp(command, helpLayout)
    .addHelpText(
      'after',
      `
Results are appended to a file as they arrive. After an interruption, even by
kill -9 or a power failure, run the same command again to resume the sweep. For
your own protocol, also name the file with --results. If the code has changed,
the sweep starts over.

With --chaos, each seed chooses the faults, and any settings that you do not
give as flags. --faults does the same with only the kinds of fault that you
list. quorate run --help names the kinds.

Separate the values of --vary with commas. If a value contains a comma, use
semicolons instead:
  --vary 'fault=none;crash:leader@5s+3s;partition:0,1|2@5s+5s'

Exit codes:
  0    every run held
  1    some run violated a property
  2    usage error, bad input, or an error in your protocol
  3    some run was inconclusive, no run reached a decision, or one of the
       protocol's "sometimes" conditions was never reached
  70   internal error in some run
  130  interrupted by Ctrl-C (partial results are still printed)`,
    )
    .action(async (subject: string, flags: Flags) => {
      process.exitCode = await sweep(subject, flags)
    })
}

async function sweep(subject: string, flags: Flags): Promise<number> {
  checkEngine(flags)
  const plan = new SweepPlan(await sweepOf(subject, flags))
  const path = flags.results ?? defaultPath(plan)
  // A user's code may also read environment variables or files, and a change to those would go unnoticed.
  const startsOver = flags.results === undefined && loadedFiles().length > 0
  const page = flags.html === undefined ? undefined : new OutputFile(flags.html)
  try {
    const { report, interrupted } = await untilInterrupted(async (job) => ({
      report: await sweepAll(plan, { ...flags, results: path, startsOver }, job),
      interrupted: job.signal.aborted,
    }))
    process.stdout.write(resultOf(report, flags))
    page?.write(Buffer.from(sweepPage(report)))
    if (page) printNotice(`The page is in ${flags.html}`)
    const again = startsOver ? `the same command with --results ${path}` : 'the same command'
    if (interrupted) printNotice(`Interrupted: run ${again} to resume`)
    else await showFound(firstFailure(plan, report), flags)
    return interrupted ? exitCodes.interrupted : exitCodeOf(report)
  } finally {
    page?.discard()
  }
}

function firstFailure(plan: SweepPlan, { failures: [first] }: SweepReport): Found | undefined {
  return (
    first && {
      command: first.replay.replace(/^quorate run/, 'quorate lab'),
      async address(files) {
        const { scenarioAddress } = await import('../lab/lab-address.ts')
        return scenarioAddress(files, plan.scenarioOf(first.run), false)
      },
    }
  )
}

function resultOf(report: SweepReport, { json, csv, details }: Flags): string {
  if (json) return jsonText(report)
  if (csv) return sweepCsv(report)
  const isBrief = report.verdict === 'held' && report.crashed.length === 0 && !details
  return isBrief ? sweepSummaryText(report) : sweepText(report, columnsOf(process.stdout))
}

/** The default file for results: in the current folder, named after the protocol and the sweep. */
function defaultPath({ sweep, hash }: SweepPlan): string {
  const protocol = sweep.scenario.protocol.replace(/[^\w.+-]/g, '_')
  return `quorate-sweep-${protocol}-${hash.slice(0, 8)}.jsonl`
}

function exitCodeOf({ crashed, failures, verdict }: SweepReport): number {
  if (crashed.some(({ inProtocol }) => !inProtocol)) return exitCodes.internalError
  if (crashed.length === 0) return exitCodes[verdict]
  const keepsViolation = failures.length > 0 && crashed.every(({ isStopped }) => isStopped)
  return keepsViolation ? exitCodes.violated : exitCodes.wrongUse
}
