/**
 * What a block of 100 payments costs one node of a chain with a state: at two heights, with two sizes of state, and with
 * a full mempool, which the node applies again at each new head.
 */

import { utf8Bytes } from '@quorate/primitives/utf8'
import { Random } from '@quorate/protocol-api'
import { chainParameters } from '@quorate/protocols/chains/chain-node'
import { inColumns } from '@quorate/reports/output/text-layout'
import { genesisBlock } from '@quorate/user-chains/messages'
import { defineChain } from 'quorate'
import { LoneNode } from '../packages/user-chains/src/state/testing/lone-node.ts'
import { sized } from './size.ts'

const paymentsPerBlock = 100
const lowHeight = sized(200, 10)
const measuredBlocks = lowHeight / 2

const defaultMempool = chainParameters.maxMempoolTransactions

function coinWith(accounts: number, mempool: number = defaultMempool.initial) {
  return defineChain({
    name: 'measured-coin',
    parameters: { maxMempoolTransactions: { ...defaultMempool, initial: mempool } },
    state: Object.fromEntries(Array.from({ length: accounts }, (_, i) => [`account${i}`, 1e9])),
    apply(state, transaction) {
      const [from = '', to = ''] = transaction.split(' ')
      state.set(from, (state.get(from) ?? 0) - 1)
      state.set(to, (state.get(to) ?? 0) + 1)
    },
  })
}

function heapBytes(): number {
  globalThis.gc?.()
  return process.memoryUsage().heapUsed
}

/** Grows a node's chain to this height. The result adds one more block, and returns the node's time for it. */
function nodeAt(height: number, accounts: number): () => number {
  const lone = new LoneNode(accounts > 0 ? coinWith(accounts) : defineChain({ name: 'opaque' }))
  const random = new Random(1)
  const account = () => `account${random.below(accounts || 1_000)}`
  let [block, nonce] = [genesisBlock, 0]
  const addBlockMs = () => {
    const payments = Array.from(
      { length: paymentsPerBlock },
      () => `${account()} ${account()} #${nonce++}`,
    )
    block = lone.blockOn(block, payments)
    const startMs = performance.now()
    if (!lone.deliver(block)) throw new Error(lone.warnings.join())
    return performance.now() - startMs
  }
  while (block.height < height) addBlockMs()
  return addBlockMs
}

const heights = [lowHeight, 10 * lowHeight]

function rowFor(accounts: number): string[] {
  const nodes = heights.map((height) => ({
    addBlockMs: nodeAt(height, accounts),
    timesMs: [] as number[],
  }))
  const beforeBytes = heapBytes()
  // The nodes take turns, so that other load on the machine slows both alike.
  for (let i = 0; i < measuredBlocks; i += 1)
    for (const { addBlockMs, timesMs } of nodes) timesMs.push(addBlockMs())
  const kilobytes = (heapBytes() - beforeBytes) / (nodes.length * measuredBlocks) / 1_000
  const times = nodes.flatMap(({ timesMs }) => {
    timesMs.sort((left, right) => left - right)
    return [0.1, 0.5].map(
      (share) => `${timesMs[Math.floor(share * measuredBlocks)]?.toFixed(2)} ms`,
    )
  })
  return [`${accounts || 'no state'}`, ...times, `${kilobytes.toFixed(0)} kB`]
}

// On a busy machine, most blocks are interrupted, and only the 10th percentile shows the node's own work.
const timeColumns = heights.flatMap((height) => [`p10 at height ${height}`, 'p50'])
const rows = sized([0, 1_000, 100_000], [0, 10]).map(rowFor)
console.log(inColumns([['accounts', ...timeColumns, 'memory per block'], ...rows]))

/** The median processor time of five new heads. Each takes the oldest payments, and the mempool is then filled again. */
function mempoolRow(size: number): string[] {
  const lone = new LoneNode(coinWith(1_000, size))
  const random = new Random(1)
  const sent: string[] = []
  let block = genesisBlock
  const timesMs = Array.from({ length: 5 }, (_, i) => {
    while (lone.node.mempool.size < size) {
      sent.push(`account${random.below(1_000)} account${random.below(1_000)} #${sent.length}`)
      lone.node.admit(utf8Bytes(sent.at(-1) as string))
    }
    block = lone.blockOn(block, sent.slice(i * paymentsPerBlock, (i + 1) * paymentsPerBlock))
    const before = process.cpuUsage()
    if (!lone.deliver(block)) throw new Error(lone.warnings.join())
    const { user, system } = process.cpuUsage(before)
    return (user + system) / 1_000
  })
  return [`${size}`, `${timesMs.sort((left, right) => left - right)[2]?.toFixed(0)} ms`]
}

const fullMempool = sized(defaultMempool.initial, 2 * paymentsPerBlock)
const mempoolRows = [fullMempool, 10 * fullMempool].map(mempoolRow)
console.log(`\n${inColumns([['mempool', 'processor time of a new head'], ...mempoolRows])}`)
