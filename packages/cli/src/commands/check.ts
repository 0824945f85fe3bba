import { withoutRedisPassword } from '@quorate/jobs/input/redis-address'
import { shellWord } from '@quorate/primitives/shell-word'
import { UsageError, withUsageErrors } from '@quorate/primitives/usage-error'
import type { CheckWorld } from '@quorate/protocol-api/contract/check-world'
import { prepareCheck } from '@quorate/protocol-checker/check'
import {
  CounterexampleFiles,
  foundCounterexample,
  withExplanation,
} from '@quorate/protocol-checker/check-counterexample'
import { checkWorlds } from '@quorate/protocol-checker/check-stages'
import { modelSubject, worldsFor } from '@quorate/protocol-checker/check-subject'
import { checkPage } from '@quorate/protocol-checker/presentation/check-page'
import { searchChoice } from '@quorate/protocol-checker/search-choice'
import { limitsOf } from '@quorate/protocol-checker/search-limits'
import { worldText } from '@quorate/protocol-checker/world-text'
import { catalogue, variantNamed } from '@quorate/protocols'
import { checkNotSystemName } from '@quorate/simulator/run/system-names'
import { isExerciseFolder } from '@quorate/teaching/exercises/exercise'
import { loadProtocols } from '@quorate/user-code/loader/user-protocol'
import { optionalPart } from '@quorate/user-code/watchdog/watchdog'
import type { Command } from 'commander'
import { type CheckFlags, checkFlags } from '../check/check-flags.ts'
import { checkText } from '../check/check-text.ts'
import { checkNodes, newWorldFlags, numbersOf, worldWith } from '../check/world-flags.ts'
import { checkExercise } from '../exercises/check-exercise.ts'
import { exitCodes } from '../exit-codes.ts'
import { layOutHelp } from '../input/help-layout.ts'
import { addFlags, givenFlagNames, givenOptions } from '../input/table-flags.ts'
import { foundViolation, showFound } from '../lab/found.ts'
import { jsonText } from '../output/json-text.ts'
import { withLoggedProgress } from '../process/logged-progress.ts'
import { printNotice, untilInterrupted } from '../process/terminal-job.ts'
import { warnOfImpureState } from '../protocol-arguments/named-protocols.ts'
import { checkEngine } from '../sweep/engine-flags.ts'

/** A check prints its own notice after 15 s, so the first line of progress comes 30 s after that. */
const firstProgressSeconds = 45

const help = `
The searches also try each parameter's valuesToTry, or small values for a count
that has none. A violation that needs such a guessed value is inconclusive.

If you choose one world, with --world or with flags such as --timeouts, the
check explores that world in full, and runs no simulations.

Exit codes: 0 held, 1 violated, 2 usage error or bad input, 3 inconclusive,
130 interrupted by Ctrl-C (partial results are still printed).`

const helpLayout = {
  introduction: `\
A world is a small configuration: nodes, requests, and bounds on faults. The
check runs simulations, explores every order of events in a few worlds, and
samples runs in larger worlds, which is called the deep search.`,
  examples: `\
quorate check ./my-protocol.ts
quorate check ./my-protocol.ts --budget 1h
quorate check raft+two-votes-in-a-term --open
quorate check raft --timeouts election=2 --crashes 1 --at-most currentTerm=1
quorate check paxos --propose a@0 --propose b@1 --liveness`,
  main: [
    '--nodes',
    '--param',
    '--budget',
    '--property',
    '--details',
    '--trace',
    '--html',
    '--open',
  ],
  groups: {
    'What to check:': ['--worlds', '--world', '--liveness', '--stage', '--model'],
    'The requests of a world:': ['--write', '--propose', '--read', '--command'],
    'The faults and bounds of a world:': [
      '--timeouts',
      '--crashes',
      '--losses',
      '--duplications',
      '--blocks',
      '--at-most',
      '--twin',
      '--disk',
      '--ignored',
      '--draws',
    ],
    'The search and its limits:': [
      '--search',
      '--seed',
      '--steps',
      '--depth',
      '--states',
      '--memory',
      '--symmetry',
      '--reduction',
    ],
    'Threads and workers:': ['--threads', '--engine', '--redis'],
    'Output:': ['--svg', '--json'],
  },
}

export function addCheck(program: Command): void {
  const command = program
    .command('check')
    .argument(
      '[protocol]',
      'a protocol’s file or name, or an exercise’s folder. NAME+BUG plants a bug from quorate list NAME',
    )
  layOutHelp(addFlags(command, checkFlags), helpLayout)
    .addHelpText('after', help)
    .action(async (name: string | undefined) => {
      const flags = givenOptions(command, checkFlags)
      const isExercise = name !== undefined && isExerciseFolder(name)
      checkFlagsApply(flags, isExercise)
      process.exitCode = await (isExercise ? checkExercise(name, flags) : check(name, flags))
    })
}

/** The stages of an exercise fix their own worlds and searches. */
function checkFlagsApply(flags: CheckFlags, isExercise: boolean): void {
  const given = givenFlagNames(checkFlags, flags)
  if (!isExercise && given.includes('--stage'))
    throw new UsageError(
      '--stage needs the folder of an exercise: quorate check ./my-raft --stage 2',
    )
  const other = given.find((flag) => flag !== '--stage' && flag !== '--open')
  if (isExercise && other !== undefined)
    throw new UsageError(`${other} does not apply to an exercise: only --stage and --open do`)
}

