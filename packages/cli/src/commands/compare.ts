import { type Comparison, defaultComparison } from '@quorate/core/experiments'
import { settings as scenarioSettings } from '@quorate/core/settings'
import { shareIn } from '@quorate/core/simulator'
import { compareAll } from '@quorate/engines/comparison/compare'
import { comparisonCsv } from '@quorate/engines/comparison/comparison-csv'
import {
  checkSettings,
  maxComparedClients,
  maxCores,
  maxRate,
  settingsOf,
} from '@quorate/engines/comparison/comparison-options'
import { comparisonPage } from '@quorate/engines/comparison/comparison-page'
import { OutputFile } from '@quorate/engines/output/output-file'
import { columnsOf } from '@quorate/engines/output/text-layout'
import { UsageError } from '@quorate/engines/usage-error'
import type { Command } from 'commander'
import {
  type CompareFlags,
  comparisonCommand,
  comparisonOptions,
} from '../comparison/comparison-flags.ts'
import { briefText, detailedText } from '../comparison/comparison-text.ts'
import { overviewText } from '../comparison/overview-text.ts'
import { exitCodes } from '../exit-codes.ts'
import { csvOption } from '../output/csv-flag.ts'
import { withLoggedProgress } from '../process/logged-progress.ts'
import { printNotice, withProgress } from '../process/terminal-job.ts'
import { collect, integerFlag } from '../run/run-flags.ts'
import { asTyped } from '../run/run-text.ts'
import { loadNamedProtocols } from '../user-files/named-protocols.ts'

const examples = `
Without arguments or flags, it shows an overview of four protocols.

A scenario file may give the network, regions, nodes, bandwidth, requestSize,
reads, rate, disk, parameters and seed. Flags override it.

Examples:
  quorate compare
  quorate compare raft --place 5 --clients-in Frankfurt=2,Dallas,Tokyo
  quorate compare raft pbft --rate 2000 --cores 8 --details
  quorate compare raft pbft --network round-trips.csv \\
    --regions Frankfurt=2,Washington=2,Tokyo=1 --leader Frankfurt
  quorate compare raft simplex mysticeti --request-size 4kB --bandwidth 100Mbit
  quorate compare raft multi-paxos --network lan --reads 90% --disk 2ms
  quorate compare pbft hotstuff --param maxBatch=256 --html page.html
  quorate compare raft pbft deployment.yaml --csv > protocols.csv
  quorate compare nakamoto praos --risk 0.01% --attacker 30% --json`

export function addCompare(program: Command): void {
  const command = program
    .command('compare')
    .argument(
      '[protocols...]',
      'log or chain protocols (default: raft pbft hotstuff nakamoto), and optionally a scenario file',
    )
  addDeploymentFlags(command)
    .option(
      '--clients <list>',
      'client counts at which to measure throughput (default: as many as saturate each protocol)',
      clientsOf,
    )
    .option(
      '--risk <share>',
      'a block counts as final once a reorg is at most this likely (default: 0.1%)',
      shareOf('risk', 1),
    )
    .option(
      '--attacker <share>',
      'share of the hash power or stake that the attacker in --risk has (default: 10%)',
      shareOf('attacker', 0.5),
    )
    .option('--details', 'print all figures and assumptions')
    .option('--html <file>', 'also write an HTML report with plots')
    .addOption(csvOption())
    .option('--json', 'print the result as JSON')
    .addHelpText('after', examples)
    .action(async (protocols: string[], flags: CompareFlags) => {
      const isBare = protocols.length === 0 && Object.keys(flags).length === 0
      process.exitCode = await (isBare ? showOverview() : compare(protocols, flags))
    })
}

