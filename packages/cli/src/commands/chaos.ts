import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { chainChaosReport } from '@quorate/cluster/chaos/chain-report'
import { type ChainChaosOptions, runChainChaos } from '@quorate/cluster/chaos/chain-run'
import { chaosReport } from '@quorate/cluster/chaos/chaos-report'
import { type ChaosOptions, runChaos } from '@quorate/cluster/chaos/chaos-run'
import {
  type FaultKind,
  faultKinds,
  faultKindsOf,
  unmetRequirement,
} from '@quorate/cluster/chaos/faults'
import type { NodeOptions } from '@quorate/cluster/config/node-options'
import { loadClusterProtocol } from '@quorate/cluster/service/cluster-protocol'
import { requireEmptyFolder } from '@quorate/cluster/service/empty-folder'
import { checkHistoryFile, defaultCheck } from '@quorate/histories/linearizable/check-history'
import { jsonOf } from '@quorate/histories/linearizable/linearizable-document'
import { secondsText } from '@quorate/primitives/quantity'
import { shellWord } from '@quorate/primitives/shell-word'
import { UsageError, withUsageErrors } from '@quorate/primitives/usage-error'
import type { Protocol } from '@quorate/protocol-api'
import { channelFaultsOf } from '@quorate/protocol-api/contract/channels'
import { hasDelayBound } from '@quorate/protocol-api/system-model/delay-bound'
import { hasNodesThat } from '@quorate/protocol-api/system-model/node-faults'
import type { Variant } from '@quorate/protocols'
import { columnsOf } from '@quorate/reports/output/text-layout'
import {
  randomFaultKinds,
  randomFaultNames,
} from '@quorate/simulator/simulation/faults/fault-names'
import type { Command } from 'commander'
import { chainChaosText } from '../chaos/chain-chaos-text.ts'
import { chaosText } from '../chaos/chaos-text.ts'
import { partitionByHand } from '../chaos/manual-partition.ts'
import { exitCodes } from '../exit-codes.ts'
import { givenFlags } from '../input/given-flags.ts'
import { withNpx } from '../output/with-npx.ts'
import { printNotice, untilInterrupted } from '../process/terminal-job.ts'
import { collect, integerFlag, joinLists } from '../run/run-flags.ts'
import { hashRateFlags } from '../service/chain-pace.ts'
import {
  checkNeeds,
  checkNodeFlags,
  defaultNodes,
  nodesFlag,
  parameterFlags,
  requireLog,
} from '../service/cluster-flags.ts'
import { durationMs } from '../service/duration-flag.ts'

interface ChaosFlags {
  readonly nodes?: number
  readonly clients: number
  readonly for?: number
  readonly rounds?: number
  readonly faults?: string
  readonly seed: number
  readonly data?: string
  readonly param?: readonly string[]
  readonly json?: boolean
  readonly partition?: string
  readonly heal?: boolean
}

/** A longer history could be too large for the checker. */
const maxMinutes = 30

/** Windows lacks some of the kinds. */
const faultNames = Object.entries(randomFaultNames).flatMap(([name, { cluster }]) =>
  faultKinds.some((kind) => kind === cluster) ? name : [],
)

/** The checker's work grows exponentially with the number of concurrent operations. */
const maxClients = 16

/** Frequent snapshots, so that faults hit them and nodes that fell behind need them. */
const frequentSnapshots = { snapshotEntries: 200, trailingEntries: 50, snapshotSlots: 200 }

/** A small session table, so that a burst exceeds it quickly. */
const fewSessions = { maxSessions: 400 }

/** Short block intervals, so that a fault of a few seconds lasts for many blocks. */
const shortIntervals = { intervalMs: 250, targetSpacingSeconds: 1, slotMs: 1_000 }

const help = `
The command starts its own cluster, and injects random faults. It runs in real
time, so two runs with the same seed differ. The temporary folder is deleted
only if every property held.

Only --partition and --heal touch another cluster: the chain that quorate up
runs in quorate-data, or in the folder that you give with --data. On a Bitcoin
network, the sides may have names: 'alice|bob,carol'.

Examples:
  quorate chaos --for 60s
  quorate chaos multi-paxos --nodes 5
  quorate chaos --faults kill-all --rounds 100
  quorate chaos raft+read-without-quorum --faults cut
  quorate chaos ./fixed-leader.ts --for 30s
  quorate chaos ./my-chain.ts --faults partition,kill
  quorate chaos --partition '0|1,2'
  quorate chaos --heal`

