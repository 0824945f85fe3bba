import type { Transaction, TransactionOutput } from '@quorate/bitcoin-rules'
import { emptySatisfaction } from '../../keys/spending-conditions.ts'
import { virtualSize } from '../../policy/fees.ts'
import { childrenOf } from '../../policy/mempool-graph.ts'
import { encodePsbt } from '../../psbt/psbt.ts'
import { RpcError } from '../../rpc-error.ts'
import { fund, type PaymentRequest, sequences } from '../../wallet/funding.ts'
import type { Wallet } from '../../wallet/wallet.ts'
import { defaultFeeRateOf } from '../../wallet/wallet-fees.ts'
import { Amount } from '../amount.ts'
import { identifier } from '../argument-decoding.ts'
import { feeRateFrom } from '../fee-arguments.ts'
import { asWalletError, limitsFrom } from '../funding-options.ts'
import { outputsFrom } from '../payment-arguments.ts'
import type { RpcArguments } from '../rpc-arguments.ts'
import type { Methods } from '../rpc-context.ts'
import type { MemberTypes } from '../signature.ts'
import { feeOf } from '../transaction-view.ts'
import { walletTransaction } from '../wallet-history.ts'
import { walletPsbt } from './psbt.ts'

/** The default fee rate increase of `bumpfee`, in satoshis per 1,000 virtual bytes. */
const defaultBump = 5_000
const bumpOptions: MemberTypes = {
  conf_target: 'number',
  confTarget: 'number',
  estimate_mode: 'string',
  fee_rate: 'amount',
  original_change_index: 'number',
  outputs: 'any',
  replaceable: 'bool',
}

/** Methods that replace a wallet's payment by one with a higher fee. */
export const feeBumpingMethods: Methods = {
  bumpfee: {
    parameters: ['txid: string', 'options?: object'],
    options: bumpOptions,
    run: ({ node, wallet }, args) => {
      const { request, origfee } = bump(wallet(), args)
      const paid = asWalletError(() => wallet().pay(request))
      const [{ notes }, id] = [wallet(), identifier(args, 'txid')]
      const inherited = { ...notes.transactions.get(id), replaces_txid: id }
      notes.record({ kind: 'noted', id: paid.id, notes: inherited })
      notes.record({ kind: 'noted', id, notes: { replaced_by_txid: paid.id } })
      return {
        txid: paid.id,
        origfee,
        fee: new Amount(feeOf(paid, node.spentBy(paid))),
        errors: [],
      }
    },
  },
  psbtbumpfee: {
    parameters: ['txid: string', 'options?: object'],
    options: bumpOptions,
    run: ({ wallet }, args) => {
      const { request, origfee } = bump(wallet(), args)
      const { transaction, fee } = asWalletError(() => fund(wallet(), request))
      return {
        psbt: encodePsbt(walletPsbt(wallet(), transaction)),
        origfee,
        fee: new Amount(fee),
        errors: [],
      }
    },
  },
}

/** The same payment with a higher fee, which comes out of its change. */
function bump(
  wallet: Wallet,
  args: RpcArguments,
): { readonly request: PaymentRequest; readonly origfee: Amount } {
  if (args.has('confTarget') && args.has('conf_target')) {
    throw new RpcError(
      'invalidParameter',
      'confTarget and conf_target options should not both be set. Use conf_target (confTarget is deprecated).',
    )
  }
  const { machine } = wallet.node
  const { id, spends, creates } = walletTransaction(wallet, identifier(args, 'txid'))
  const pooled = machine.pool.get(id)
  const reserved = wallet.reserved()
  if (spends.some((outpoint) => reserved.has(outpoint)))
    throw new RpcError(
      'walletError',
      'Transaction is not in the mempool: try again after the next block',
    )
  if (pooled === undefined)
    throw new RpcError(
      'walletError',
      'Transaction has been mined, or is conflicted with a mined transaction',
    )
  const { transaction, fee } = pooled
  if (!wallet.hasPaid(transaction))
    throw new RpcError(
      'walletError',
      "Transaction contains inputs that don't belong to this wallet",
    )
  if (childrenOf(machine, pooled).length > 0 || creates.some((outpoint) => reserved.has(outpoint)))
    throw new RpcError('invalidParameter', 'Transaction has descendants in the wallet')
  const { incrementalRelayFeeRate } = machine.mempool.policy
  const oldRate = Math.floor((fee * 1_000) / virtualSize(transaction))
  const feeRate =
    feeRateFrom(args) ??
    Math.max(oldRate + Math.max(defaultBump, incrementalRelayFeeRate), defaultFeeRateOf(wallet))
  if (feeRate < oldRate + incrementalRelayFeeRate) {
    throw new RpcError(
      'invalidParameter',
      `Insufficient total fee: the rate must be at least ${(oldRate + incrementalRelayFeeRate) / 1_000} sat/vB`,
    )
  }
  const minSequence = args.flag('replaceable', true) ? 0 : sequences.lockable
  const request: PaymentRequest = {
    ...transaction,
    ...limitsFrom(wallet, args, transaction.version),
    ...outputsOfBump(wallet, transaction, args),
    inputs: transaction.inputs.map((input) => ({
      ...input,
      ...emptySatisfaction,
      sequence: Math.max(input.sequence, minSequence),
    })),
    replaceable: args.flag('replaceable', true),
    mayAdd: ({ confirmations }) => confirmations > 0,
    feeRate,
  }
  return { request, origfee: new Amount(fee) }
}

/** The replacement's outputs without the change, and where that goes. */
function outputsOfBump(
  { keys }: Wallet,
  { outputs }: Transaction,
  args: RpcArguments,
): Pick<PaymentRequest, 'outputs' | 'changeTo'> {
  const isChange = ({ lockingScript }: TransactionOutput) => keys.ofScript(lockingScript)?.isChange
  const change = outputs[args.integer('original_change_index', outputs.findLastIndex(isChange))]
  if (args.has('original_change_index')) {
    if (args.has('outputs'))
      throw new RpcError(
        'invalidParameter',
        "The options 'outputs' and 'original_change_index' are incompatible.",
      )
    if (change === undefined)
      throw new RpcError('invalidParameter', 'Change position is out of range')
  }
  const changeTo = change?.lockingScript
  if (!args.has('outputs')) return { outputs: outputs.filter((one) => one !== change), changeTo }
  const given = outputsFrom(args.value('outputs'))
  if (given.length === 0)
    throw new RpcError(
      'invalidParameter',
      'Invalid parameter, output argument cannot be an empty array',
    )
  return { outputs: given, changeTo }
}