async function check(name: string | undefined, flags: CheckFlags): Promise<number> {
  if (flags.worlds && name !== undefined) return listWorlds(name, flags.json ?? false)
  checkEngine(flags)
  const { subject, choice } = await prepare(name, flags)
  const files = new CounterexampleFiles(flags)
  try {
    const { report, interrupted } = await untilInterrupted(async (job) => ({
      report: await checkWorlds(
        subject,
        choice,
        withLoggedProgress(job, printNotice, firstProgressSeconds),
      ),
      interrupted: job.signal.aborted,
    }))
    const found = await optionalPart('the violation was not explained', printNotice, () =>
      foundCounterexample(report, repeatingCommands(flags)),
    )
    process.stdout.write(
      flags.json
        ? jsonText(withExplanation(report, found))
        : checkText(report, subject, found, typedWords(), flags.details ?? false),
    )
    if (found) files.write(found)
    else files.writePage(() => checkPage(report, subject, repeatingCommands(flags).check))
    if (!found && (flags.trace ?? flags.svg) !== undefined) {
      process.stderr.write(
        `quorate: ${report.verdict === 'violated' ? 'a node fails as it starts' : 'nothing was violated'}, so there is no counterexample to write\n`,
      )
    }
    const shown = found && foundViolation(found.replay, report.subject, labCommand(flags))
    if (!interrupted) await showFound(shown, flags)
    return interrupted ? exitCodes.interrupted : exitCodes[report.verdict]
  } finally {
    files.discard()
  }
}

function typedWords(): string[] {
  return ['quorate', ...process.argv.slice(2).map(withoutRedisPassword)]
}

/** The check without the flags that only choose its output, and the replay of its file. */
function repeatingCommands({ trace }: CheckFlags) {
  const words = typedWords()
  const takesFile = (word = '') => /^--(trace|html|svg)$/.test(word)
  const ofSearch = words.filter(
    (word, i) =>
      !/^--(json|details|open|trace|html|svg)(=|$)/.test(word) && !takesFile(words[i - 1]),
  )
  return {
    check: ofSearch.map(shellWord).join(' '),
    replay: trace === undefined ? undefined : `quorate replay ${shellWord(trace)}`,
  }
}

/** If a violation is in no file, the same check has to find it again. */
function labCommand({ trace }: CheckFlags): string {
  const again = [...typedWords(), '--open']
  return (trace === undefined ? again : ['quorate', 'lab', trace]).map(shellWord).join(' ')
}

async function prepare(
  name: string | undefined,
  flags: CheckFlags,
): ReturnType<typeof prepareCheck> {
  const parameters = flags.parameters && numbersOf('param', flags.parameters)
  if (flags.model !== undefined) {
    const choice = searchChoice(flags)
    if (name !== undefined) throw new UsageError(`give a protocol or a --model, not both`)
    checkModelFlags(flags)
    return { subject: modelSubject(flags.model, parameters ?? {}, limitsOf(flags)), choice }
  }
  if (name === undefined) {
    const names = catalogue.map((known) => known.name).join(', ')
    throw new UsageError(`check what? The protocols are ${names}; or give a --model`)
  }
  checkNotSystemName(name)
  // A check repeats steps, so it finds a protocol's impure calls and needs no warning of them.
  const prepared = await prepareCheck(name, { ...flags, parameters }, printNotice, {
    isCustom: newWorldFlags(flags).length > 0,
    apply: (world) => worldWith(world, flags),
  })
  warnOfImpureState(prepared.subject.protocol)
  for (const { data } of prepared.subject.worlds) checkNodes(data as CheckWorld, flags)
  return prepared
}

/** A model has one world, whose parameters are all that can be chosen. */
function checkModelFlags(flags: CheckFlags): void {
  const { world, worlds, liveness } = flags
  const given = [
    ...(flags.nodes === undefined ? [] : ['--nodes']),
    ...newWorldFlags(flags),
    ...(world === undefined ? [] : ['--world']),
    ...(worlds ? ['--worlds'] : []),
    ...(liveness ? ['--liveness'] : []),
  ]
  if (given.length === 0) return
  throw new UsageError(
    `${given.join(', ')}: of a --model, only its --param can be chosen, and the bounds --depth and --states`,
  )
}

async function listWorlds(name: string, asJson: boolean): Promise<number> {
  await loadProtocols([name], printNotice)
  const variant = withUsageErrors(() => variantNamed(name))
  const { protocol } = variant
  const worlds = worldsFor(variant)
  if (asJson) {
    process.stdout.write(jsonText({ schema: 'quorate.worlds/2', worlds }))
  } else {
    for (const [i, world] of worlds.entries()) {
      process.stdout.write(
        `${i + 1}  ${world.name}${world.large ? ' (large)' : ''}\n   ${withUsageErrors(() => worldText(protocol, world))}\n`,
      )
    }
  }
  return exitCodes.held
}
