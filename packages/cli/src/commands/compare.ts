import { compareAll, prepareComparison } from '@quorate/comparison/compare/compare'
import { comparisonCsv } from '@quorate/comparison/compare/comparison-csv'
import { comparisonPage } from '@quorate/comparison/compare/comparison-page'
import { comparisonOptions } from '@quorate/comparison/compare/comparison-table'
import {
  roundTripWarnings,
  systemDefaultsSentences,
} from '@quorate/comparison/compare/system-sentences'
import type { Comparison } from '@quorate/comparison/measurements/comparison'
import { defaultComparison } from '@quorate/comparison/measurements/comparison-settings'
import { OutputFile } from '@quorate/reports/output/output-file'
import { columnsOf } from '@quorate/reports/output/text-layout'
import { loadedFiles } from '@quorate/user-code/loader/user-protocol'
import type { Command } from 'commander'
import {
  type CompareFlags,
  comparisonCommand,
  optionsFrom,
} from '../comparison/comparison-flags.ts'
import { briefText, detailedText } from '../comparison/comparison-text.ts'
import { overviewText } from '../comparison/overview-text.ts'
import { exitCodes } from '../exit-codes.ts'
import { layOutHelp } from '../input/help-layout.ts'
import { addFlags, givenOptions } from '../input/table-flags.ts'
import { csvOption } from '../output/csv-flag.ts'
import { jsonText } from '../output/json-text.ts'
import { withNpx } from '../output/with-npx.ts'
import { withLoggedProgress } from '../process/logged-progress.ts'
import { printNotice, withProgress } from '../process/terminal-job.ts'
import { warnOfImpureCalls } from '../protocol-arguments/named-protocols.ts'

/** How the command shows its result. */
interface Output {
  readonly details?: boolean
  readonly html?: string
  readonly csv?: boolean
  readonly json?: boolean
}

const help = `
Without arguments or flags, the command shows an overview of four protocols.

A scenario file may give every setting above, except --clients, --risk and
--attacker. Flags override the file.

You may name a real system, such as etcd, cockroachdb or consul, instead of the
protocol that it uses. The name sets that system's default timeouts and reads.`

const helpLayout = {
  examples: `\
quorate compare
quorate compare raft --place 5 --clients-in Frankfurt=2,Dallas,Tokyo
quorate compare raft pbft --rate 2000 --cores 8 --details
quorate compare raft pbft --network round-trips.csv \\
  --regions Frankfurt=2,Washington=2,Tokyo=1 --leader Frankfurt
quorate compare raft simplex mysticeti --request-size 4kB --bandwidth 100Mbit
quorate compare raft multi-paxos --network lan --reads 90% --disk 2ms
quorate compare pbft hotstuff --param maxBatch=256 --html page.html
quorate compare raft pbft deployment.yaml --csv > protocols.csv
quorate compare nakamoto praos --risk 0.01% --attacker 30% --json`,
  main: ['--nodes', '--network', '--regions', '--place', '--rate', '--details', '--html'],
  groups: {
    'Placement:': [
      '--clients-in',
      '--leader',
      '--candidates',
      '--zones',
      '--witnesses',
      '--non-voters',
    ],
    'Clients and requests:': ['--clients', '--request-size', '--reads', '--read-from'],
    'The nodes and the simulation:': ['--cores', '--bandwidth', '--disk', '--param', '--seed'],
    'Chains:': ['--risk', '--attacker'],
    'Output:': ['--csv', '--json'],
  },
}

export function addCompare(program: Command): void {
  const command = program
    .command('compare')
    .argument(
      '[protocols...]',
      'log or chain protocols (default: raft pbft hotstuff nakamoto), and optionally a scenario file',
    )
  addFlags(command, comparisonOptions)
    .option('--details', 'print all figures and assumptions')
    .option('--html <file>', 'also write an HTML report with plots')
    .addOption(csvOption())
    .option('--json', 'print the result as JSON')
  layOutHelp(command, helpLayout)
    .addHelpText('after', help)
    .action(async (words: string[], output: Output) => {
      const isBare = words.length === 0 && Object.keys(command.opts()).length === 0
      const flags = givenOptions(command, comparisonOptions)
      process.exitCode = await (isBare ? showOverview() : compare(words, flags, output))
    })
}

async function showOverview(): Promise<number> {
  const comparison = await withProgress((job) =>
    compareAll(
      { settings: defaultComparison, leftOut: {} },
      withLoggedProgress(job, printNotice),
      'without region loss',
    ),
  )
  process.stdout.write(overviewText(comparison, columnsOf(process.stdout)))
  return exitCodeOf(comparison)
}

async function compare(
  words: readonly string[],
  flags: CompareFlags,
  output: Output,
): Promise<number> {
  const { options, unused } = optionsFrom(words, flags)
  const prepared = await prepareComparison(options, printNotice)
  warnOfImpureCalls(loadedFiles())
  if (unused.length > 0)
    process.stderr.write(
      `quorate: a comparison chooses its own clients, faults and durations, so it does not use the scenario’s ${unused.join(', ')}\n`,
    )
  const file = output.html === undefined ? undefined : new OutputFile(output.html)
  try {
    const comparison = await withProgress((job) =>
      compareAll(prepared, withLoggedProgress(job, printNotice)),
    )
    process.stdout.write(resultOf(comparison, output))
    file?.write(Buffer.from(comparisonPage(comparison, comparisonCommand(words, flags))))
    if (output.csv) {
      for (const why of Object.values(prepared.leftOut)) printNotice(`${why}, so it is left out`)
      for (const sentence of [
        ...systemDefaultsSentences(comparison),
        ...roundTripWarnings(comparison),
      ])
        printNotice(sentence)
    } else if (!output.json) {
      if (file) process.stderr.write(`The page is in ${output.html}\n`)
      process.stderr.write(
        `\nWatch such runs in the browser, and break them: ${withNpx('quorate lab')}\n`,
      )
    }
    return exitCodeOf(comparison)
  } finally {
    file?.discard()
  }
}

function resultOf(comparison: Comparison, { json, csv, details }: Output): string {
  if (json) return jsonText(comparison)
  return csv
    ? comparisonCsv(comparison)
    : (details ? detailedText : briefText)(comparison, columnsOf(process.stdout))
}

function exitCodeOf({ protocols }: Comparison): number {
  if (protocols.some(({ verdict }) => verdict === 'violated')) return exitCodes.violated
  if (protocols.some(({ verdict }) => verdict === 'inconclusive')) return exitCodes.inconclusive
  return exitCodes.held
}
