import { UsageError } from '@quorate/primitives/usage-error'
import { OutputFile } from '@quorate/reports/output/output-file'
import { summaryText } from '@quorate/reports/output/summary-text'
import { labelled } from '@quorate/reports/output/text-layout'
import {
  type Experiment,
  planOf,
  type Scenario,
  traceFilePieces,
} from '@quorate/simulator/experiments'
import { type RunResult, runPlan } from '@quorate/simulator/run/run'
import { scenarioBytes } from '@quorate/simulator/run/scenario-file'
import { randomFaultsOf } from '@quorate/simulator/simulation/faults/fault-names'
import type { Command } from 'commander'
import { exitCodeOf, exitCodes } from '../exit-codes.ts'
import { layOutHelp } from '../input/help-layout.ts'
import { type Found, openFlag, showFound } from '../lab/found.ts'
import { jsonText } from '../output/json-text.ts'
import { untilInterrupted } from '../process/terminal-job.ts'
import { drawnText } from '../run/drawn-text.ts'
import { explanationText } from '../run/explanation-text.ts'
import { libraryCall } from '../run/library-call.ts'
import { rerunCommand } from '../run/rerun-command.ts'
import {
  addScenarioFlags,
  drawnAround,
  givenScenario,
  isName,
  type RunFlags,
} from '../run/run-flags.ts'
import { runSummary } from '../run/run-summary.ts'
import { libraryText, runText, violatedRunText } from '../run/run-text.ts'
import { scenarioGroups } from '../run/scenario-groups.ts'
import { quotedPath, shrunkText } from '../run/shrunk-text.ts'
import { addFlpFlags, type FlpFlags, flp, refuseFlpFlags } from './flp.ts'

const kindLines = labelled('', 2, randomFaultsOf('simulator').join(', '), 80)

const helpLayout = {
  examples: `\
quorate run raft
quorate run raft --nodes 5 --network wan --chaos --seed 7
quorate run raft --faults crash,partition --for 1m
quorate run raft --fault crash:leader@5s+3s --fault 'partition:0,1|2,3@9s+5s'
quorate run nakamoto --nodes 300 --network bitcoin --until 1000
quorate run raft+joint-consensus-skipped --chaos --seed 4 --trace run.trace
quorate run raft+vote-not-persisted --fault crash:all@2s+1s --shrunk min.yaml
quorate run scenario.yaml --seed 9 --json
quorate run flp --protocol paxos --steps 200`,
  main: [
    '--nodes',
    '--clients',
    '--for',
    '--seed',
    '--network',
    '--chaos',
    '--faults',
    '--fault',
    '--open',
  ],
  groups: {
    ...scenarioGroups,
    'Output:': ['--details', '--trace', '--shrunk', '--no-shrink', '--json'],
    'The FLP demonstration:': ['--protocol', '--steps'],
  },
}

export function addRun(program: Command): void {
  const command = program
    .command('run')
    .argument(
      '<protocol|scenario>',
      'a protocol name or file, a scenario file (YAML or JSON), or flp',
    )
  addFlpFlags(addScenarioFlags(command))
    .option('--trace <file>', 'record every event for quorate replay')
    .option('--shrunk <file>', 'save the shrunk failing run as a scenario file')
    .option('--no-shrink', 'do not shrink a failing run')
    .option('--details', 'after a pass, print every property, figure and setting')
    .option(...openFlag)
    .option('--json', 'print the result as JSON')
  layOutHelp(command, helpLayout)
    .addHelpText(
      'after',
      `
Faults are written KIND:TARGET@WHEN+DURATION (see quorate list faults):
  crash:leader@5s+3s  partition:0,1|2,3,4@10s+5s  loss:5%@0s  pause:2@1s+500ms
  clock:1:+2s@5s  slow:leader:10x@5s+5s  disk-lies:all@0s  heal@20s

With --chaos, the seed chooses the faults. It also chooses any settings that you
do not give as flags. A scenario file keeps its own settings. --faults does the
same with only the kinds of fault that you list. The kinds are:
${kindLines}

A failing run is shrunk: nodes, faults, commands and deliveries are removed for
as long as the run still fails. If the scenario expects the violation, the run
is shrunk only if you give --shrunk.

Exit codes: 0 held, 1 violated, 2 usage error or bad input, 3 inconclusive,
130 interrupted by Ctrl-C (partial results are still printed).
If the scenario expects a verdict, the exit code is 0 if the run gives that
verdict, and 1 otherwise.`,
    )
    .action(async (subject: string, flags: RunFlags & ShrinkFlags & FlpFlags) => {
      if (subject === 'flp') {
        process.exitCode = await flp(flags)
        return
      }
      refuseFlpFlags(flags)
      const given = await givenScenario(subject, flags)
      process.exitCode = await run(drawnAround(given, subject), given, flags, subject)
    })
}

