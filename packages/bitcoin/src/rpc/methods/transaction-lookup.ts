import { encodeTransaction } from '@quorate/bitcoin-rules'
import { toHex } from '@quorate/protocol-api'
import type { RegtestNode } from '../../node/regtest-node.ts'
import { RpcError } from '../../rpc-error.ts'
import { bodyOf, draftOrTransactionFrom, identifier } from '../argument-decoding.ts'
import type { RpcArguments } from '../rpc-arguments.ts'
import type { Methods } from '../rpc-context.ts'
import { transactionView } from '../transaction-view.ts'

/** Methods that look up and decode raw transactions. */
export const transactionLookupMethods: Methods = {
  getrawtransaction: {
    parameters: ['txid: string', 'verbosity|verbose?: any', 'blockhash?: string'],
    run: ({ node, features }, args) => showTransaction(node, args, features.txindex),
  },
  decoderawtransaction: {
    parameters: ['hexstring: string', 'iswitness?: bool'],
    run: (_context, args) => transactionView(draftOrTransactionFrom(args)),
  },
}

function showTransaction(node: RegtestNode, args: RpcArguments, hasIndex: boolean): unknown {
  const id = identifier(args, 'txid', 'parameter 1')
  if (id === node.chain.genesis.header.merkleRoot) {
    throw new RpcError(
      'invalidAddressOrKey',
      'The genesis block coinbase is not considered an ordinary transaction and cannot be retrieved',
    )
  }
  const verbosity = args.verbosity('verbosity', 0)
  const confirmed = node.history.get(id)
  const within = args.has('blockhash')
    ? node.machine.entryOf(identifier(args, 'blockhash', 'parameter 3'))
    : undefined
  if (args.has('blockhash') && within === undefined) {
    throw new RpcError('invalidAddressOrKey', 'Block hash not found')
  }
  const block = within ?? confirmed?.block
  const indexed = hasIndex || confirmed === undefined ? node.transaction(id) : undefined
  const transaction = within
    ? bodyOf(node, within).transactions.find((one) => one.id === id)
    : indexed
  if (transaction === undefined) {
    const unknown = hasIndex
      ? 'No such mempool or blockchain transaction'
      : 'No such mempool transaction. Use -txindex or provide a block hash to enable blockchain transaction queries'
    const missing = within ? 'No such transaction found in the provided block' : unknown
    const advice = 'Use gettransaction for wallet transactions.'
    throw new RpcError('invalidAddressOrKey', `${missing}. ${advice}`)
  }
  if (verbosity <= 0) return toHex(encodeTransaction(transaction))
  const isActive = block !== undefined && node.blockAt(block.height) === block
  return {
    ...(within && { in_active_chain: isActive }),
    ...transactionView(transaction, {
      withHex: true,
      ...(verbosity >= 2 && { spent: confirmed?.spent, withPrevious: true }),
    }),
    ...(block && {
      blockhash: block.id,
      confirmations: isActive ? node.tip.height - block.height + 1 : 0,
      ...(isActive && { time: block.header.time, blocktime: block.header.time }),
    }),
  }
}
