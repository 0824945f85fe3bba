import { Transaction, type TransactionInput, transactionWeight } from '@quorate/bitcoin-rules'
import { feeFor, sumOf } from '../../policy/fees.ts'
import { encodePsbt } from '../../psbt/psbt.ts'
import { RpcError } from '../../rpc-error.ts'
import {
  fitsVersion,
  freeCoins,
  fund,
  inputOf,
  type PaymentRequest,
  sequences,
  spentBy,
  withMaxSatisfaction,
} from '../../wallet/funding.ts'
import type { Wallet } from '../../wallet/wallet.ts'
import { defaultFeeRateOf } from '../../wallet/wallet-fees.ts'
import { coinsText, satoshisOf } from '../amount.ts'
import { recipientFrom } from '../argument-decoding.ts'
import { checkMinFeeRate, feeRateFrom } from '../fee-arguments.ts'
import {
  depthFilterFrom,
  fundingOptions,
  fundWithOptions,
  limitsFrom,
  refuseOlderNames,
} from '../funding-options.ts'
import { defaultSequenceFrom, draftFrom, feePayersFrom, outputsFrom } from '../payment-arguments.ts'
import type { RpcArguments } from '../rpc-arguments.ts'
import type { Methods } from '../rpc-context.ts'
import type { MemberTypes } from '../signature.ts'
import { completed } from '../signing-result.ts'
import { transactionHex } from '../transaction-view.ts'
import { signedPsbt } from './psbt.ts'
import { sendTransaction } from './transactions.ts'
import { refuseAvoidReuse } from './wallets.ts'

const sendOptions: MemberTypes = {
  add_to_wallet: 'bool',
  inputs: 'array',
  locktime: 'number',
  psbt: 'bool',
}

/** Methods that send from a wallet. */
export const walletPaymentMethods: Methods = {
  sendtoaddress: {
    parameters: [
      'address: string',
      'amount: amount',
      'comment?: string',
      'comment_to?: string',
      'subtractfeefromamount?: bool',
      'replaceable?: bool',
      'conf_target?: number',
      'estimate_mode?: string',
      'avoid_reuse?: bool',
      'fee_rate?: amount',
      'verbose?: bool',
    ],
    run: ({ wallet }, args) =>
      pay(wallet(), args, {
        outputs: [
          {
            lockingScript: recipientFrom(args.text('address')),
            value: satoshisOf(args.value('amount')),
          },
        ],
        feePayers: args.flag('subtractfeefromamount', false) ? [0] : [],
      }),
  },
  sendmany: {
    parameters: [
      'dummy?: string',
      'amounts: object',
      'minconf?: number',
      'comment?: string',
      'subtractfeefrom?: array',
      'replaceable?: bool',
      'conf_target?: number',
      'estimate_mode?: string',
      'fee_rate?: amount',
      'verbose?: bool',
    ],
    run: ({ wallet }, args) => {
      if (args.text('dummy', '') !== '')
        throw new RpcError('invalidParameter', 'Dummy value must be set to ""')
      // `minconf` has no effect, as in Bitcoin Core.
      const outputs = outputsFrom(args.object('amounts'))
      const feePayers = feePayersFrom(args.list('subtractfeefrom', []), outputs)
      return pay(wallet(), args, { outputs, feePayers })
    },
  },
  send: {
    parameters: [
      'outputs: any',
      'conf_target?: number',
      'estimate_mode?: string',
      'fee_rate?: amount',
      'options?: object',
      'version?: number',
    ],
    options: { ...fundingOptions, ...sendOptions },
    run: ({ wallet }, args) => {
      checkSendOptions(wallet(), args, 'walletError')
      const draft = draftFrom(args, wallet().settings.replaceable)
      const { transaction } = fundWithOptions(wallet(), draft, args, draft.inputs.length === 0)
      return send(
        wallet(),
        args.has('locktime') ? transaction : lockedToTip(wallet(), transaction),
        args,
      )
    },
  },
  sendall: {
    parameters: [
      'recipients: array',
      'conf_target?: number',
      'estimate_mode?: string',
      'fee_rate?: amount',
      'options?: object',
    ],
    options: {
      ...sendOptions,
      conf_target: 'number',
      estimate_mode: 'string',
      fee_rate: 'amount',
      include_watching: 'bool',
      lock_unspents: 'bool',
      maxconf: 'number',
      minconf: 'number',
      replaceable: 'bool',
      send_max: 'bool',
      // Without effect, as in Bitcoin Core: all inputs must be the wallet's own.
      solving_data: 'object',
      version: 'number',
    },
    run: ({ wallet }, args) => {
      checkSendOptions(wallet(), args, 'invalidParameter')
      const { transaction } = fund(wallet(), sweep(wallet(), args))
      if (args.flag('lock_unspents', false))
        for (const outpoint of transaction.spends) wallet().locked.add(outpoint)
      return send(wallet(), transaction, args)
    },
  },
  settxfee: {
    parameters: ['amount: amount'],
    run: ({ wallet }, args) => {
      const { minFeeRate, maxFee } = wallet().settings
      const rate = satoshisOf(args.value('amount'))
      const refusal = (bound: string, limit: number) =>
        new RpcError('invalidParameter', `txfee cannot be ${bound} (${coinsText(limit)} BTC/kvB)`)
      if (rate > 0 && rate < minFeeRate) throw refusal('less than wallet min fee', minFeeRate)
      if (rate > maxFee) throw refusal('more than wallet max tx fee', maxFee)
      wallet().feeRate = rate || undefined
      return true
    },
  },
}