/** @param given the scenario without the settings that the seed drew */
async function run(
  scenario: Scenario,
  given: Scenario,
  flags: RunFlags & ShrinkFlags,
  subject: string,
): Promise<number> {
  if (flags.shrunk !== undefined && !flags.shrink)
    throw new UsageError('--shrunk and --no-shrink cannot be used together')
  const plan = planOf(scenario)
  const file = flags.trace === undefined ? undefined : new OutputFile(flags.trace)
  const shrunkFile = flags.shrunk === undefined ? undefined : new OutputFile(flags.shrunk)
  try {
    const replay = rerunCommand(subject, flags, plan.scenario)
    let experiment: Experiment | undefined
    const { result, interrupted } = await runPlan(plan, {
      shrink: wantsShrinking(flags),
      shrinkFrom: scenario,
      keep: given,
      recordTrace: file !== undefined,
      withJob: untilInterrupted,
      replay,
      shrunkReplay:
        flags.shrunk === undefined ? undefined : `quorate run ${quotedPath(flags.shrunk)}`,
      onVerdict(ended) {
        experiment = ended
        file?.write(traceFilePieces(scenario, ended.world.trace, ended.isOver))
      },
    })
    const { shrunk, explanation } = result
    const report = { ...result, replay }
    const isViolated = result.verdict === 'violated'
    const library = isViolated && isName(subject) ? libraryText(libraryCall(given, true)) : ''
    const isBrief = result.verdict === 'held' && !flags.details
    process.stdout.write(
      flags.json
        ? jsonText(report)
        : isBrief
          ? summaryText(runSummary(report, experiment as Experiment))
          : reportText(report, experiment as Experiment) +
            drawnText(given, scenario) +
            library +
            (shrunk ? shrunkText(shrunk, flags.shrunk, explanation?.command) : ''),
    )
    if (!flags.json && result.asExpected === false)
      process.stderr.write(`quorate: ${unexpected(scenario)}\n`)
    if (shrunk && flags.shrunk !== undefined)
      shrunkFile?.write(scenarioBytes(shrunk.scenario, flags.shrunk))
    // The summary already mentions --open.
    if (interrupted !== 'simulation' && (flags.open || !isBrief))
      await showFound(foundRun(replay, given, isName(subject)), flags)
    return interrupted ? exitCodes.interrupted : exitCodeOf(result)
  } finally {
    file?.discard()
    shrunkFile?.discard()
  }
}

/** The run, for the lab. */
function foundRun(replay: string, scenario: Scenario, isDrawn: boolean): Found {
  return {
    command: replay.replace(/^quorate run/, 'quorate lab'),
    async address(files) {
      const { scenarioAddress } = await import('../lab/lab-address.ts')
      return scenarioAddress(files, scenario, isDrawn)
    },
  }
}

function reportText(report: RunResult, experiment: Experiment): string {
  const { explanation } = report
  if (!explanation) return runText(report, experiment)
  return `${explanationText(explanation)}\n${violatedRunText(report, experiment)}`
}

interface ShrinkFlags {
  /** False for `--no-shrink`. */
  readonly shrink: boolean
  readonly shrunk?: string
  readonly open?: boolean
  readonly details?: boolean
}

/** Undefined if no flag says, so that it depends on whether the scenario expects its violation. */
function wantsShrinking({ shrink, shrunk }: ShrinkFlags): boolean | undefined {
  if (!shrink) return false
  return shrunk === undefined ? undefined : true
}

function unexpected({ expect }: Scenario): string {
  const of = expect?.property === undefined ? '' : ` for ‘${expect.property}’`
  return `the scenario expects the verdict ${expect?.verdict}${of}, but the run gave another`
}
