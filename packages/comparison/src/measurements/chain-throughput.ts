import { byteCount, formatInteger } from '@quorate/primitives/quantity'
import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import type { Judgement } from '@quorate/protocol-api/contract/verdict'
import type { Experiment } from '@quorate/simulator/experiments/experiment'
import type { Plan } from '@quorate/simulator/experiments/plan/plan'
import { chainPlan, intervalMicrosOf, scenarioDuration, startChainRun } from './chain-run.ts'
import type { Throughput } from './compared.ts'
import type { Deployment } from './deployment.ts'
import { watchBusiestNode } from './resource-use.ts'
import { safetyOf } from './run-verdict.ts'

/** A run with clients measures about this many transactions, but stays within these numbers of blocks. */
const measuredTransactions = 12_000
const minBlocks = 8
const maxBlocks = 40
/** Blocks without clients are cheap. */
const paddedBlocks = 120
/** The measurement starts and ends in the middle of a slot, so that it has a whole number of them. */
const warmUpBlocks = 2.5
/** After the measurement, its last blocks have this long to reach all nodes. */
const coolDownBlocks = 2
/** A run confirms the capacity if it reaches this share. A few blocks are stale on any network. */
const confirmedShare = 0.9
/** Blocks that are closer than this many intervals were made at the same time, by different clocks. */
const simultaneousBlocks = 0.01
/** The number of clients for a user's chain that does not say how much a block holds. */
const defaultClients = 8192

/** A chain's throughput, and the bytes per transaction that its busiest node then sends. */
export interface ChainThroughput extends Judgement {
  readonly throughput: Throughput
  readonly busiestNodeBytes: number
}

/** The capacity of a chain's blocks if a run with full blocks confirms it, and otherwise what that run reached. */
export function chainThroughput(deployment: Deployment): ChainThroughput {
  const plan = chainPlan(deployment)
  const intervalMicros = intervalMicrosOf(deployment)
  const real = plan.protocol.realChain
  const perBlock = transactionsPerBlock(plan)
  const { perSecond, ...run } = runWithFullBlocks(deployment, perBlock, intervalMicros)
  const chosen = Object.entries({ ...real?.capacityParameters, ...real?.otherParameters })
  const given = deployment.scenario.parameters ?? {}
  const parameters = Object.fromEntries(chosen.filter(([name]) => !Object.hasOwn(given, name)))
  if (perBlock === undefined) {
    const how = plan.protocol.requests.submit
      ? `${formatInteger(defaultClients)} clients, since no parameter maxTransactionsPerBlock says how much a block holds`
      : 'not measured: the protocol takes no transactions'
    return { throughput: { perSecond, how, parameters }, ...run }
  }
  const intervalSeconds = intervalMicros / microsPerSecond
  const capacity = perBlock / intervalSeconds
  const blocks = `blocks of ${formatInteger(perBlock)} transactions every ${Number(intervalSeconds.toPrecision(3))} s`
  if (perSecond >= confirmedShare * capacity) {
    const isReal = Object.entries(real?.capacityParameters ?? {}).every(
      ([name, value]) => plan.parameters[name] === value,
    )
    const how = real && isReal ? real.how : `the capacity of ${blocks}`
    return { throughput: { perSecond: capacity, how, parameters, limit: 'block size' }, ...run }
  }
  const blockBytes = perBlock * (real?.transactionBytes ?? 0)
  const sendSeconds = (8 * blockBytes * (plan.nodes - 1)) / deployment.bitsPerSecond
  // A block that takes this long to send explains the loss. Otherwise the network's delays do.
  const isUplink = sendSeconds > (1 - confirmedShare) * intervalSeconds
  const how = isUplink
    ? `measured, since the uplinks are too slow for ${blocks} (${byteCount(blockBytes)} each)`
    : `measured, since the nodes do not keep up with ${blocks}`
  const limit = perSecond > 0 && { limit: isUplink ? ('uplink' as const) : ('window' as const) }
  return { throughput: { perSecond, how, parameters, ...limit }, ...run }
}

/** How many transactions fill a block; undefined if the parameters do not say. */
function transactionsPerBlock({ protocol, parameters }: Plan): number | undefined {
  if (protocol.requests.submit) return parameters.maxTransactionsPerBlock
  const real = protocol.realChain
  return real && Math.floor((parameters.blockBytes ?? 0) / real.transactionBytes)
}

