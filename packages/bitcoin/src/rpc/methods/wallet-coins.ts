import { maxMoney } from '@quorate/bitcoin-rules'
import { toHex } from '@quorate/protocol-api'
import { withChecksum } from '../../descriptors/checksum.ts'
import { exportedTextOf } from '../../descriptors/descriptor.ts'
import { addressOf } from '../../keys/address.ts'
import { scriptHashOf } from '../../node/script-hash.ts'
import { sumOf } from '../../policy/fees.ts'
import { RpcError } from '../../rpc-error.ts'
import { addressGroupsOf } from '../../wallet/address-groups.ts'
import type { WalletCoin } from '../../wallet/funding.ts'
import type { Wallet } from '../../wallet/wallet.ts'
import { privateKeysOf } from '../../wallet/wallet-keys.ts'
import { Amount, satoshisOf } from '../amount.ts'
import { outpointFrom, recipientFrom } from '../argument-decoding.ts'
import { tipView } from '../block-view.ts'
import { repeatedKeyError } from '../repeated-keys.ts'
import { RpcArguments } from '../rpc-arguments.ts'
import type { Methods } from '../rpc-context.ts'
import { refuseAvoidReuse } from './wallets.ts'

/** Methods for a wallet's balances and UTXOs. */
export const walletCoinMethods: Methods = {
  getbalance: {
    parameters: [
      'dummy?: string',
      'minconf?: number',
      'include_watchonly?: bool',
      'avoid_reuse?: bool',
    ],
    run: ({ wallet }, args) => {
      if (args.text('dummy', '*') !== '*')
        throw new RpcError(
          'methodDeprecated',
          'dummy first argument must be excluded or set to "*".',
        )
      refuseAvoidReuse(args)
      const withWatched = args.flag('include_watchonly', false)
      return balancesOf(wallet(), args.integer('minconf', 0), withWatched).trusted
    },
  },
  getbalances: {
    parameters: [],
    run: ({ node, wallet }) => ({ mine: balancesOf(wallet()), lastprocessedblock: tipView(node) }),
  },
  getunconfirmedbalance: {
    parameters: [],
    run: ({ wallet }) => balancesOf(wallet()).untrusted_pending,
  },
  listunspent: {
    parameters: [
      'minconf?: number',
      'maxconf?: number',
      'addresses?: array',
      'include_unsafe?: bool',
      'query_options?: object',
    ],
    options: {
      minimumAmount: 'amount',
      maximumAmount: 'amount',
      maximumCount: 'number',
      minimumSumAmount: 'amount',
      include_immature_coinbase: 'bool',
    },
    run: ({ wallet }, args) => wantedCoins(wallet(), args).map((coin) => coinView(wallet(), coin)),
  },
  listaddressgroupings: {
    parameters: [],
    run: ({ wallet }) => {
      const { keys } = wallet()
      const balances = new Map<string | undefined, number>()
      for (const { coin, mature, untrusted } of wallet().coins()) {
        const address = addressOf(coin.lockingScript, 'regtest')
        if (mature && !untrusted) balances.set(address, (balances.get(address) ?? 0) + coin.value)
      }
      return addressGroupsOf(wallet()).map((group) =>
        group.map((address) => [
          address,
          new Amount(balances.get(address) ?? 0),
          ...(keys.labels.has(address) ? [keys.labels.get(address)] : []),
        ]),
      )
    },
  },
  lockunspent: {
    parameters: ['unlock: bool', 'transactions?: array', 'persistent?: bool'],
    run: ({ wallet }, args) => lockCoins(wallet(), args),
  },
  listlockunspent: {
    parameters: [],
    run: ({ wallet }) =>
      wallet()
        .coins()
        .filter(({ outpoint }) => wallet().locked.has(outpoint))
        .map(({ id, index }) => ({ txid: id, vout: index })),
  },
}