export function addChaos(program: Command): void {
  program
    .command('chaos')
    .argument(
      '[protocol]',
      'a log or chain protocol, by name or as a file, optionally with a planted bug',
      'raft',
    )
    .option(...nodesFlag)
    .option(
      '--clients <n>',
      'number of busy clients. For a log, they use all nodes, and each node also has two clients of its own',
      integerFlag('clients', 1, maxClients),
      3,
    )
    .option(
      '--for <time>',
      `duration, up to ${maxMinutes}min (default: 60s)`,
      durationMs('for', maxMinutes),
    )
    .option(
      '--rounds <n>',
      'stop after this many rounds of faults',
      integerFlag('rounds', 1, 10_000),
    )
    .option(
      '--faults <kinds>',
      `kinds of random fault, separated by commas: ${faultNames.join(', ')} (default: all)`,
      joinLists,
    )
    .option('--seed <n>', 'random seed for faults and requests', integerFlag('seed'), 1)
    .option(
      '--data <folder>',
      'a new or empty folder for data, logs and history (default: a temporary one)',
    )
    .option('--param <name=value>', 'set a protocol parameter (repeatable)', collect)
    .option('--json', 'print the result as JSON')
    .optionsGroup('A chain that quorate up runs:')
    .option(
      '--partition <sides>',
      "cut the links between these sides, such as '0|1,2', until --heal",
    )
    .option('--heal', 'end the partition')
    .addHelpText('after', help)
    .action(act)
}

async function act(name: string, flags: ChaosFlags, command: Command): Promise<void> {
  if (flags.partition !== undefined || flags.heal) {
    refuseRunFlags(command, flags.heal ? '--heal' : '--partition')
    return await partitionByHand(flags)
  }
  process.exitCode = await untilInterrupted(async ({ signal }) => {
    const options = await chaosOptions(name, flags, signal)
    const exitCode = await (options.protocol.shape === 'chain' ? testChain : testStore)(
      options,
      flags,
    )
    return signal.aborted ? exitCodes.interrupted : exitCode
  })
}

/** @throws UsageError if the command has a protocol or a flag that only a run with random faults can use */
function refuseRunFlags(command: Command, flag: string): void {
  const other = givenFlags(command).find((given) => ![flag, '--data', '--json'].includes(given))
  const extra = command.args[0] ?? other
  if (extra !== undefined)
    throw new UsageError(`${flag} acts on a chain that quorate up runs already: leave out ${extra}`)
}

async function chaosOptions(
  name: string,
  flags: ChaosFlags,
  signal: AbortSignal,
): Promise<ChaosOptions & ChainChaosOptions> {
  const kinds = flags.faults === undefined ? undefined : kindsIn(flags.faults)
  const loaded = await loadClusterProtocol(name, printNotice)
  const { protocol, file, reference } = loaded
  const isChain = protocol.shape === 'chain'
  if (!isChain) requireLog(name, protocol)
  refuseBrokenAssumptions(name, protocol)
  const nodes = flags.nodes ?? defaultNodes(loaded)
  const nodeFlags = parameterFlags(loaded, nodes, [...parametersOf(loaded), ...(flags.param ?? [])])
  const nodeOptions = checkNodeFlags(protocol, nodes, nodeFlags)
  await checkNeeds(loaded, nodeOptions)
  for (const kind of kinds ?? []) {
    const requirement = unmetRequirement(kind, protocol, nodes)
    if (requirement) throw new UsageError(`--faults ${kind} is for ${requirement}`)
  }
  const directory = flags.data ?? mkdtempSync(join(tmpdir(), 'quorate-chaos-'))
  requireEmptyFolder(directory)
  return {
    protocol,
    variant: file === undefined ? reference.name : name,
    reference,
    nodes,
    directory,
    flags: isChain ? [...nodeFlags, ...newChainFlags(nodeOptions)] : nodeFlags,
    parameters: nodeOptions.parameters,
    historyPath: join(directory, 'history.jsonl'),
    seed: flags.seed,
    clients: flags.clients,
    kinds: kinds ?? faultKindsOf(protocol, nodes),
    durationMs: flags.for ?? (flags.rounds === undefined ? 1 : maxMinutes) * 60_000,
    rounds: flags.rounds ?? Number.POSITIVE_INFINITY,
    signal,
    onFault: ({ seconds, text }) => {
      if (!flags.json)
        process.stderr.write(
          `${secondsText(seconds * 1e6, { decimals: 1 }).padStart(8)}  ${text}\n`,
        )
    },
  }
}

