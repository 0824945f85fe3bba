import type { Transaction } from '@quorate/bitcoin-rules'
import { isUnspendable } from '@quorate/bitcoin-rules/script'
import { hasValidOps } from '../../keys/script-kind.ts'
import type { RegtestNode } from '../../node/regtest-node.ts'
import { testTransaction } from '../../policy/acceptance.ts'
import { feeFor, virtualSize } from '../../policy/fees.ts'
import { testPackage } from '../../policy/package-acceptance.ts'
import { isChildWithParents, maxPackageCount } from '../../policy/package-shape.ts'
import { isMissingInputs, type Rejection, rejectDetailsOf } from '../../policy/rejection.ts'
import { RpcError } from '../../rpc-error.ts'
import { submittedPackageView, testedPackageView } from '../acceptance-view.ts'
import { satoshisOf } from '../amount.ts'
import { transactionFrom } from '../argument-decoding.ts'
import type { RpcArguments } from '../rpc-arguments.ts'
import type { Methods } from '../rpc-context.ts'
import { feeOf } from '../transaction-view.ts'

/** In BTC per 1,000 bytes. A higher fee rate is probably a mistake. */
const defaultMaxFeeRate = 0.1

/** Methods that test and broadcast raw transactions. */
export const transactionMethods: Methods = {
  sendrawtransaction: {
    parameters: ['hexstring: string', 'maxfeerate?: amount', 'maxburnamount?: amount'],
    run: ({ node }, args) => {
      const transaction = transactionFrom(args.text('hexstring'))
      checkBurntAmount(transaction, args)
      checkMaxFee(node, transaction, maxFeeRateOf(args))
      return sendTransaction(node, transaction)
    },
  },
  testmempoolaccept: {
    parameters: ['rawtxs: array', 'maxfeerate?: amount'],
    run: ({ node: { machine } }, args) => {
      const maxFeeRate = maxFeeRateOf(args)
      const transactions = packageFrom(args.texts('rawtxs'))
      const result = testPackage(machine.mempool, transactions)
      return testedPackageView(machine.mempool, transactions, result, maxFeeRate)
    },
  },
  submitpackage: {
    parameters: ['package: array', 'maxfeerate?: amount', 'maxburnamount?: amount'],
    run: ({ node }, args) => {
      const maxFeeRate = maxFeeRateOf(args)
      const transactions = packageFrom(args.texts('package'))
      for (const transaction of transactions) checkBurntAmount(transaction, args)
      if (!isChildWithParents(transactions)) {
        throw new RpcError(
          'verify',
          'package topology disallowed. not child-with-parents or parents depend on each other.',
        )
      }
      const result = node.submitPackage(transactions, maxFeeRate)
      return submittedPackageView(node.machine.mempool, transactions, result)
    },
  },
}

/**
 * Submits a transaction to the mempool. If its txid is there already, that transaction is announced again.
 * @returns its txid
 * @throws RpcError with Bitcoin Core's code and reject reason
 */
export function sendTransaction(node: RegtestNode, transaction: Transaction): string {
  if (node.history.get(transaction.id) !== undefined) {
    throw new RpcError('alreadyInChain', 'Transaction outputs already in utxo set')
  }
  const refused = node.submit(node.machine.pool.get(transaction.id)?.transaction ?? transaction)
  if (refused === undefined) return transaction.id
  throw errorOf(refused)
}

function errorOf(refused: Rejection): RpcError {
  return new RpcError(
    isMissingInputs(refused) ? 'verify' : 'verifyRejected',
    rejectDetailsOf(refused),
  )
}

function packageFrom(texts: readonly string[]): Transaction[] {
  if (texts.length >= 1 && texts.length <= maxPackageCount) return texts.map(memberFrom)
  throw new RpcError(
    'invalidParameter',
    `Array must contain between 1 and ${maxPackageCount} transactions.`,
  )
}

/** The error says which of the transactions is malformed. */
function memberFrom(hex: string): Transaction {
  try {
    return transactionFrom(hex)
  } catch (error) {
    if (!(error instanceof RpcError)) throw error
    throw new RpcError(
      'deserialization',
      `TX decode failed: ${hex} Make sure the tx has at least one input.`,
    )
  }
}

/** In satoshis per 1,000 virtual bytes; 0 for no limit. */
function maxFeeRateOf(args: RpcArguments): number {
  const rate = satoshisOf(args.value('maxfeerate') ?? defaultMaxFeeRate)
  if (rate < satoshisOf(1)) return rate
  throw new RpcError(
    'invalidParameter',
    'Fee rates larger than or equal to 1BTC/kvB are not accepted',
  )
}

function checkBurntAmount({ outputs }: Transaction, args: RpcArguments): void {
  const maxBurnt = satoshisOf(args.value('maxburnamount') ?? 0)
  for (const { value, lockingScript } of outputs) {
    if (value > maxBurnt && (isUnspendable(lockingScript) || !hasValidOps(lockingScript)))
      throw new RpcError(
        'verify',
        'Unspendable output exceeds maximum configured by user (maxburnamount)',
      )
  }
}

function checkMaxFee(node: RegtestNode, transaction: Transaction, maxFeeRate: number): void {
  const { mempool } = node.machine
  if (maxFeeRate === 0 || mempool.pool.has(transaction.id)) return
  const spent = transaction.spends.flatMap((outpoint) => mempool.coin(outpoint) ?? [])
  if (spent.length < transaction.spends.length) return
  if (feeOf(transaction, spent) <= feeFor(virtualSize(transaction), maxFeeRate)) return
  // Any other reason for a rejection comes first.
  const tested = testTransaction(mempool, transaction)
  if (tested.kind !== 'candidate') throw errorOf(tested)
  throw new RpcError(
    'verify',
    'Fee exceeds maximum configured by user (e.g. -maxtxfee, maxfeerate)',
  )
}
