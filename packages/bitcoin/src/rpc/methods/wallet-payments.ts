import type { Transaction } from '@quorate/core/bitcoin-rules'
import { noUnlocking } from '../../keys/spending-conditions.ts'
import { childrenOf } from '../../node/mempool-graph.ts'
import { lowestFeeRate, sumOf, virtualSize } from '../../policy/fees.ts'
import { encodePsbt } from '../../psbt/psbt.ts'
import { freeCoins, fund, inputOf, type PaymentWish, spentBy } from '../../wallet/funding.ts'
import type { Wallet } from '../../wallet/wallet.ts'
import { Amount, satoshisOf } from '../amount.ts'
import { identifier, scriptFrom } from '../argument-decoding.ts'
import {
  draftFrom,
  feeRateFrom,
  fundAsAsked,
  inputsFrom,
  outputsFrom,
} from '../payment-arguments.ts'
import type { RpcArguments } from '../rpc-arguments.ts'
import type { Methods } from '../rpc-context.ts'
import { RpcError } from '../../rpc-error.ts'
import { completed } from '../signing-result.ts'
import { feeOf, transactionHex } from '../transaction-view.ts'
import { walletTransaction } from '../wallet-history.ts'
import { signedPsbt, walletPsbt } from './psbt.ts'
import { sendTransaction } from './transactions.ts'

/** By so much `bumpfee` raises the rate if nobody names one: satoshis per 1,000 virtual bytes. */
const defaultBump = 5_000
const feeParameters = ['conf_target', 'estimate_mode', 'fee_rate']

/** A wallet pays. */
export const walletPaymentMethods: Methods = {
  sendtoaddress: {
    parameters: [
      'address',
      'amount',
      'comment',
      'comment_to',
      'subtractfeefromamount',
      'replaceable',
      'conf_target',
      'estimate_mode',
      'avoid_reuse',
      'fee_rate',
      'verbose',
    ],
    run: ({ wallet }, given) =>
      pay(wallet(), given, {
        outputs: [
          {
            lockingScript: scriptFrom(given.text('address')),
            value: satoshisOf(given.required('amount')),
          },
        ],
        feePayers: given.flag('subtractfeefromamount', false) ? [0] : [],
      }),
  },
  sendmany: {
    parameters: [
      'dummy',
      'amounts',
      'minconf',
      'comment',
      'subtractfeefrom',
      'replaceable',
      ...feeParameters,
      'verbose',
    ],
    run: ({ wallet }, given) => {
      const [amounts, payers] = [given.object('amounts'), given.list('subtractfeefrom', [])]
      const feePayers = Object.keys(amounts).flatMap((address, place) =>
        payers.includes(address) ? place : [],
      )
      return pay(wallet(), given, { outputs: outputsFrom(amounts), feePayers })
    },
  },
  send: {
    parameters: ['outputs', ...feeParameters, 'options', 'version'],
    run: ({ wallet }, given) => {
      const draft = draftFrom(given)
      return send(
        wallet(),
        fundAsAsked(wallet(), draft, given, draft.inputs.length === 0).transaction,
        given,
      )
    },
  },
  sendall: {
    parameters: ['recipients', ...feeParameters, 'options'],
    run: ({ wallet }, given) =>
      send(wallet(), fund(wallet(), sweep(wallet(), given)).transaction, given),
  },
  bumpfee: {
    parameters: ['txid', 'options'],
    run: ({ node, wallet }, given) => {
      const { wish, origfee } = bump(wallet(), given)
      const paid = wallet().pay(wish)
      return {
        txid: paid.id,
        origfee,
        fee: new Amount(feeOf(paid, node.spentBy(paid))),
        errors: [],
      }
    },
  },
  psbtbumpfee: {
    parameters: ['txid', 'options'],
    run: ({ wallet }, given) => {
      const { wish, origfee } = bump(wallet(), given)
      const { transaction, fee } = fund(wallet(), wish)
      return {
        psbt: encodePsbt(walletPsbt(wallet(), transaction)),
        origfee,
        fee: new Amount(fee),
        errors: [],
      }
    },
  },
  settxfee: {
    parameters: ['amount'],
    run: ({ wallet }, given) => {
      wallet().feeRate = satoshisOf(given.required('amount')) || undefined
      return true
    },
  },
}

