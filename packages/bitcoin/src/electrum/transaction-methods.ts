import {
  type Block,
  encodeTransaction,
  type Identifier,
  merkleBranch,
} from '@quorate/bitcoin-rules'
import { toHex } from '@quorate/protocol-api'
import type { RegtestNode } from '../node/regtest-node.ts'
import { virtualSize } from '../policy/fees.ts'
import { Amount } from '../rpc/amount.ts'
import { transactionFrom } from '../rpc/argument-decoding.ts'
import type { RpcMethods } from '../rpc/json-rpc.ts'
import { sendTransaction } from '../rpc/methods/transactions.ts'
import { transactionView } from '../rpc/transaction-view.ts'
import { RpcError } from '../rpc-error.ts'
import { blockAt } from './block-methods.ts'
import type { ElectrumSession } from './electrum-session.ts'

/** Methods for transactions, merkle proofs and fees. */
export const transactionMethods: RpcMethods<ElectrumSession> = {
  'blockchain.transaction.broadcast': {
    parameters: ['raw_tx'],
    run: async ({ node }, args) => {
      const id = sendTransaction(node, transactionFrom(args.text('raw_tx')))
      await node.settled()
      return id
    },
  },
  'blockchain.transaction.get': {
    parameters: ['tx_hash', 'verbose'],
    run: ({ node }, args) => {
      const id = args.text('tx_hash').toLowerCase()
      const transaction = node.transaction(id)
      if (transaction === undefined) throw unknownTransaction()
      if (!args.flag('verbose', false)) return toHex(encodeTransaction(transaction))
      return { ...transactionView(transaction, { withHex: true }), ...blockView(node, id) }
    },
  },
  'blockchain.transaction.get_merkle': {
    parameters: ['tx_hash', 'height'],
    run: ({ node }, args) => {
      const confirmed = node.history.get(args.text('tx_hash').toLowerCase())
      const height = args.integer('height', confirmed?.block.height ?? 0)
      if (confirmed === undefined || confirmed.block.height !== height) throw unknownTransaction()
      const merkle = merkleBranch(transactionIds(node, height), confirmed.position)
      return { block_height: height, pos: confirmed.position, merkle }
    },
  },
  'blockchain.transaction.id_from_pos': {
    parameters: ['height', 'tx_pos', 'merkle'],
    run: ({ node }, args) => {
      const ids = transactionIds(node, args.integer('height'))
      const position = args.integer('tx_pos')
      const id = ids[position]
      if (id === undefined) throw unknownTransaction()
      return args.flag('merkle', false) ? { tx_hash: id, merkle: merkleBranch(ids, position) } : id
    },
  },
  'blockchain.estimatefee': {
    parameters: ['number', 'mode'],
    run: ({ node }) => new Amount(node.feeRate),
  },
  'blockchain.relayfee': {
    parameters: [],
    run: ({ node }) => new Amount(node.machine.mempool.policy.minRelayFeeRate),
  },
  'mempool.get_fee_histogram': {
    parameters: [],
    run: ({ node }) => feeHistogram(node),
  },
}

function transactionIds(node: RegtestNode, height: number): Identifier[] {
  const block = node.machine.bodyOf(blockAt(node, height)) as Block
  return block.transactions.map(({ id }) => id)
}

function unknownTransaction(): RpcError {
  return new RpcError('invalidAddressOrKey', 'No such transaction on the chain or in the mempool')
}

function blockView(node: RegtestNode, id: Identifier): object {
  const block = node.history.get(id)?.block
  if (block === undefined) return { confirmations: 0 }
  const { time } = block.header
  const confirmations = node.tip.height - block.height + 1
  return { blockhash: block.id, confirmations, time, blocktime: time }
}

/** The mempool's virtual size at each whole fee rate in sat/vB, highest rate first. */
export function feeHistogram({ machine }: RegtestNode): [rate: number, size: number][] {
  const sizes = new Map<number, number>()
  for (const { transaction, fee } of machine.pool.values()) {
    const size = virtualSize(transaction)
    const rate = Math.floor(fee / size)
    sizes.set(rate, (sizes.get(rate) ?? 0) + size)
  }
  return [...sizes].sort(([one], [other]) => other - one)
}
