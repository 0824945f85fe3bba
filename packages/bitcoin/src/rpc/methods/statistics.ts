import {
  countSize,
  subsidyAt,
  type Transaction,
  type TransactionOutput,
  transactionSize,
  transactionWeight,
} from '@quorate/bitcoin-rules'
import { isUnspendable } from '@quorate/bitcoin-rules/script'
import type { BlockEntry } from '@quorate/protocols/nakamoto'
import type { RegtestNode } from '../../node/regtest-node.ts'
import { sumOf } from '../../policy/fees.ts'
import { RpcError } from '../../rpc-error.ts'
import { blockFromArgument, bodyOf } from '../argument-decoding.ts'
import type { Methods } from '../rpc-context.ts'
import { feeOf } from '../transaction-view.ts'

/** A month of blocks. */
const defaultWindow = 4_320
/** The outpoint, height, coinbase flag and value of a coin. */
const bytesPerCoin = 36 + 4 + 1 + 8

/** Block and chain statistics. */
export const statisticsMethods: Methods = {
  getblockstats: {
    parameters: ['hash_or_height: any', 'stats?: array'],
    run: ({ node }, args) => {
      const wanted = args.required('hash_or_height')
      if (typeof wanted === 'number' && wanted < 0)
        throw new RpcError('invalidParameter', `Target block height ${wanted} is negative`)
      const entry =
        typeof wanted === 'number'
          ? node.blockAt(wanted)
          : blockFromArgument(node, args, 'hash_or_height')
      if (entry === undefined)
        throw new RpcError(
          'invalidParameter',
          `Target block height ${Number(wanted)} after current tip ${node.tip.height}`,
        )
      const all = blockStatistics(node, entry)
      const names = args.texts('stats', [])
      const unknown = names.find((name) => !Object.hasOwn(all, name))
      if (unknown !== undefined)
        throw new RpcError('invalidParameter', `Invalid selected statistic '${unknown}'`)
      return Object.fromEntries(
        Object.entries(all).filter(([name]) => names.length === 0 || names.includes(name)),
      )
    },
  },
  getchaintxstats: {
    parameters: ['nblocks?: number', 'blockhash?: string'],
    run: ({ node }, args) => {
      const end = args.has('blockhash') ? blockFromArgument(node, args) : node.tip
      if (!node.machine.isActive(end))
        throw new RpcError('invalidParameter', 'Block is not in main chain')
      const max = Math.max(0, end.height - 1)
      const blocks = args.integer('nblocks', Math.min(defaultWindow, max))
      if (blocks < 0 || blocks > max)
        throw new RpcError(
          'invalidParameter',
          "Invalid block count: should be between 0 and the block's height - 1",
        )
      const counts = Array.from(
        { length: end.height + 1 },
        (_, height) => bodyOf(node, end.ancestor(height)).transactions.length,
      )
      const count = total(counts.slice(counts.length - blocks))
      const seconds = end.medianTime - end.ancestor(end.height - blocks).medianTime
      return {
        time: end.header.time,
        txcount: total(counts),
        window_final_block_hash: end.id,
        window_final_block_height: end.height,
        window_block_count: blocks,
        ...(blocks > 0 && { window_interval: seconds, window_tx_count: count }),
        ...(seconds > 0 && { txrate: count / seconds }),
      }
    },
  },
  getnetworkhashps: {
    parameters: ['nblocks?: number', 'height?: number'],
    run: ({ node }, args) => {
      const [blocks, height] = [args.integer('nblocks', 120), args.integer('height', -1)]
      if (blocks < -1 || blocks === 0)
        throw new RpcError('invalidParameter', 'Invalid nblocks. Must be a positive number or -1.')
      const end = height === -1 ? node.tip : node.blockAt(height)
      if (end === undefined)
        throw new RpcError('invalidParameter', 'Block does not exist at specified height')
      return hashesPerSecond(end, blocks)
    },
  },
}