function pay(wallet: Wallet, given: RpcArguments, wish: PaymentWish): unknown {
  if (wish.outputs.some(({ value }) => value <= 0))
    throw new RpcError('typeError', 'Invalid amount for send')
  const isVerbose = given.flag('verbose', false)
  const { id } = wallet.pay({
    ...wish,
    feeRate: feeRateFrom(given),
    replaceable: given.flag('replaceable', true),
  })
  return isVerbose ? { txid: id, fee_reason: 'Fallback fee' } : id
}

/** Sends a payment, or hands it back: if that is asked for, or if others must sign too. */
function send(wallet: Wallet, unsigned: Transaction, given: RpcArguments): object {
  const psbt = signedPsbt(wallet, unsigned)
  const transaction = completed(psbt)
  if (transaction === undefined) return { psbt: encodePsbt(psbt), complete: false }
  if (given.flag('add_to_wallet', true) && !given.flag('psbt', false))
    return { txid: sendTransaction(wallet.node, transaction), complete: true }
  return {
    psbt: encodePsbt(psbt),
    txid: transaction.id,
    hex: transactionHex(transaction),
    complete: true,
  }
}

/** All coins go to the recipients. Those without an amount share what is left. */
function sweep(wallet: Wallet, given: RpcArguments): PaymentWish {
  const recipients = given.list('recipients')
  const feePayers = recipients.flatMap((recipient, place) =>
    typeof recipient === 'string' ? place : [],
  )
  if (feePayers.length === 0)
    throw new RpcError(
      'invalidParameter',
      'Must provide at least one address without a specified amount',
    )
  const fixed = outputsFrom(recipients.map((one) => (typeof one === 'string' ? { [one]: 0 } : one)))
  if (fixed.length !== recipients.length)
    throw new RpcError(
      'invalidParameter',
      'Invalid parameter, key-value pair must contain exactly one key',
    )
  const inputs = given.has('inputs')
    ? inputsFrom(given)
    : freeCoins(wallet).map(({ id, index }) => inputOf(id, index))
  const rest = sumOf(inputs.map((input) => spentBy(wallet, input))) - sumOf(fixed)
  const value = Math.floor(rest / feePayers.length)
  const outputs = fixed.map((output, place) =>
    feePayers.includes(place) ? { ...output, value } : output,
  )
  return { inputs, outputs, feePayers, feeRate: feeRateFrom(given) }
}

/** The same payment with a higher fee, which comes out of its change. */
function bump(
  wallet: Wallet,
  given: RpcArguments,
): { readonly wish: PaymentWish; readonly origfee: Amount } {
  const { machine } = wallet.node
  const pooled = machine.pool.get(walletTransaction(wallet, identifier(given, 'txid')).id)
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
  if (childrenOf(machine, pooled).length > 0)
    throw new RpcError('invalidParameter', 'Transaction has descendants in the wallet')
  const oldRate = Math.floor((fee * 1_000) / virtualSize(transaction))
  const feeRate = feeRateFrom(given) ?? Math.max(oldRate + defaultBump, wallet.node.feeRate)
  if (feeRate < oldRate + lowestFeeRate) {
    throw new RpcError(
      'invalidParameter',
      `Insufficient total fee: the rate must be at least ${(oldRate + lowestFeeRate) / 1_000} sat/vB`,
    )
  }
  const change = transaction.outputs.findLast(
    ({ lockingScript }) => wallet.keys.ofScript(lockingScript)?.isChange,
  )
  const wish: PaymentWish = {
    ...transaction,
    inputs: transaction.inputs.map((input) => ({ ...input, ...noUnlocking })),
    outputs: given.has('outputs')
      ? outputsFrom(given.value('outputs'))
      : transaction.outputs.filter((output) => output !== change),
    changeTo: change?.lockingScript,
    mayAdd: ({ confirmations }) => confirmations > 0,
    feeRate,
  }
  return { wish, origfee: new Amount(fee) }
}
