import type { Transaction, TransactionOutput } from '@quorate/bitcoin-rules'
import { forkPoint } from '@quorate/protocols/nakamoto'
import { sumOf } from '../../policy/fees.ts'
import { RpcError } from '../../rpc-error.ts'
import type { Wallet } from '../../wallet/wallet.ts'
import { Amount } from '../amount.ts'
import {
  blockFromArgument,
  bodyOf,
  draftOrTransactionFrom,
  identifier,
  recipientFrom,
  scriptFrom,
} from '../argument-decoding.ts'
import { tipView } from '../block-view.ts'
import type { RpcArguments } from '../rpc-arguments.ts'
import type { Methods } from '../rpc-context.ts'
import { transactionHex, transactionView } from '../transaction-view.ts'
import { abandon, categoryOf, WalletHistory, walletTransaction } from '../wallet-history.ts'
import { addressBook, labelFrom } from './wallet-addresses.ts'

/** Methods for a wallet's transaction history. */
export const walletTransactionMethods: Methods = {
  gettransaction: {
    parameters: ['txid: string', 'include_watchonly?: bool', 'verbose?: bool'],
    run: ({ node, wallet }, args) => {
      const transaction = walletTransaction(wallet(), identifier(args, 'txid'))
      return {
        ...new WalletHistory(wallet()).view(transaction),
        hex: transactionHex(transaction),
        ...(args.flag('verbose', false) && { decoded: transactionView(transaction) }),
        lastprocessedblock: tipView(node),
      }
    },
  },
  abandontransaction: {
    parameters: ['txid: string'],
    run: ({ wallets, wallet }, args) =>
      abandon(wallets, wallet(), walletTransaction(wallet(), identifier(args, 'txid'))),
  },
  listtransactions: {
    parameters: ['label?: string', 'count?: number', 'skip?: number', 'include_watchonly?: bool'],
    run: ({ wallet }, args) => {
      const [wanted, count, skip] = [
        args.text('label', '*'),
        args.integer('count', 10),
        args.integer('skip', 0),
      ]
      if (wanted === '')
        throw new RpcError('invalidParameter', 'Label argument must be a valid label name or "*".')
      if (count < 0 || skip < 0)
        throw new RpcError('invalidParameter', count < 0 ? 'Negative count' : 'Negative from')
      const history = new WalletHistory(wallet())
      const newestFirst: object[] = []
      for (const transaction of wallet().arrivals().newestFirst()) {
        if (newestFirst.length >= skip + count) break
        for (const entry of history.entries(transaction).reverse())
          if (wanted === '*' || (entry.label === wanted && entry.category !== 'send'))
            newestFirst.push(entry)
      }
      return newestFirst.slice(skip, skip + count).reverse()
    },
  },
  listsinceblock: {
    parameters: [
      'blockhash?: string',
      'target_confirmations?: number',
      'include_watchonly?: bool',
      'include_removed?: bool',
      'include_change?: bool',
      'label?: string',
    ],
    run: ({ wallet }, args) => listSinceBlock(wallet(), args),
  },
  getreceivedbyaddress: {
    parameters: ['address: string', 'minconf?: number', 'include_immature_coinbase?: bool'],
    run: ({ wallet }, args) => {
      const address = args.text('address')
      if (!wallet().keys.ofScript(recipientFrom(address)))
        throw new RpcError('walletError', 'Address not found in wallet')
      return new Amount(sumOf(receipts(wallet(), args)(address)))
    },
  },
  getreceivedbylabel: {
    parameters: ['label: string', 'minconf?: number', 'include_immature_coinbase?: bool'],
    run: ({ wallet }, args) => {
      const entries = addressBook(wallet()).filter(({ label }) => label === labelFrom(args))
      if (entries.length === 0) throw new RpcError('walletError', 'Label not found in wallet')
      return new Amount(
        sumOf(entries.map(({ address }) => address).flatMap(receipts(wallet(), args))),
      )
    },
  },
  listreceivedbyaddress: {
    parameters: [
      'minconf?: number',
      'include_empty?: bool',
      'include_watchonly?: bool',
      'address_filter?: string',
      'include_immature_coinbase?: bool',
    ],
    run: ({ wallet }, args) => {
      const filter = args.text('address_filter', '')
      if (filter !== '') scriptFrom(filter, 'address_filter parameter was invalid')
      const receiptsOf = receipts(wallet(), args)
      return addressBook(wallet())
        .filter(({ address, purpose }) => purpose === 'receive' && (filter || address) === address)
        .map(({ address, label }) => {
          const received = receiptsOf(address)
          return {
            address,
            amount: new Amount(sumOf(received)),
            confirmations: received.at(-1)?.confirmations ?? 0,
            label,
            txids: received.map(({ id }) => id),
          }
        })
        .filter(({ txids }) => txids.length > 0 || args.flag('include_empty', false))
    },
  },
  listreceivedbylabel: {
    parameters: [
      'minconf?: number',
      'include_empty?: bool',
      'include_watchonly?: bool',
      'include_immature_coinbase?: bool',
    ],
    run: ({ wallet }, args) => {
      const receiptsOf = receipts(wallet(), args)
      const own = addressBook(wallet()).filter(({ purpose }) => purpose === 'receive')
      return [...new Set(own.map(({ label }) => label))].sort().flatMap((label) => {
        const received = own
          .filter((entry) => entry.label === label)
          .flatMap(({ address }) => receiptsOf(address))
          .sort((one, other) => one.confirmations - other.confirmations)
        if (received.length === 0 && !args.flag('include_empty', false)) return []
        const confirmations = received[0]?.confirmations ?? 0
        return { amount: new Amount(sumOf(received)), confirmations, label }
      })
    },
  },
  simulaterawtransaction: {
    parameters: ['rawtxs?: array', 'options?: object'],
    options: { include_watchonly: 'bool' },
    run: ({ wallet }, args) => ({
      balance_change: new Amount(
        balanceChange(
          wallet(),
          args.texts('rawtxs', []).map((hex) => draftOrTransactionFrom(args, hex)),
        ),
      ),
    }),
  },
}