/** @throws UsageError if the faults would break what the protocol assumes */
function refuseBrokenAssumptions(name: string, protocol: Protocol): void {
  const { lose } = channelFaultsOf(protocol)
  // A synchronous chain must still converge after a partition, though it may undo final blocks.
  if (!lose || hasDelayBound(protocol)) {
    throw new UsageError(
      `${name} assumes that messages arrive${lose ? ' in time' : ''}, and these faults lose them: test it with quorate sweep --chaos, which keeps its assumptions`,
    )
  }
  if (hasNodesThat('never', protocol)) {
    throw new UsageError(
      `${name} has a role that never crashes, and these faults kill any node: test it with quorate sweep --chaos, which keeps its assumptions`,
    )
  }
}

async function testStore(options: ChaosOptions, flags: ChaosFlags): Promise<number> {
  const { directory, historyPath } = options
  const result = await runChaos(options)
  const history = await checkHistoryFile(historyPath, defaultCheck, untilInterrupted)
  const report = chaosReport(options, result, history)
  const isKept = flags.data !== undefined || report.verdict !== 'held'
  process.stdout.write(
    flags.json
      ? jsonOf({ ...report, ...(isKept && { directory }) })
      : chaosText(report, history, columnsOf(process.stdout)),
  )
  if (!isKept) rmSync(directory, { recursive: true })
  else if (!flags.json) {
    const command = withNpx(`quorate lab ${shellWord(historyPath)}`)
    process.stderr.write(`Data and logs are in ${directory}. See the history: ${command}\n`)
  }
  return exitCodes[report.verdict]
}

async function testChain(options: ChainChaosOptions, flags: ChaosFlags): Promise<number> {
  const { directory } = options
  const report = chainChaosReport(options, await runChainChaos(options))
  const isKept = flags.data !== undefined || report.verdict !== 'held'
  process.stdout.write(
    flags.json
      ? jsonOf({ ...report, ...(isKept && { directory }) })
      : chainChaosText(report, columnsOf(process.stdout)),
  )
  if (!isKept) rmSync(directory, { recursive: true })
  else if (!flags.json) process.stderr.write(`Data and logs are in ${directory}.\n`)
  return exitCodes[report.verdict]
}

/** As under `quorate up`, the chain begins at time 0, and its miners keep the declared interval. */
function newChainFlags(options: NodeOptions): string[] {
  return [
    '--clock-origin-seconds',
    String(Math.floor(Date.now() / 1_000)),
    ...hashRateFlags(options),
  ]
}

function parametersOf({ protocol, mutant }: Variant): string[] {
  const ofStore = { ...frequentSnapshots, ...(!protocol.clients?.signs && fewSessions) }
  const ofChain = Object.entries(shortIntervals).filter(([name, value]) => {
    const declared = protocol.node.schema.parameters[name]
    return declared !== undefined && declared.minimum <= value && value < declared.initial
  })
  return Object.entries({
    ...(protocol.shape === 'chain' ? Object.fromEntries(ofChain) : ofStore),
    ...mutant?.parameters,
  })
    .filter(([name]) => name in protocol.node.schema.parameters)
    .map(([name, value]) => `${name}=${value}`)
}

/** @returns undefined for `all` */
function kindsIn(list: string): FaultKind[] | undefined {
  const names = list.split(',').map((name) => name.trim().toLowerCase())
  return withUsageErrors(() => randomFaultKinds(names, 'cluster', '--faults'))?.map((name) => {
    const kind = faultKinds.find((known) => known === name)
    if (kind !== undefined) return kind
    throw new UsageError(`--faults has '${name}': it needs signals that Windows does not have`)
  })
}