function pay(wallet: Wallet, args: RpcArguments, request: PaymentRequest): unknown {
  refuseAvoidReuse(args)
  const feeRate = feeRateFrom(args)
  checkMinFeeRate(wallet, feeRate, 'insufficientFunds')
  const replaceable = args.flag('replaceable', wallet.settings.replaceable)
  const { id } = wallet.pay({ ...request, ...limitsFrom(wallet, args), feeRate, replaceable })
  const [comment, to] = [args.text('comment', ''), args.text('comment_to', '')]
  const notes = { ...(comment !== '' && { comment }), ...(to !== '' && { to }) }
  if (Object.keys(notes).length > 0) wallet.notes.record({ kind: 'noted', id, notes })
  return args.flag('verbose', false) ? { txid: id, fee_reason: 'Fallback fee' } : id
}

/** @param code for a fee rate that is too low */
function checkSendOptions(
  wallet: Wallet,
  args: RpcArguments,
  code: 'walletError' | 'invalidParameter',
): void {
  refuseOlderNames(args)
  if (args.has('conf_target') && args.text('estimate_mode', 'unset') === 'unset')
    throw new RpcError('invalidParameter', 'Specify estimate_mode')
  checkMinFeeRate(wallet, feeRateFrom(args), code)
}

/** Discourages fee sniping, unless the caller has set custom sequence numbers. */
function lockedToTip({ node }: Wallet, transaction: Transaction): Transaction {
  const standard: readonly number[] = Object.values(sequences)
  if (!transaction.inputs.every(({ sequence }) => standard.includes(sequence))) return transaction
  return new Transaction({ ...transaction, lockTime: node.tip.height })
}

/** Broadcasts a payment, or returns it if the caller asked for that or more signatures are needed. */
function send(wallet: Wallet, unsigned: Transaction, args: RpcArguments): object {
  const psbt = signedPsbt(wallet, unsigned)
  const transaction = completed(psbt)
  if (transaction === undefined) return { psbt: encodePsbt(psbt), complete: false }
  if (args.flag('add_to_wallet', true) && !args.flag('psbt', false))
    return { txid: sendTransaction(wallet.node, transaction), complete: true }
  return {
    psbt: encodePsbt(psbt),
    txid: transaction.id,
    hex: transactionHex(transaction),
    complete: true,
  }
}