/** Returns a lookup of what each address of the wallet has received, oldest first. */
function receipts(wallet: Wallet, args: RpcArguments) {
  const { node, keys } = wallet
  const [min, withImmature] = [
    args.integer('minconf', 1),
    args.flag('include_immature_coinbase', false),
  ]
  const all = wallet.transactions().flatMap((transaction) => {
    const { id, outputs } = transaction
    const confirmations = node.confirmations(id) ?? 0
    if (confirmations < min || (!withImmature && categoryOf(node, transaction) === 'immature'))
      return []
    return outputs.map(({ value, lockingScript }) => ({
      id,
      confirmations,
      value,
      script: keys.ofScript(lockingScript),
    }))
  })
  return (address: string) => {
    const own = keys.ofScript(scriptFrom(address))
    return own === undefined ? [] : all.filter(({ script }) => script === own)
  }
}

function listSinceBlock(wallet: Wallet, args: RpcArguments): object {
  const { node } = wallet
  const target = args.integer('target_confirmations', 1)
  if (target < 1) throw new RpcError('invalidParameter', 'Invalid parameter')
  const since =
    args.text('blockhash', '') === '' ? node.tip.ancestor(0) : blockFromArgument(node, args)
  const fork = forkPoint(since, node.tip)
  const replaced = Array.from({ length: since.height - fork.height }, (_, i) =>
    bodyOf(node, since.ancestor(since.height - i)),
  )
  const history = new WalletHistory(wallet)
  const wanted = args.has('label') ? labelFrom(args) : undefined
  const entries = (transactions: readonly Transaction[]) =>
    transactions
      .flatMap((transaction) => history.entries(transaction, args.flag('include_change', false)))
      .filter(
        ({ label, category }) => wanted === undefined || (label === wanted && category !== 'send'),
      )
  return {
    transactions: entries(wallet.arrivals().after(fork.height)).filter(
      ({ confirmations }) => Math.abs(confirmations) <= node.tip.height - fork.height,
    ),
    ...(args.flag('include_removed', true) && {
      removed: entries(replaced.flatMap(({ transactions }) => transactions)),
    }),
    lastblock: node.tip.ancestor(Math.max(0, node.tip.height + 1 - target)).id,
  }
}

/** How these transactions, in this order, would change the wallet's balance. */
function balanceChange({ node, keys }: Wallet, transactions: readonly Transaction[]): number {
  const ownValue = ({ value, lockingScript }: TransactionOutput) =>
    keys.ofScript(lockingScript) ? value : 0
  const created = new Map<string, TransactionOutput>()
  const spent = new Set<string>()
  let change = 0
  for (const { spends, creates, outputs } of transactions) {
    for (const outpoint of spends) {
      if (spent.has(outpoint))
        throw new RpcError(
          'invalidParameter',
          'Transaction(s) are spending the same output more than once',
        )
      const coin = created.get(outpoint) ?? node.coin(outpoint)
      if (coin === undefined)
        throw new RpcError(
          'invalidParameter',
          'One or more transaction inputs are missing or have been spent already',
        )
      spent.add(outpoint)
      change -= ownValue(coin)
    }
    for (const [i, output] of outputs.entries()) {
      created.set(creates[i] as string, output)
      change += ownValue(output)
    }
  }
  return change
}
