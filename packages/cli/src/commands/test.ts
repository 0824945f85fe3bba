import { shellWord } from '@quorate/primitives/shell-word'
import { UsageError } from '@quorate/primitives/usage-error'
import { type RunListeners, recordingOfTest } from '@quorate/system-tester'
import { planCommand, testProgram } from '@quorate/system-tester/job/test'
import { testJson } from '@quorate/system-tester/job/test-document'
import {
  isSearch,
  optionsReplacedByPlan,
  optionsReplacedBySystem,
  type TestOptions,
  testOptions,
  withDefaults,
} from '@quorate/system-tester/job/test-options'
import type { Command } from 'commander'
import { exitCodes } from '../exit-codes.ts'
import { layOutHelp } from '../input/help-layout.ts'
import { addFlags, givenFlagNames, givenOptions, primaryWords } from '../input/table-flags.ts'
import { type Found, openFlag, showFound } from '../lab/found.ts'
import { withLoggedProgress } from '../process/logged-progress.ts'
import { printNotice, untilInterrupted } from '../process/terminal-job.ts'
import { testText } from '../system-tester/test-text.ts'

/** What the command prints and opens. */
interface Output {
  readonly logStderr?: boolean
  readonly logNetSend?: boolean
  readonly logNetRecv?: boolean
  readonly open?: boolean
  readonly details?: boolean
  readonly json?: boolean
}

/** The command stores each run, whereas the function stores nothing unless it is asked to. */
const defaultStore = 'store'

const helpLayout = {
  introduction: `\
A system is a cluster of ordinary Node.js programs, which one file describes.
quorate new NAME --system writes an example. The test searches many seeds, each
with its own faults, and shrinks a run that fails.`,
  examples: `\
quorate test ./register.system.ts
quorate test ./register.system.ts --budget 10m
quorate test ./register.system.ts --fault shutdown:server@5s
quorate test ./register.system.ts --plan store/latest/shrunk.json --open
quorate test -w broadcast --bin node.js --for 20s --faults partition`,
  main: ['--budget', '--runs', '--for', '--rate', '--faults', '--fault', '--details', '--open'],
  groups: {
    'Clients, the network and the disk:': [
      '--clients',
      '--fault-interval',
      '--latency',
      '--latency-dist',
      '--file-system',
    ],
    'Seeds and replay:': [
      '--seed',
      '--seeds',
      '--shard',
      '--threads',
      '--plan',
      '--no-shrink',
      '--shrink-seconds',
    ],
    'Nodes in any language, instead of a system:': [
      '--bin',
      '--workload',
      '--nodes',
      '--ordered-links',
      '--real-time',
      '--topology',
      '--consistency-models',
      '--key-count',
      '--max-txn-length',
      '--max-writes-per-key',
    ],
    'Limits that a run must meet:': [
      '--availability',
      '--max-msgs-per-op',
      '--max-median-latency',
      '--max-latency',
    ],
    'Output:': ['--store', '--junit', '--json', '--log-stderr', '--log-net-send', '--log-net-recv'],
  },
}

export function addTest(program: Command): void {
  const command = program
    .command('test')
    .argument(
      '[args...]',
      'your system’s file. With --bin: the program’s arguments, after -- if one begins with a dash',
    )
  addFlags(command, { ...testOptions, store: { ...testOptions.store, default: defaultStore } })
    .option('--log-stderr', 'print the nodes’ standard error')
    .option('--log-net-send', 'print each message when it is sent')
    .option('--log-net-recv', 'print each message when it arrives')
    .option(...openFlag)
    .option('--details', 'also print every count and measurement')
    .option('--json', 'print the result as JSON')
  layOutHelp(command, helpLayout)
    .addHelpText(
      'after',
      `
With --bin, a node reads messages from standard input and writes them to
standard output, as one JSON object per line. This is Maelstrom's protocol.

Systems run in virtual time, and so do nodes in JavaScript, Python, Go and Rust.
In virtual time, the same seed gives the same run, a power loss discards
unsynced writes, and a failing run is shrunk. Other nodes run in real time.

Exit codes: 0 held, 1 violated, 2 usage error or a program that does not start,
3 inconclusive.`,
    )
    .action(async (args: string[], output: Output) => {
      const subject = command.getOptionValue('bin') === undefined ? systemOf(args) : { args }
      const given = givenOptions(command, testOptions, subject)
      checkFlags(given)
      process.exitCode = await test({ store: defaultStore, ...given }, output)
    })
}