/** All coins go to the recipients. Those without an amount share what is left. */
function sweep(wallet: Wallet, args: RpcArguments): PaymentRequest {
  const recipients = args.list('recipients')
  const feePayers = recipients.flatMap((recipient, index) =>
    typeof recipient === 'string' ? index : [],
  )
  if (feePayers.length === 0)
    throw new RpcError(
      'invalidParameter',
      'Must provide at least one address without a specified amount',
    )
  const pairs = recipients.map((one) => (typeof one === 'string' ? { [one]: 0 } : one))
  const draft = draftFrom(args, wallet.settings.replaceable, pairs)
  const feeRate = feeRateFrom(args) ?? defaultFeeRateOf(wallet)
  const inputs = args.has('inputs')
    ? ownInputs(wallet, draft, args)
    : allInputs(wallet, draft, args, feeRate)
  const rest = sumOf(inputs.map((input) => spentBy(wallet, input))) - sumOf(draft.outputs)
  if (rest < 0)
    throw new RpcError('insufficientFunds', 'Assigned more value to outputs than available funds.')
  const value = Math.floor(rest / feePayers.length)
  const outputs = draft.outputs.map((output, index) =>
    feePayers.includes(index) ? { ...output, value } : output,
  )
  const { version } = draft
  const lockTime = args.integer('locktime', wallet.node.tip.height)
  return {
    ...limitsFrom(wallet, args, version),
    version,
    lockTime,
    inputs,
    outputs,
    feePayers,
    feeRate,
  }
}

/** The inputs that the caller of `sendall` has chosen. */
function ownInputs(
  wallet: Wallet,
  draft: Transaction,
  args: RpcArguments,
): readonly TransactionInput[] {
  if (args.has('send_max'))
    throw new RpcError('invalidParameter', 'Cannot combine send_max with specific inputs.')
  if (args.has('minconf') || args.has('maxconf'))
    throw new RpcError(
      'invalidParameter',
      'Cannot combine minconf or maxconf with specific inputs.',
    )
  const reserved = wallet.reserved()
  for (const outpoint of draft.spends) {
    const output = wallet.node.output(outpoint)
    if (output === undefined || !wallet.keys.ofScript(output.lockingScript))
      throw new RpcError(
        'invalidParameter',
        `Input not found. UTXO (${outpoint}) is not part of wallet.`,
      )
    if (wallet.node.spenderOf(outpoint) !== undefined || reserved.has(outpoint))
      throw new RpcError(
        'invalidParameter',
        `Input not available. UTXO (${outpoint}) was already spent.`,
      )
  }
  return draft.inputs
}

/** With `send_max`, leaves out the coins that are worth less than the fee for spending them. */
function allInputs(
  wallet: Wallet,
  draft: Transaction,
  args: RpcArguments,
  feeRate: number,
): TransactionInput[] {
  const hasDepth = depthFilterFrom(args)
  const weightOf = (inputs: TransactionInput[]) => transactionWeight({ ...draft, inputs })
  const costOf = (input: TransactionInput) =>
    feeFor((weightOf([withMaxSatisfaction(wallet, {}, input)]) - weightOf([])) / 4, feeRate)
  const coins = freeCoins(wallet).filter(
    (coin) => hasDepth(coin) && fitsVersion(wallet, coin, draft.version),
  )
  // A version 3 transaction has at most one unconfirmed parent.
  const parent = coins.find(({ height }) => height === 0)?.id
  return coins
    .filter(({ id, height }) => draft.version !== 3 || height > 0 || id === parent)
    .map(({ id, index }) =>
      inputOf(id, index, defaultSequenceFrom(args, wallet.settings.replaceable)),
    )
    .filter(
      (input) => !args.flag('send_max', false) || costOf(input) <= spentBy(wallet, input).value,
    )
}
