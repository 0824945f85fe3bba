import { doubleSpend } from '../../incidents/double-spend.ts'
import { fillBlocks } from '../../incidents/full-blocks.ts'
import { Amount, satoshisOf } from '../amount.ts'
import { identifier, scriptFrom, transactionFrom } from '../argument-decoding.ts'
import type { Methods } from '../rpc-context.ts'
import { RpcError } from '../../rpc-error.ts'

/** What no other node gives a test. `setmocktime` is Bitcoin Core's, the others are this node's own. */
export const ownMethods: Methods = {
  setmocktime: {
    parameters: ['timestamp'],
    run: ({ node }, given) => {
      const seconds = given.integer('timestamp')
      if (seconds < 0 || seconds >= 2 ** 32) {
        throw new RpcError(
          'invalidParameter',
          `Mocktime must be in the range [0, 4294967295], not ${seconds}.`,
        )
      }
      // 0 stands for the machine's clock.
      node.clock.set(seconds === 0 ? undefined : seconds)
      return null
    },
  },
  faucet: {
    parameters: ['address', 'amount'],
    run: ({ faucet }, given) =>
      faucet.pay(scriptFrom(given.text('address')), satoshisOf(given.value('amount'))),
  },
  snapshot: { parameters: [], run: ({ snapshots }) => snapshots.take() },
  revert: {
    parameters: ['snapshot'],
    run: async ({ snapshots, node }, given) => {
      await snapshots.revert(given.integer('snapshot'))
      return node.tip.id
    },
  },
  reorg: {
    parameters: ['depth', 'transactions'],
    run: ({ node, faucet }, given) => {
      const transactions = given.list('transactions', []).map((one) => transactionFrom(String(one)))
      node.reorganise(given.integer('depth'), faucet.lockingScript, transactions)
      return node.tip.id
    },
  },
  doublespend: {
    parameters: ['txid'],
    run: ({ node, faucet, wallets }, given) =>
      doubleSpend(node, [faucet.wallet, ...wallets.all], identifier(given, 'txid')),
  },
  fillblocks: {
    parameters: ['nblocks', 'fee_rate'],
    run: ({ node, faucet }, given) =>
      fillBlocks(node, faucet, given.integer('nblocks'), given.number('fee_rate') * 1_000),
  },
  setfeerate: {
    parameters: ['feerate'],
    run: ({ node }, given) => {
      node.feeRate = satoshisOf(given.value('feerate'))
      return new Amount(node.feeRate)
    },
  },
}