function systemOf([system, ...more]: readonly string[]): { system: string } {
  if (system === undefined)
    throw new UsageError(
      "give the file of a system, or a node that speaks Maelstrom's protocol with --bin; see quorate test --help",
    )
  if (more.length > 0)
    throw new UsageError(`a test runs one system, but '${more[0]}' follows ${system}`)
  return { system }
}

function checkFlags(given: TestOptions): void {
  const firstFlag = (names: readonly (keyof TestOptions)[]) =>
    givenFlagNames(Object.fromEntries(names.map((name) => [name, testOptions[name]])), given)[0]
  const ofNodes = firstFlag(optionsReplacedBySystem(given))
  if (ofNodes === '--nodes' || ofNodes === '--node-count')
    throw new UsageError(
      `${ofNodes} does not apply to a system: set the count of a role in ${given.system}. If that file is a node that speaks Maelstrom's protocol, put --bin before it`,
    )
  if (ofNodes !== undefined)
    throw new UsageError(
      `${ofNodes} does not apply to a system. If ${given.system} is a node that speaks Maelstrom's protocol, put --bin before it`,
    )
  const flag = firstFlag(optionsReplacedByPlan(given))
  if (flag !== undefined)
    throw new UsageError(
      `${flag} has no effect beside --plan, which describes the whole run: edit that file instead`,
    )
}

async function test(options: TestOptions, output: Output): Promise<number> {
  const replayOf = (seed: number, ...more: string[]) =>
    commandWith(
      options,
      (flag) => ['--seed', '--seeds', '--runs', '--shard', '--junit', '--details'].includes(flag),
      ['--seed', String(seed), ...(isSearch(options) ? ['--runs', '1'] : []), ...more],
    )
  const listeners = listenersOf(output)
  const isLogged = withDefaults(options).runs > 1 && options.plan === undefined
  const tested = await untilInterrupted((job) =>
    testProgram(
      options,
      { replayOf, listeners },
      isLogged ? withLoggedProgress(job, printNotice) : job,
    ),
  )
  if (tested === undefined) {
    printNotice('quorate: interrupted before a run had ended')
    return exitCodes.interrupted
  }
  const { finding } = tested
  const { shown, shrunk, storePath } = finding
  process.stdout.write(output.json ? testJson(finding) : testText(finding, output.details ?? false))
  tested.store()
  if (finding.interrupted) return exitCodes.interrupted
  if (output.open || finding.isReplayable) {
    const address: Found['address'] = async (files) =>
      (await import('../lab/lab-address.ts')).recordingAddress(
        files,
        options.system ?? options.bin ?? '',
        recordingOfTest(shrunk ?? shown),
      )
    const command =
      shrunk && storePath
        ? planCommand(options, storePath, shrunk, '--open')
        : replayOf(shown.report.seed, '--open')
    await showFound({ command, address }, output)
  }
  return exitCodes[shown.report.verdict]
}

function listenersOf(output: Output): RunListeners {
  return {
    logged: output.logStderr
      ? (node, text) => printNotice(text.trimEnd().replace(/^/gm, `${node}: `))
      : undefined,
    sent: output.logNetSend ? (line) => printNotice(`send ${line}`) : undefined,
    received: output.logNetRecv ? (line) => printNotice(`recv ${line}`) : undefined,
  }
}

/** The user's command with some flags removed, and others added before the program's own arguments. */
function commandWith(
  options: TestOptions,
  isRemoved: (flag: string) => boolean,
  added: readonly string[],
): string {
  const words = process.argv.slice(2)
  const end = words.includes('--') ? words.indexOf('--') : words.length
  const kept = primaryWords(testOptions, words.slice(0, end), options).filter(
    (word, i, all) =>
      !isRemoved(word.split('=')[0] ?? '') &&
      !(isRemoved(all[i - 1] ?? '') && !word.startsWith('-')),
  )
  return ['quorate', ...kept, ...added, ...words.slice(end)].map(shellWord).join(' ')
}