/**
 * Measures the rate of transactions in blocks that all nodes adopt. Clients fill the blocks, except in
 * Nakamoto consensus, where `blockBytes` pads them.
 */
function runWithFullBlocks(
  deployment: Deployment,
  perBlock: number | undefined,
  intervalMicros: Micros,
) {
  const { requests, axes } = deployment.protocol
  const wanted = Math.ceil(measuredTransactions / (perBlock ?? 1))
  const blocks = requests.submit ? Math.min(maxBlocks, Math.max(minBlocks, wanted)) : paddedBlocks
  // With clients for two blocks, the mempool still has a full one while the others submit again.
  const clients = perBlock === undefined ? defaultClients : 2 * perBlock
  const plan = chainPlan(deployment, {
    ...(requests.submit && { clients, thinkTime: '1ms' }),
    for: scenarioDuration((warmUpBlocks + blocks + coolDownBlocks) * intervalMicros),
  })
  // The fast path does not report its messages.
  const experiment = startChainRun(plan, { fastPath: false })
  const startMicros = Math.round(warmUpBlocks * intervalMicros)
  const counts = countBetween(experiment, startMicros, startMicros + blocks * intervalMicros)
  experiment.complete()
  const { mined, replies, busiestBytes } = counts
  // Competing blocks at one height have mostly the same transactions.
  const heights = new Set(mined.map(({ height }) => height)).size
  const transactions = requests.submit ? replies : heights * (perBlock ?? Number.NaN)
  const filled = Math.min(transactions / Math.max(1, heights), perBlock ?? Number.POSITIVE_INFINITY)
  // How many blocks a lottery yields in a short run is chance.
  const intervals = axes?.proposer === 'secret lottery' ? wins(mined, intervalMicros) : blocks
  const seconds = (intervals * intervalMicros) / microsPerSecond
  return {
    perSecond: (filled * onEveryChain(experiment, mined)) / seconds,
    busiestNodeBytes: busiestBytes() / transactions,
    ...safetyOf(experiment),
  }
}

interface MinedBlock {
  readonly block: string
  readonly height: number
  readonly atMicros: Micros
}

/** Counts the blocks, the replies and the busiest node's bytes in a period of a run. */
function countBetween(
  { world: simulator, clients }: Experiment,
  startMicros: Micros,
  endMicros: number,
) {
  const counts = { mined: [] as MinedBlock[], replies: 0, busiestBytes: () => Number.NaN }
  const isCounted = () => simulator.nowMicros >= startMicros && simulator.nowMicros < endMicros
  const { onOutput } = simulator
  simulator.onOutput = (node, output) => {
    onOutput?.(node, output)
    if (output.kind === 'mined' && isCounted())
      counts.mined.push({ ...output, atMicros: simulator.nowMicros })
  }
  if (clients.transactions) {
    clients.transactions.onReply = () => {
      if (isCounted()) counts.replies++
    }
  }
  simulator.at(startMicros, () => {
    counts.busiestBytes = watchBusiestNode(simulator)
  })
  simulator.at(Math.round(endMicros), () => {
    const bytes = counts.busiestBytes()
    counts.busiestBytes = () => bytes
  })
  return counts
}

/** How often a lottery was won, and at least 1. A slot with several leaders counts once, as in Praos's interval. */
function wins(mined: readonly MinedBlock[], intervalMicros: Micros): number {
  const isNewWin = ({ atMicros }: MinedBlock, i: number) =>
    atMicros - (mined[i - 1]?.atMicros ?? 0) > simultaneousBlocks * intervalMicros
  return Math.max(1, mined.filter(isNewWin).length)
}

/** How many of these blocks are on the chain of every node. */
function onEveryChain(
  { world: simulator, plan }: Experiment,
  mined: readonly MinedBlock[],
): number {
  const { protocol } = plan
  const chains = [...simulator.alive().values()].flatMap((node) =>
    protocol.chainOf ? [new Set(protocol.chainOf(node))] : [],
  )
  return mined.filter(({ block }) => chains.every((chain) => chain.has(block))).length
}