/** @param withWatched whether to include the watch-only addresses of a wallet that has keys */
function balancesOf(wallet: Wallet, minConfirmations = 0, withWatched = false) {
  const coins = wallet
    .coins()
    .filter(
      (coin) =>
        coin.confirmations >= minConfirmations && (withWatched || isSpendable(wallet, coin)),
    )
  const sum = (counts: (coin: WalletCoin) => boolean) =>
    new Amount(sumOf(coins.filter(counts).map(({ coin }) => coin)))
  return {
    trusted: sum(({ mature, untrusted }) => mature && !untrusted),
    untrusted_pending: sum(({ untrusted }) => untrusted),
    immature: sum(({ mature }) => !mature),
  }
}

/** A watch-only wallet treats all of its coins as spendable, because an external signer has the keys. */
function isSpendable({ keys }: Wallet, { script }: WalletCoin): boolean {
  return keys.kind === 'watch-only' || privateKeysOf(script) > 0
}

function wantedCoins(wallet: Wallet, args: RpcArguments): WalletCoin[] {
  const amount = (name: string, otherwise: number) =>
    args.has(name) ? satoshisOf(args.value(name)) : otherwise
  const [min, max, enough] = [
    amount('minimumAmount', 0),
    amount('maximumAmount', maxMoney),
    amount('minimumSumAmount', maxMoney),
  ]
  const scripts = new Set<string>()
  for (const address of args.texts('addresses', [])) {
    const scriptHash = scriptHashOf(recipientFrom(address))
    if (scripts.has(scriptHash)) throw repeatedKeyError(address)
    scripts.add(scriptHash)
  }
  const isWanted = ({ coin, outpoint, confirmations, mature, untrusted }: WalletCoin) =>
    (mature || args.flag('include_immature_coinbase', false)) &&
    (!untrusted || args.flag('include_unsafe', true)) &&
    !wallet.locked.has(outpoint) &&
    confirmations >= args.integer('minconf', 1) &&
    confirmations <= args.integer('maxconf', confirmations) &&
    coin.value >= min &&
    coin.value <= max &&
    (scripts.size === 0 || scripts.has(scriptHashOf(coin.lockingScript)))
  const coins: WalletCoin[] = []
  let sum = 0
  for (const found of wallet.coins().filter(isWanted)) {
    coins.push(found)
    sum += found.coin.value
    if (sum >= enough || coins.length === args.integer('maximumCount', 0)) break
  }
  return coins
}

function coinView(wallet: Wallet, own: WalletCoin): object {
  const { id, index, coin, script, confirmations, untrusted } = own
  const address = addressOf(coin.lockingScript, 'regtest')
  return {
    txid: id,
    vout: index,
    address,
    label: wallet.keys.labels.get(address ?? ''),
    scriptPubKey: toHex(coin.lockingScript),
    redeemScript: script.redeemScript && toHex(script.redeemScript),
    witnessScript: script.witnessScript && toHex(script.witnessScript),
    amount: new Amount(coin.value),
    confirmations,
    spendable: isSpendable(wallet, own),
    solvable: script.keys.length > 0,
    desc: withChecksum(script.text),
    parent_descs: [exportedTextOf(script.parent)],
    safe: !untrusted,
  }
}

function lockCoins({ node, locked, notes }: Wallet, args: RpcArguments): boolean {
  const refusal = (reason: string) =>
    new RpcError('invalidParameter', `Invalid parameter, ${reason}`)
  const [unlocks, persists] = [args.flag('unlock'), args.flag('persistent', false)]
  const named = args.list('transactions', []).map(RpcArguments.of).map(outpointFrom)
  for (const outpoint of named) {
    if (!node.output(outpoint))
      throw refusal(
        node.everSeen(outpoint.slice(0, 64)) ? 'vout index out of bounds' : 'unknown transaction',
      )
    if (node.spenderOf(outpoint) || !node.coin(outpoint)) throw refusal('expected unspent output')
    if (unlocks && !locked.has(outpoint)) throw refusal('expected locked output')
    if (!unlocks && !persists && locked.has(outpoint)) throw refusal('output already locked')
  }
  for (const outpoint of unlocks && !args.has('transactions') ? [...locked] : named) {
    if (unlocks) locked.delete(outpoint)
    else locked.add(outpoint)
    if (unlocks ? notes.locked.has(outpoint) : persists)
      notes.record({ kind: 'locked', outpoint, isLocked: !unlocks })
  }
  return true
}
