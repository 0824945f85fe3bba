import { doubleSpend } from '../../incidents/double-spend.ts'
import { fillBlocks } from '../../incidents/full-blocks.ts'
import { RpcError } from '../../rpc-error.ts'
import { Amount, satoshisOf } from '../amount.ts'
import { identifier, scriptFrom, transactionFrom } from '../argument-decoding.ts'
import type { RpcMethods } from '../json-rpc.ts'
import type { RegtestContext } from '../rpc-context.ts'

/** Test controls. `setmocktime` is Bitcoin Core's; the others exist only in this node. */
export const testControlMethods: RpcMethods<RegtestContext> = {
  setmocktime: {
    parameters: ['timestamp: number'],
    run: ({ node }, args) => {
      const seconds = args.integer('timestamp')
      if (seconds < 0 || seconds >= 2 ** 32) {
        throw new RpcError(
          'invalidParameter',
          `Mocktime must be in the range [0, 4294967295], not ${seconds}.`,
        )
      }
      // 0 returns to the system clock.
      node.clock.set(seconds === 0 ? undefined : seconds)
      return null
    },
  },
  faucet: {
    parameters: ['address: string', 'amount: amount'],
    run: ({ faucet }, args) =>
      faucet.pay(scriptFrom(args.text('address')), satoshisOf(args.value('amount'))),
  },
  snapshot: { parameters: [], run: ({ snapshots }) => snapshots.take() },
  revert: {
    parameters: ['snapshot: number'],
    run: async ({ snapshots, node }, args) => {
      await snapshots.revert(args.integer('snapshot'))
      return node.tip.id
    },
  },
  reorg: {
    parameters: ['depth: number', 'transactions?: array'],
    run: ({ node, faucet }, args) => {
      const transactions = args.texts('transactions', []).map(transactionFrom)
      node.reorganise(args.integer('depth'), faucet.scriptPubKey, transactions)
      return node.tip.id
    },
  },
  doublespend: {
    parameters: ['txid: string'],
    run: ({ node, faucet, wallets }, args) =>
      doubleSpend(node, [faucet.wallet, ...wallets.all], identifier(args, 'txid')),
  },
  fillblocks: {
    parameters: ['nblocks: number', 'fee_rate: number'],
    run: ({ node, faucet }, args) =>
      fillBlocks(node, faucet, args.integer('nblocks'), args.number('fee_rate') * 1_000),
  },
  setfeerate: {
    parameters: ['feerate: amount'],
    run: ({ node }, args) => {
      node.feeRate = satoshisOf(args.value('feerate'))
      return new Amount(node.feeRate)
    },
  },
}