function addDeploymentFlags(command: Command): Command {
  return command
    .option(
      '--network <name|file>',
      `lan, zones, wan, bitcoin, or a file of round-trip times (default: ${defaultComparison.network})`,
    )
    .option('--regions <name=n,...>', scenarioSettings.regions.what)
    .option(
      '--nodes <n>',
      `number of nodes, which take the regions in turn (default: ${defaultComparison.nodes})`,
      integerFlag('nodes', 1, 1_000),
    )
    .option(
      '--place <n>',
      'choose regions for n nodes of the first protocol: the lowest mean latency that survives the loss of any region',
      integerFlag('place', 1, 100),
    )
    .option('--candidates <regions>', 'the regions that --place may choose (default: all)')
    .option(
      '--clients-in <regions>',
      'where the clients are, with optional weights: Frankfurt=3,Tokyo=1 (default: evenly in the regions in use, or in the candidates)',
    )
    .option('--rate <n>', 'also measure the latency at this many requests per second', rateOf)
    .option(
      '--cores <n>',
      'cores of a node, for signatures (default: 1)',
      integerFlag('cores', 1, maxCores),
    )
    .option('--leader <region>', 'the region of a stable leader (default: the best one)')
    .option('--request-size <size>', 'size of a write, such as 4kB (default: 512B)')
    .option('--reads <share>', 'share of requests that are reads, such as 90% (default: 0)')
    .option(
      '--bandwidth <rate>',
      'each node’s bandwidth, such as 100Mbit (default: that of the network, or 1Gbit)',
    )
    .option('--disk <time>', 'duration of one fsync, such as 2ms, or none (default: 0.2ms)')
    .option(
      '--param <name=value>',
      'fix a parameter of every protocol that has it, or of one: pbft.maxBatch=256 (repeatable)',
      collect,
    )
    .option('--seed <s>', 'random seed (default: 1)', integerFlag('seed'))
}

async function showOverview(): Promise<number> {
  const comparison = await withProgress((job) =>
    compareAll(defaultComparison, {}, withLoggedProgress(job, printNotice), 'without region loss'),
  )
  process.stdout.write(overviewText(comparison, columnsOf(process.stdout)))
  return exitCodeOf(comparison)
}

async function compare(words: readonly string[], flags: CompareFlags): Promise<number> {
  const { options, unused } = comparisonOptions(words, flags)
  const { settings, leftOut } = settingsOf(options, printNotice)
  await loadNamedProtocols(settings.protocols)
  checkSettings(settings)
  if (unused.length > 0)
    process.stderr.write(
      `quorate: a comparison chooses its own clients, faults and durations, so it does not use the scenario’s ${unused.join(', ')}\n`,
    )
  const file = flags.html === undefined ? undefined : new OutputFile(flags.html)
  try {
    const comparison = await withProgress((job) =>
      compareAll(settings, leftOut, withLoggedProgress(job, printNotice)),
    )
    process.stdout.write(resultOf(comparison, flags))
    file?.write(Buffer.from(comparisonPage(comparison, comparisonCommand(words, flags))))
    if (flags.csv)
      for (const why of Object.values(leftOut)) printNotice(`${why}, so it is left out`)
    else if (!flags.json) {
      if (file) process.stderr.write(`The page is in ${flags.html}\n`)
      process.stderr.write(
        `\nWatch such runs in the browser, and break them: ${asTyped('quorate lab')}\n`,
      )
    }
    return exitCodeOf(comparison)
  } finally {
    file?.discard()
  }
}

function resultOf(comparison: Comparison, { json, csv, details }: CompareFlags): string {
  if (json) return `${JSON.stringify(comparison, null, 2)}\n`
  return csv
    ? comparisonCsv(comparison)
    : (details ? detailedText : briefText)(comparison, columnsOf(process.stdout))
}

function exitCodeOf({ protocols }: Comparison): number {
  if (protocols.some(({ verdict }) => verdict === 'violated')) return exitCodes.violated
  if (protocols.some(({ verdict }) => verdict === 'inconclusive')) return exitCodes.inconclusive
  return exitCodes.held
}

function rateOf(text: string): number {
  const rate = /^\d*\.?\d+$/.test(text) ? Number(text) : 0
  if (rate >= 0.001 && rate <= maxRate) return rate
  throw new UsageError(`--rate is '${text}': write a number of requests per second, such as 2000`)
}

function clientsOf(text: string): number[] {
  const clients = text.split(',').map(Number)
  const inRange = clients.every(
    (count) => Number.isInteger(count) && count >= 1 && count <= maxComparedClients,
  )
  if (!inRange)
    throw new UsageError(
      `--clients is '${text}': write ascending numbers from 1 to ${maxComparedClients}, such as 16,256,2048`,
    )
  return clients
}

/** Reads a probability as a percentage, such as 0.1%, for commander. */
function shareOf(flag: string, below: number): (text: string) => number {
  return (text) => {
    const share = shareIn(text)
    if (share === undefined || share === 0 || share >= below)
      throw new UsageError(
        `--${flag} is '${text}': it must be more than 0% and less than ${below * 100}%, such as 0.1%`,
      )
    return share
  }
}