/** @param blocks how far to look back; below 1: to the start of the difficulty period */
export function hashesPerSecond(end: BlockEntry, blocks = 120): number {
  const start = end.ancestor(
    Math.max(0, end.height - (blocks > 0 ? blocks : (end.height % 2_016) + 1)),
  )
  const seconds = end.header.time - start.header.time
  return seconds > 0 ? Number(end.chainWork - start.chainWork) / seconds : 0
}

/** Amounts are in satoshis here, and fee rates in sat/vB. */
function blockStatistics(node: RegtestNode, entry: BlockEntry): object {
  const { transactions } = bodyOf(node, entry)
  const payments = transactions.slice(1)
  const witnessed = payments.filter(({ hasWitness }) => hasWitness)
  const paid = payments
    .map((payment) => {
      const [fee, weight] = [feeOf(payment, node.spentBy(payment)), transactionWeight(payment)]
      return { fee, weight, rate: Math.floor((4 * fee) / weight) }
    })
    .sort((one, other) => one.rate - other.rate)
  const fees = paid.map(({ fee }) => fee)
  const weight = total(payments.map(transactionWeight))
  const ins = total(payments.map(({ inputs }) => inputs.length))
  const outs = total(transactions.map(({ outputs }) => outputs.length))
  const rateAt = (share: number) => {
    let below = 0
    for (const one of paid) {
      below += one.weight
      if (below >= share * weight) return one.rate
    }
    return 0
  }
  return {
    blockhash: entry.id,
    height: entry.height,
    time: entry.header.time,
    mediantime: entry.medianTime,
    subsidy: subsidyAt(entry.height, node.chain),
    txs: transactions.length,
    ins,
    outs,
    ...utxoChange(node, entry, transactions),
    ...summary('fee', fees),
    ...summary('txsize', payments.map(transactionSize)),
    avgfeerate: weight && Math.floor((4 * total(fees)) / weight),
    minfeerate: rateAt(0),
    maxfeerate: rateAt(1),
    feerate_percentiles: [0.1, 0.25, 0.5, 0.75, 0.9].map(rateAt),
    totalfee: total(fees),
    total_out: sumOf(payments.flatMap(({ outputs }) => outputs)),
    total_size: total(payments.map(transactionSize)),
    total_weight: weight,
    swtxs: witnessed.length,
    swtotal_size: total(witnessed.map(transactionSize)),
    swtotal_weight: total(witnessed.map(transactionWeight)),
  }
}

/** The figures that end in `actual` leave out the outputs that never enter the UTXO set. */
function utxoChange(
  node: RegtestNode,
  { height }: BlockEntry,
  transactions: readonly Transaction[],
): object {
  const spent = transactions.flatMap((transaction) => node.spentBy(transaction))
  const created = transactions.flatMap(({ outputs }) => outputs)
  const stored = created.filter(({ lockingScript }) => height > 0 && !isUnspendable(lockingScript))
  const sizeOf = (outputs: readonly TransactionOutput[]) =>
    total(outputs.map(({ lockingScript: { length } }) => bytesPerCoin + countSize(length) + length))
  return {
    utxo_increase: created.length - spent.length,
    utxo_size_inc: sizeOf(created) - sizeOf(spent),
    utxo_increase_actual: stored.length - spent.length,
    utxo_size_inc_actual: sizeOf(stored) - sizeOf(spent),
  }
}

function summary(name: string, values: readonly number[]): object {
  const sorted = values.toSorted((one, other) => one - other)
  const mean = (some: readonly number[]) => some.length && Math.floor(total(some) / some.length)
  const middle = (sorted.length - 1) / 2
  return {
    [`min${name}`]: sorted[0] ?? 0,
    [`max${name}`]: sorted.at(-1) ?? 0,
    [`avg${name}`]: mean(sorted),
    [`median${name}`]: mean(sorted.slice(Math.floor(middle), Math.ceil(middle) + 1)),
  }
}

function total(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0)
}
